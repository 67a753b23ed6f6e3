package rpc

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"

	"cairn/chain"
	"cairn/node"
)

// restPath is the path of the REST interface, as in Bitcoin Core. Blocks, headers and transactions do not require a
// password, because any peer can request them too.
const restPath = "/rest/"

// restRequest is a REST request, converted to a call of an RPC method.
type restRequest struct {
	method   *method
	params   []any
	format   string // format of the response: bin, hex or json
	password bool   // whether the request requires a password
	id       bool   // whether the result is a block id, whose bytes are reversed in the binary format
}

func (s *Server) serveREST(w http.ResponseWriter, r *http.Request) {
	q, err := parseREST(r)
	if err != nil {
		status := http.StatusBadRequest
		if err.Code == UnknownMethod {
			status = http.StatusNotFound
		}
		writeError(w, status, err.Message)
		return
	}
	ctx := r.Context()
	if q.password {
		if !s.authorize(w, r) {
			return
		}
		ctx = withAuthorization(ctx)
	}
	by := &s.users
	if !s.hasPassword(r) && !s.hasBrowserSession(r) {
		by = &s.strangers
	}
	j := &job{message: message{params: marshal(q.params)}, known: q.method}
	s.invokeWithinQuota(ctx, by, j)
	if j.failure != nil {
		status := http.StatusNotFound
		// a height above the tip results in status 404, because the block may exist later
		if j.failure.Code == InvalidParameter && !q.id {
			status = http.StatusBadRequest
		}
		writeError(w, status, j.failure.Message)
		return
	}
	kind, answer := q.encodeResult(j.result)
	by.writeResponseIfRoom(w, http.StatusOK, kind, answer)
}

// encodeResult converts the method's result to the requested format. It returns the content type and the body of the
// response.
func (r *restRequest) encodeResult(result json.RawMessage) (contentType string, answer []byte) {
	if r.format == "json" {
		if r.id {
			result = fmt.Appendf(nil, `{"blockhash":%s}`, result)
		}
		return "application/json", line(result)
	}
	var digits string
	if json.Unmarshal(result, &digits) != nil {
		panic("a method of the REST interface answers no hex")
	}
	if r.format == "hex" {
		return "text/plain", line([]byte(digits))
	}
	raw, err := hex.DecodeString(digits)
	if err != nil {
		panic(err)
	}
	if r.id {
		slices.Reverse(raw)
	}
	return "application/octet-stream", raw
}

// parseREST converts the path of a request to a call of an RPC method.
func parseREST(r *http.Request) (*restRequest, *Error) {
	name := strings.TrimPrefix(r.URL.Path, restPath)
	format := strings.TrimPrefix(path.Ext(name), ".")
	if !slices.Contains([]string{"bin", "hex", "json"}, format) {
		return nil, Errorf(UnknownMethod, "output format not found (available: .bin, .hex, .json)")
	}
	parts := strings.Split(strings.TrimSuffix(name, "."+format), "/")
	verbose := format == "json"
	q := &restRequest{format: format}
	call := func(method string, params ...any) { q.method, q.params = byName[method], params }
	switch what, words := parts[0], parts[1:]; {
	case what == "headers":
		return q, q.parseHeadersPath(words, r.URL.Query().Get("count"), verbose)
	case what == "block" && len(words) == 1:
		call("getblock", words[0], map[bool]int{false: 0, true: 3}[verbose])
	case what == "block" && len(words) == 2 && words[0] == "notxdetails":
		call("getblock", words[1], verbose)
	case what == "tx" && len(words) == 1:
		call("getrawtransaction", words[0], verbose)
	case what == "blockhashbyheight" && len(words) == 1:
		height, err := strconv.ParseUint(words[0], 10, 63)
		if err != nil {
			return nil, Errorf(InvalidParameter, "Invalid height: %s", Clean(words[0]))
		}
		call("getblockhash", height)
		q.id = true
	case what == "chaininfo" && len(words) == 0 && verbose:
		call("getblockchaininfo")
		q.password = true // a password is required because the warnings in the result may contain file names and peers
	case what == "mempool" && len(words) == 1 && words[0] == "info" && verbose:
		call("getmempoolinfo")
		q.password = true
	default:
		return nil, Errorf(UnknownMethod, "Unknown path: available are headers, block, tx, blockhashbyheight, chaininfo and mempool/info.")
	}
	return q, nil
}

// usualHeaders is the default number of headers in a response to /rest/headers/.
const usualHeaders = 5

// parseHeadersPath parses the rest of the path /rest/headers/. It is either HASH, with an optional count in the query,
// or the older form COUNT/HASH.
func (r *restRequest) parseHeadersPath(words []string, count string, verbose bool) *Error {
	if len(words) == 2 {
		count, words = words[0], words[1:]
	}
	if len(words) != 1 {
		return Errorf(InvalidParameter, "No header count specified. Use /rest/headers/<hash>.<ext>?count=<count>")
	}
	n := usualHeaders
	if count != "" {
		var err error
		if n, err = strconv.Atoi(count); err != nil || n < 1 || n > maxHeaders {
			return Errorf(InvalidParameter, "Header count is invalid or out of acceptable range (1-%d): %s", maxHeaders, Clean(count))
		}
	}
	r.method, r.params = &restHeaders, []any{words[0], n, verbose}
	return nil
}

// restHeaders is a method for the REST interface. It is not available with JSON-RPC.
var restHeaders = onChain("headers", "", getRESTHeaders,
	param{name: "hash", kind: id}, param{name: "count", kind: number}, param{name: "verbose", kind: boolean})

// getRESTHeaders returns headers on the best chain, starting with that of the given block. It returns none if the
// block is not on the best chain.
func getRESTHeaders(c *call, v *view) (any, error) {
	found, err := v.headersFrom(arg[chain.Hash](c, 0), int(arg[int64](c, 1)))
	if err != nil {
		return nil, err
	}
	raw, shown := Hex{}, []*Header{}
	for _, e := range found {
		if !arg[bool](c, 2) {
			raw = e.Header.Append(raw)
			continue
		}
		h, err := v.blockHeaderResult(e)
		if err != nil {
			return nil, err
		}
		if h.Txs, err = v.TxCount(e.State.ID); err != nil {
			return nil, err
		}
		shown = append(shown, h)
	}
	if arg[bool](c, 2) {
		return shown, nil
	}
	return raw, nil
}

// headersFrom returns blocks on the best chain in ascending order, starting with the given one. It returns at most
// the given number, and none if the first block is not on the best chain.
func (v *view) headersFrom(id chain.Hash, most int) (found []node.Entry, err error) {
	e, err := v.Entry(id)
	if err == nil {
		if depth, err := v.confirmationsIfOnBest(e.State); err != nil || depth < 1 {
			return nil, err
		}
	}
	for ; err == nil && len(found) < most; e, err = v.blockAt(e.State.Height + 1) {
		found = append(found, e)
	}
	if errors.Is(err, node.ErrUnknown) { // the first block is unknown, or the loop has reached the tip
		err = nil
	}
	return found, err
}
