package walletcmd

import (
	"path/filepath"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/walletview"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

func (n *network) newTracker() *walletview.Tracker {
	return &walletview.Tracker{Node: rpc.Dial(n.proxy.addr, rpc.Cookie(filepath.Join(n.dir, datadir.Cookie))), Params: n.p}
}

// track returns the balance of the wallet as the screens get it, and the number of calls that this takes.
func (n *network) track(t *walletview.Tracker) (b rpc.Balance, calls int) {
	n.Helper()
	w, err := wallet.Open(n.wallet)
	n.must(err)
	n.proxy.with(func() { n.proxy.calls = 0 })
	r, err := t.ReadParties(n.Context(), []walletview.Party{{Wallet: w}}, nil)
	n.must(err)
	n.proxy.with(func() { calls = n.proxy.calls })
	return *r.Wallets[0].Balance, calls
}

func TestTrackerQueriesOnlyChangedAddressesAndWritesNothing(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	w, err := wallet.Open(n.wallet)
	n.must(err)
	far, err := w.Address(wallet.Receive, 500) // another copy of the wallet has handed it out
	n.must(err)
	files := func() (texts []string) {
		paths, _ := filepath.Glob(n.wallet + "*") // the pattern is valid
		for _, path := range paths {
			texts = append(texts, path, testfile.Text(t, path))
		}
		return texts
	}
	tracker, before := n.newTracker(), files()
	n.mine(far)
	n.track(tracker)
	n.mine(far)
	if b, calls := n.track(tracker); b.Total != rpc.Amount(100*chain.CRN) || calls > 10 {
		t.Errorf("%+v after %d calls, want 100 CRN after a few", b, calls)
	}
	if !slices.Equal(files(), before) {
		t.Error("the wallet's files have changed")
	}
}

func TestBalanceAllWithoutNodes(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	run("wallet", "balance", "--all").Expect(t, cmdutil.ExitOK, "you have no nodes on dev", "`cairn node list`")
	if got := cmdtest.DecodeOK[[]any](t, run("wallet", "balance", "--all", "--json")); got == nil || len(got) > 0 {
		t.Errorf("%v, want an empty list", got)
	}
	run("wallet", "balance", "--all", "--wallet", "mine.json").Expect(t, cmdutil.ExitFailure, "omit one of them")
}
