package walletcmd

import (
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdutil"
	"cairn/store"
)

func TestSendKnowsThatNodeWithFullDiskHasRefused(t *testing.T) {
	var isFull atomic.Bool
	n := newNetworkWith(t, func(n *network) string {
		u := forkUser{disk: store.NewMemory(n.p), room: func() error {
			if isFull.Load() {
				return &store.FullError{Dir: n.dir, Free: 300e6, Least: 500e6}
			}
			return nil
		}}
		return u.serve(n)
	})
	call[[]chain.Hash](n, "generatetoaddress", n.p.Maturity+1, result[struct{ Address string }](n, "wallet", "address").Address)
	isFull.Store(true)
	n.use("send", n.p.FormatAddress(chaintest.Address(stranger)), "5", "--yes").
		Expect(t, cmdutil.ExitFailure, "this payment was not sent", "make room")
	if list := result[[]historyEntry](n, "wallet", "history", "--payments"); len(list) > 0 {
		t.Errorf("the history has %+v", list)
	}
}
