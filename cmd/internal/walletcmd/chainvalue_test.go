package walletcmd

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/walletview"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testenv"
)

// A waiting payment spends old rewards, and the node claims to hold one that spends others.
func TestChainValueCountsRewardsWithoutListingThem(t *testing.T) {
	testenv.SkipIfShort(t)
	const rewards = 1000
	n := newNetwork(t)
	miner := n.address()
	first := rewardOf(n.mine(miner))
	n.generate(rewards-1, miner)
	_, held := n.spend(reject, "send", n.p.FormatAddress(other), "7000")
	n.pay(deliver, "6000")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if bytes.Contains(body, []byte("getheldtransactions")) {
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(map[string]any{"result": []rpc.HeldTx{{Hex: held.Bytes()}}})
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		n.proxy.ServeHTTP(w, r)
	}))
	defer server.Close()
	node := rpc.Dial(server.Listener.Addr().String(), rpc.Cookie(filepath.Join(n.dir, datadir.Cookie)))
	n.proxy.with(func() { n.proxy.bytes = 0 })
	total, height, err := walletview.ChainValue(t.Context(), node, n.openWallet(), []chain.Address{miner})
	if err != nil || height != rewards || total != rpc.Amount(rewards*first.Value) {
		t.Errorf("%v CRN at height %d: %v", total, height, err)
	}
	n.proxy.with(func() {
		if n.proxy.bytes > 100*rewards {
			t.Errorf("the node has sent %d bytes", n.proxy.bytes)
		}
	})
}
