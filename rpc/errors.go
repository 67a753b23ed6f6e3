package rpc

import "fmt"

// Code is a JSON-RPC error code, as in Bitcoin Core (src/rpc/protocol.h).
type Code int

// The error codes of Bitcoin Core, followed by Cairn's own and those of the JSON-RPC specification.
const (
	Misc             Code = -1  // an error without a more specific code, such as a wrong number of parameters
	WrongType        Code = -3  // a parameter has the wrong type
	NotFound         Code = -5  // unknown block, transaction or address
	InvalidParameter Code = -8  // a parameter has an invalid value
	Decoding         Code = -22 // data such as a transaction in hex cannot be decoded
	AlreadyAdded     Code = -23 // the peer was already added, or is already banned
	NotAdded         Code = -24 // the peer was not added
	TxError          Code = -25 // the transaction's inputs are missing or spent, or its fee exceeds the limit
	TxRejected       Code = -26 // the transaction violates a consensus rule or the mempool's policy, or the disk is nearly full
	TxInChain        Code = -27 // the transaction is already in a block
	NotConnected     Code = -29 // the peer is not connected
	InvalidSubnet    Code = -30 // the ban's subject is not a peer id, IP address or subnet, or it is not banned

	UnknownCursor Code = -40 // the cursor of getdeposits is damaged, or the node does not have its block

	InvalidRequest Code = -32600 // valid JSON, but not a valid request
	UnknownMethod  Code = -32601 // unknown method; the message names an alternative if there is one
	// disconnectnode was called with both address and nodeid, or with neither; a wrong number of parameters has code -1,
	// as in Bitcoin Core
	InvalidParams Code = -32602
	Internal      Code = -32603 // internal error; see the node's log
	ParseError    Code = -32700 // invalid JSON
)

// Error is the error object of a JSON-RPC response.
type Error struct {
	Code    Code   `json:"code"`
	Message string `json:"message"`
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

// Is reports whether target is an *Error with the same code and no message.
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	return ok && t.Code == e.Code && t.Message == ""
}

// Err returns a target for errors.Is that matches any *Error with this code.
func (c Code) Err() error { return &Error{Code: c} }

// Errorf returns an *Error with a code and a formatted message.
func Errorf(c Code, format string, args ...any) *Error {
	return &Error{Code: c, Message: fmt.Sprintf(format, args...)}
}
