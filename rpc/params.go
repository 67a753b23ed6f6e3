package rpc

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"cairn/chain"
)

// kind is the type of a parameter, with its description and its parser.
type kind struct {
	name    string // name of the type in help texts
	schema  string // possible JSON Schema types, separated by spaces; for example, "[]string object" is a list of strings and objects
	text    bool   // whether an argument on a command line is always a string, which needs no JSON quotes
	example string // argument for the example call in the help text
	read    argParser[any]
}

// An argParser parses an argument. The parameter's name is used in error messages.
type argParser[T any] func(p *chain.Params, name string, raw json.RawMessage) (T, error)

// reader converts a parser with the result type T to a parser for use in a kind. The parsed argument still has the
// type T.
func reader[T any](parse argParser[T]) argParser[any] {
	return func(p *chain.Params, name string, raw json.RawMessage) (any, error) { return parse(p, name, raw) }
}

// listOf returns a parser for lists. That parser uses the given one for each element.
func listOf[T any](parse argParser[T]) argParser[[]T] {
	return func(p *chain.Params, name string, raw json.RawMessage) ([]T, error) {
		var list []json.RawMessage
		if typeOf(raw) != "array" || json.Unmarshal(raw, &list) != nil {
			return nil, wrongType(name, raw, "array")
		}
		parsed := make([]T, len(list))
		for i := range list {
			var err error
			if parsed[i], err = parse(p, name, list[i]); err != nil {
				return nil, err
			}
		}
		return parsed, nil
	}
}

const (
	exampleID     = "00000000000000000000000000000000000000000000000000000000000000ff"
	exampleTx     = "01..."
	examplePlaces = `[{"txid": "` + exampleID + `", "vout": 0}]`
)

// The parameter types.
var (
	id        = kind{"id (64 hex digits)", "string", true, exampleID, reader(readID)}
	text      = kind{"text", "string", true, "text", reader(readText)}
	number    = kind{"number", "integer", false, "1", reader(readNumber)}
	boolean   = kind{"true or false", "boolean", false, "true", reader(readBoolean)}
	verbosity = kind{"number, true or false", "integer boolean", false, "1", reader(readVerbosity)}
	address   = kind{"address", "string", true, "dcrn1...", reader(readAddress)}
	addresses = kind{"list of addresses", "[]string", false, `["dcrn1..."]`, reader(listOf(readAddress))}
	rawTx     = kind{"transaction in hex", "string", true, exampleTx, reader(readTx)}
	rawTxs    = kind{"list of transactions in hex", "[]string", false, `["01..."]`, reader(listOf(readTx))}
	coins     = kind{"amount in CRN", "number string", false, "0.5", reader(readAmount)}
	blockName = kind{"id or height of a block", "string integer", false, "100", readBlockName} // the parsed argument is a chain.Hash or int64
	words     = kind{"list of texts", "[]string", false, `["text"]`, reader(listOf(readText))}
	idList    = kind{"list of ids", "[]string", false, `["` + exampleID + `"]`, reader(listOf(readID))}
	places    = kind{"list of outputs", "[]object", false, examplePlaces, reader(listOf(readPlace))}
	thing     = kind{"id of a transaction or block", "string", true, exampleID, reader(readID)}
	nodeOrDNS = kind{"text, true or false", "string boolean", true, "", readNodeOrDNS} // the parsed argument is a string or bool
)

func wrongType(name string, raw json.RawMessage, want string) *Error {
	return Errorf(WrongType, "%s: JSON value of type %s is not of expected type %s", name, typeOf(raw), want)
}

func typeOf(raw json.RawMessage) string {
	switch raw[0] {
	case '"':
		return "string"
	case '{':
		return "object"
	case '[':
		return "array"
	case 't', 'f':
		return "bool"
	case 'n':
		return "null"
	}
	return "number"
}

func readText(_ *chain.Params, name string, raw json.RawMessage) (s string, err error) {
	if json.Unmarshal(raw, &s) != nil || typeOf(raw) != "string" {
		return "", wrongType(name, raw, "string")
	}
	return s, nil
}

func readID(_ *chain.Params, name string, raw json.RawMessage) (h chain.Hash, err error) {
	s, err := readText(nil, name, raw)
	if err != nil {
		return h, err
	}
	h, err = chain.ParseHash(s)
	switch {
	case err == nil:
		return h, nil
	case len(s) != 64:
		return h, Errorf(InvalidParameter, "%s must be of length 64 (not %d, for '%s')", name, len(s), Clean(fmt.Sprintf("%.80s", s)))
	}
	return h, Errorf(InvalidParameter, "%s must be hexadecimal string (not '%s')", name, Clean(s))
}

