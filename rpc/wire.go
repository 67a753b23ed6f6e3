package rpc

import (
	"bytes"
	"encoding/json"
	"strings"
)

// Limits on the size of requests and batches.
const (
	MaxBody  = 9 << 20  // maximum size of a request in bytes: the largest possible block in hex
	MaxDepth = 32       // maximum nesting depth of arrays and objects in a request
	MaxBatch = 1000     // maximum number of calls in a batch
	maxReply = 64 << 20 // total size in bytes of a batch's responses, above which the server rejects the remaining calls
)

// request is a JSON-RPC call with fields that are still encoded.
type request struct {
	Version json.RawMessage `json:"jsonrpc"`
	ID      json.RawMessage `json:"id"`
	Method  json.RawMessage `json:"method"`
	Params  json.RawMessage `json:"params"`
}

// message is a decoded JSON-RPC call.
type message struct {
	id     json.RawMessage // id of the call in JSON; nil if it has none
	two    bool            // whether the call uses JSON-RPC 2.0
	silent bool            // whether the call is a notification, which gets no response (JSON-RPC 2.0, section 4.1)
	method string
	params json.RawMessage
}

// parse decodes a call. If it returns an error, the message still contains the call's id and version if they are
// valid, because the response needs them.
func parse(raw json.RawMessage) (m message, err error) {
	var q request
	if trimmed := bytes.TrimLeft(raw, " \t\r\n"); len(trimmed) == 0 || trimmed[0] != '{' {
		return m, Errorf(InvalidRequest, "Invalid Request object")
	}
	if err := json.Unmarshal(raw, &q); err != nil {
		return m, Errorf(ParseError, "Parse error")
	}
	m.id, m.params = q.ID, q.Params
	if m.two, err = version(q.Version); err != nil {
		return m, err
	}
	if q.Method == nil {
		return m, Errorf(InvalidRequest, "Missing method")
	}
	if json.Unmarshal(q.Method, &m.method) != nil || q.Method[0] != '"' {
		return m, Errorf(InvalidRequest, "Method must be a string")
	}
	m.silent = m.two && m.id == nil
	return m, nil
}

// version parses the field jsonrpc of a call, and reports whether the call uses JSON-RPC 2.0. Most clients of version
// 1.0 omit that field, and some send a number.
func version(raw json.RawMessage) (two bool, err error) {
	if absent(raw) {
		return false, nil
	}
	if t := typeOf(raw); t != "string" && t != "number" {
		return false, Errorf(InvalidRequest, "jsonrpc field must be a string")
	}
	switch strings.Trim(string(raw), `"`) {
	case "1", "1.0", "1.1":
		return false, nil
	case "2", "2.0":
		return true, nil
	}
	return false, Errorf(InvalidRequest, "JSON-RPC version not supported")
}

func absent(raw json.RawMessage) bool { return len(raw) == 0 || string(raw) == "null" }

// encode returns the response to a call. In JSON-RPC 1.0 and 1.1, it contains both a result and an error, one of
// which is null. In 2.0, it contains only one of them. It does not parse the result and copies it only once,
// because it may be large.
func encode(m message, result json.RawMessage, failure *Error) []byte {
	id, fault := marshal(m.id), marshal(failure)
	if result == nil {
		result = json.RawMessage("null")
	}
	out := make([]byte, 0, len(`{"jsonrpc":"2.0","result":,"error":,"id":}`+"\n")+len(result)+len(fault)+len(id))
	out = append(out, '{')
	if m.two {
		out = append(out, `"jsonrpc":"2.0",`...)
	}
	if failure == nil || !m.two {
		out = append(append(append(out, `"result":`...), result...), ',')
	}
	if failure != nil || !m.two {
		out = append(append(append(out, `"error":`...), fault...), ',')
	}
	return append(append(append(out, `"id":`...), id...), '}')
}

// marshal returns v as JSON. It panics if v cannot be encoded, which is impossible for the values in this package.
func marshal(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return b
}

// nestsAtMost reports whether the nesting depth of arrays and objects is within a limit. It only counts brackets
// outside strings and allocates nothing, so it can run before the JSON is decoded.
func nestsAtMost(raw []byte, most int) bool {
	depth, quoted := 0, false
	for i := 0; i < len(raw); i++ {
		switch c := raw[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '[' || c == '{':
			if depth++; depth > most {
				return false
			}
		case c == ']' || c == '}':
			depth--
		}
	}
	return true
}
