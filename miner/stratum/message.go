package stratum

import (
	"encoding/json"
	"fmt"
	"strings"
)

const (
	maxLine = 4 << 10 // maximum length of a line, in bytes
	maxID   = 64      // maximum length of a message id, in bytes
	maxName = 128     // maximum length of a login name, in bytes
)

// message is a request from a miner.
type message struct {
	ID     json.RawMessage   `json:"id"`
	Method string            `json:"method"`
	Params []json.RawMessage `json:"params"`
}

// decode parses one line. If it returns an error, m still contains a valid message id, if there is one, because the
// response with the error needs it.
func decode(line []byte) (m message, err error) {
	err = json.Unmarshal(line, &m)
	if len(m.ID) > maxID {
		return message{}, fmt.Errorf("message id of %d bytes is too long", len(m.ID))
	}
	return m, err
}

// loginName returns the login name, which is the first parameter of several methods.
func (m *message) loginName() string { return strings.TrimSpace(m.stringParam(0)) }

// stringParam returns the parameter with index i, or "" if it is missing or not a string.
func (m *message) stringParam(i int) (s string) {
	if i < len(m.Params) && json.Unmarshal(m.Params[i], &s) != nil {
		return ""
	}
	return s
}

// reply is the response to a request.
type reply struct {
	ID     json.RawMessage `json:"id"`
	Result any             `json:"result"`
	Error  *protocolError  `json:"error"`
}

// notification is a message from the server that needs no response.
type notification struct {
	ID     *int   `json:"id"`
	Method string `json:"method"`
	Params []any  `json:"params"`
}

// protocolError is the error in a response. Its JSON form is a list whose last element, a traceback, is always null.
type protocolError struct {
	code   int
	reason string
}

// Errors with the codes and texts that miners recognise.
var (
	jobNotFound    = &protocolError{21, "Job not found"}
	duplicateShare = &protocolError{22, "Duplicate share"}
	lowDifficulty  = &protocolError{23, "Low difficulty share"}
	unauthorized   = &protocolError{24, "Unauthorized worker"}
	notSubscribed  = &protocolError{25, "Not subscribed"}
)

// unreadable is the response to a line that cannot be parsed. The server then closes the connection.
var unreadable = otherError("Unreadable message: this is Stratum v1, one JSON object a line with params in a list, at most %d bytes",
	maxLine)

// otherError returns an error with code 20, which Stratum uses for all errors without a code of their own.
func otherError(format string, args ...any) *protocolError {
	return &protocolError{20, fmt.Sprintf(format, args...)}
}

// loginRefused returns the error unauthorized with a more specific reason.
func loginRefused(reason string) *protocolError {
	return &protocolError{unauthorized.code, unauthorized.reason + ": " + reason}
}

// MarshalJSON returns the JSON list [code, "reason", null].
func (e *protocolError) MarshalJSON() ([]byte, error) {
	return json.Marshal([]any{e.code, e.reason, nil})
}

// encode returns v as JSON, followed by a newline.
func encode(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // cannot happen, because v consists of our own types and valid JSON
	}
	return append(b, '\n')
}