func readNumber(_ *chain.Params, name string, raw json.RawMessage) (int64, error) {
	if typeOf(raw) != "number" {
		return 0, wrongType(name, raw, "number")
	}
	n, err := strconv.ParseInt(string(raw), 10, 64)
	if err != nil {
		return 0, Errorf(Misc, "%s: JSON integer out of range", name)
	}
	return n, nil
}

func readBoolean(_ *chain.Params, name string, raw json.RawMessage) (bool, error) {
	if typeOf(raw) != "bool" {
		return false, wrongType(name, raw, "bool")
	}
	return raw[0] == 't', nil
}

// readVerbosity parses a number. It also accepts booleans, because older Bitcoin clients send them.
func readVerbosity(p *chain.Params, name string, raw json.RawMessage) (int64, error) {
	switch string(raw) {
	case "true":
		return 1, nil
	case "false":
		return 0, nil
	}
	return readNumber(p, name, raw)
}

func readAddress(p *chain.Params, name string, raw json.RawMessage) (a chain.Address, err error) {
	s, err := readText(p, name, raw)
	if err != nil {
		return a, err
	}
	if a, err = p.ParseAddress(s); err != nil {
		return a, Errorf(NotFound, "Invalid address: %v", err)
	}
	return a, nil
}

func readTx(_ *chain.Params, name string, raw json.RawMessage) (*chain.Tx, error) {
	s, err := readText(nil, name, raw)
	if err != nil {
		return nil, err
	}
	b, err := decodeHex(s)
	if errors.Is(err, hex.ErrLength) {
		return nil, Errorf(Decoding, "TX decode failed: the number of hex digits is odd: copy the whole transaction")
	}
	if err != nil {
		other, _ := utf8.DecodeRuneInString(strings.TrimLeft(withoutSpace(s), "0123456789abcdefABCDEF"))
		return nil, Errorf(Decoding, "TX decode failed: a transaction has hex digits only, 0 to 9 and a to f, but not %#U", other)
	}
	if len(b) == 0 {
		return nil, Errorf(Decoding, "TX decode failed: the text is empty: give a transaction in hex")
	}
	tx, err := chain.DecodeTx(b)
	if err != nil {
		return nil, Errorf(Decoding, "TX decode failed: %v", err)
	}
	return tx, nil
}

// decodeHex decodes a transaction, block or proof in hex. It ignores white space, which editors and mail programs add
// to a file.
func decodeHex(s string) ([]byte, error) {
	if raw, err := hex.DecodeString(s); err == nil { // programs send no white space, and a block has megabytes
		return raw, nil
	}
	return hex.DecodeString(withoutSpace(s))
}

// withoutSpace removes white space and invisible characters, such as a byte-order mark.
func withoutSpace(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.White_Space, unicode.Cf) {
			return -1
		}
		return r
	}, s)
}

func readAmount(_ *chain.Params, name string, raw json.RawMessage) (chain.Amount, error) {
	if t := typeOf(raw); t != "number" && t != "string" {
		return 0, Errorf(WrongType, "%s: Amount is not a number or string", name)
	}
	var a Amount
	if err := a.UnmarshalJSON(raw); err != nil {
		return 0, Errorf(WrongType, "%s: Invalid amount: %v", name, err)
	}
	return chain.Amount(a), nil
}

// readBlockName parses the id or the height of a block.
func readBlockName(p *chain.Params, name string, raw json.RawMessage) (any, error) {
	if typeOf(raw) == "number" {
		return readNumber(p, name, raw)
	}
	return readID(p, name, raw)
}

func readPlace(p *chain.Params, name string, raw json.RawMessage) (o chain.OutPoint, err error) {
	var place struct {
		Tx    json.RawMessage `json:"txid"`
		Index *uint32         `json:"vout"`
	}
	if json.Unmarshal(raw, &place) != nil {
		return o, wrongType(name, raw, "output")
	}
	if absent(place.Tx) || place.Index == nil {
		return o, Errorf(InvalidParameter, "%s: each needs a txid and a vout", name)
	}
	o.Index = *place.Index
	o.Tx, err = readID(p, "txid", place.Tx)
	return o, err
}

// readNodeOrDNS parses a string or a boolean. It accepts "true" and "false" as booleans, because command lines
// contain them as strings.
func readNodeOrDNS(p *chain.Params, name string, raw json.RawMessage) (any, error) {
	switch string(raw) {
	case "true", `"true"`:
		return true, nil
	case "false", `"false"`:
		return false, nil
	}
	return readText(p, name, raw)
}
