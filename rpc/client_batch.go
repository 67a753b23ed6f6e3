package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
)

// BatchCall is one of the calls that CallBatch makes.
type BatchCall struct {
	Method string
	Params []any // positional parameters
	Out    any   // pointer to the variable that receives the result; nil discards the result
	Err    error // error of this call, set by CallBatch; an *Error if the node returned it
}

// CallBatch makes several calls in as few requests as the node's limits allow, and waits for all responses. It
// returns an error if the node could not be reached. If a single call fails, CallBatch stores the error in that
// call's field Err.
func (c *Client) CallBatch(ctx context.Context, calls []BatchCall) error {
	left := make([]*pendingCall, len(calls))
	for i := range calls {
		request, err := c.encodeRequest(calls[i].Method, list(calls[i].Params))
		if err != nil {
			return err
		}
		left[i] = &pendingCall{&calls[i], request}
	}
	for len(left) > 0 {
		n := requestSize(left)
		again, err := c.sendBatch(ctx, left[:n])
		if err != nil {
			return err
		}
		left = append(again, left[n:]...)
	}
	return nil
}

// pendingCall is a call with its encoded request.
type pendingCall struct {
	*BatchCall
	request json.RawMessage
}

// requestSize returns how many calls from the start of the list fit into one request. It returns at least 1, even if
// the first call is too large.
func requestSize(calls []*pendingCall) int {
	size := len("[]")
	for i, call := range calls {
		size += len(call.request) + len(",")
		if i > 0 && (i == MaxBatch || size > MaxBody) {
			return i
		}
	}
	return len(calls)
}

// sendBatch makes several calls in one request. It returns the calls that the node skipped because the responses to
// earlier calls in the request had reached its size limit. The caller must repeat them.
func (c *Client) sendBatch(ctx context.Context, calls []*pendingCall) (again []*pendingCall, err error) {
	requests, readOnly := make([]json.RawMessage, len(calls)), true
	for i, call := range calls {
		requests[i] = call.request
		readOnly = readOnly && repeatable(call.Method)
	}
	body, err := json.Marshal(requests)
	if err != nil {
		return nil, err
	}
	raw, err := c.post(ctx, body, readOnly)
	if refused := (*noJSONError)(nil); errors.As(err, &refused) && readOnly {
		return nil, c.sendCallsSeparately(ctx, calls)
	}
	if err != nil {
		return nil, err
	}
	var answers []json.RawMessage
	if err := json.Unmarshal(raw, &answers); err != nil || len(answers) != len(calls) {
		start := Clean(string(raw[:min(len(raw), 200)]))
		return nil, fmt.Errorf("the node at %s sent no valid response to %d calls: %s", c.addr, len(calls), start)
	}
	used := 0 // total size of the responses so far in bytes, calculated in the same way as on the node
	for i, answer := range answers {
		calls[i].Err = decode(calls[i].Method, answer, calls[i].Out)
		if used > maxReply && calls[i].Err != nil {
			again = append(again, calls[i])
		}
		used += len(answer) + len(",")
	}
	return again, nil
}

// sendCallsSeparately makes each call in a separate request, for servers and proxies that do not support batches.
func (c *Client) sendCallsSeparately(ctx context.Context, calls []*pendingCall) error {
	for _, call := range calls {
		call.Err = c.Call(ctx, call.Method, call.Out, call.Params...)
		if refused := (*Error)(nil); call.Err != nil && !errors.As(call.Err, &refused) {
			return call.Err
		}
	}
	return nil
}
