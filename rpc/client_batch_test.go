package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"cairn/test/testenv"
)

func TestCallBatchReturnsResultOrErrorPerCall(t *testing.T) {
	w, s := serveFakeNode(t)
	c := Dial(s.Addr(), Cookie(s.cfg.Cookie))
	calls := make([]BatchCall, MaxBatch+2) // more than the node accepts in one request
	heights := make([]int, len(calls))
	for i := range calls {
		calls[i] = BatchCall{Method: "getblockcount", Out: &heights[i]}
	}
	var h Header
	calls[1] = BatchCall{Method: "getblockheader", Params: []any{w.names["a3"].ID()}, Out: &h}
	calls[2] = BatchCall{Method: "getblockhash", Params: []any{99}}
	if err := c.CallBatch(context.Background(), calls); err != nil {
		t.Fatal(err)
	}
	if last := len(calls) - 1; heights[0] != 5 || heights[last] != 5 || calls[last].Err != nil {
		t.Errorf("heights %d and %d, %v", heights[0], heights[last], calls[last].Err)
	}
	if h.Height != 3 || calls[1].Err != nil {
		t.Errorf("height %d, %v", h.Height, calls[1].Err)
	}
	if !errors.Is(calls[2].Err, InvalidParameter.Err()) {
		t.Errorf("a refusal arrives as %v", calls[2].Err)
	}
	if err := c.CallBatch(context.Background(), nil); err != nil {
		t.Errorf("no calls: %v", err)
	}
}

// The node skips calls after too long responses. The client repeats those calls, and no
// others.
func TestCallBatchRetriesSkippedCalls(t *testing.T) {
	testenv.SkipIfShort(t)
	long := `{"result":"` + strings.Repeat("x", maxReply) + `"}`
	var asked []int
	c := dialFake(t, "application/json", func(w http.ResponseWriter, r *http.Request) {
		var calls []json.RawMessage
		if err := json.NewDecoder(r.Body).Decode(&calls); err != nil {
			t.Error(err)
		}
		asked = append(asked, len(calls))
		if len(calls) == 3 {
			io.WriteString(w, `[{"error":{"code":-1,"message":"no"}},`+long+`,{"error":{"code":-1,"message":"ask for less"}}]`)
			return
		}
		io.WriteString(w, `[{"result":7}]`)
	})
	var third int
	calls := []BatchCall{{Method: "getblock"}, {Method: "getblock"}, {Method: "getblockcount", Out: &third}}
	err := c.CallBatch(context.Background(), calls)
	if err != nil || len(asked) != 2 || asked[1] != 1 {
		t.Fatalf("requests of %v calls, %v", asked, err)
	}
	if calls[0].Err == nil || calls[1].Err != nil || calls[2].Err != nil || third != 7 {
		t.Errorf("%v, %v, %v, %d", calls[0].Err, calls[1].Err, calls[2].Err, third)
	}
}

func TestBatchesAreSplitToFitRequestLimit(t *testing.T) {
	call := func(size int) *pendingCall { return &pendingCall{request: make(json.RawMessage, size)} }
	for _, c := range []struct {
		calls []*pendingCall
		want  int
	}{
		{[]*pendingCall{call(MaxBody + 1)}, 1},
		{[]*pendingCall{call(MaxBody / 2), call(MaxBody / 2), call(1)}, 1},
		{[]*pendingCall{call(1), call(MaxBody)}, 1},
		{[]*pendingCall{call(1), call(1)}, 2},
	} {
		if got := requestSize(c.calls); got != c.want {
			t.Errorf("%d calls: %d fit, want %d", len(c.calls), got, c.want)
		}
	}
}

// If a server does not support batches, the client sends the calls one by one, unless
// some have side effects.
func TestCallBatchFallsBackToSingleCalls(t *testing.T) {
	c := dialFake(t, "application/json", func(w http.ResponseWriter, r *http.Request) {
		var call struct{ Method string }
		if err := json.NewDecoder(r.Body).Decode(&call); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if call.Method == "getblockhash" {
			io.WriteString(w, `{"error":{"code":-8,"message":"out of range"}}`)
			return
		}
		io.WriteString(w, `{"result":7}`)
	})
	var height int
	calls := []BatchCall{{Method: "getblockhash"}, {Method: "getblockcount", Out: &height}}
	if err := c.CallBatch(context.Background(), calls); err != nil || height != 7 || !errors.Is(calls[0].Err, InvalidParameter.Err()) {
		t.Errorf("%d, %v, %v", height, calls[0].Err, err)
	}
	if err := c.CallBatch(context.Background(), []BatchCall{{Method: "sendrawtransaction"}}); err == nil {
		t.Error("a payment is sent although nobody knows what became of the batch")
	}
}
