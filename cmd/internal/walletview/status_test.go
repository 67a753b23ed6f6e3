package walletview

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"cairn/converge/stall"
	"cairn/rpc"
)

func TestFetchStatusWaitsOnlyForBlockOnItsWay(t *testing.T) {
	for name, c := range map[string]struct {
		first  rpc.Status
		behind bool
	}{
		"one block":     {rpc.Status{Syncing: true, Peers: 1, Headers: 1}, false},
		"many blocks":   {rpc.Status{Syncing: true, Peers: 1, Headers: 4}, true},
		"no peers":      {rpc.Status{Syncing: true, Headers: 1}, true},
		"a lasting lag": {rpc.Status{Syncing: true, Peers: 1, Headers: 1, Stall: &rpc.Stall{Code: stall.CatchingUp}}, true},
	} {
		var next atomic.Pointer[rpc.Status]
		next.Store(&c.first)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			var call struct{ ID any }
			_ = json.NewDecoder(r.Body).Decode(&call)
			_ = json.NewEncoder(w).Encode(map[string]any{"jsonrpc": "2.0", "id": call.ID, "result": next.Swap(&rpc.Status{})})
		}))
		s, err := fetchStatus(t.Context(), rpc.Dial(server.Listener.Addr().String(), rpc.Password("user", "password")))
		server.Close()
		if err != nil || s.Syncing != c.behind {
			t.Errorf("%s: behind %v, error %v", name, s.Syncing, err)
		}
	}
}
