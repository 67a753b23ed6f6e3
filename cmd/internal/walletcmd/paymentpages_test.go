package walletcmd

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/rpc"
	"cairn/test/testenv"
)

// payAmongRewards lets a stranger pay 1 CRN to a miner, in groups of 100 with 50 rewards after each. One more payment
// stays in the mempool. It returns all of them, oldest first.
func (n *network) payAmongRewards(miner chain.Address, groups int) (ids []chain.Hash) {
	funds := chaintest.Funds(n.p, 0)
	next := func() *chain.Tx {
		tx := chaintest.Pay(n.p, funds, chaintest.Key(0), 1000, chain.Output{Value: chain.CRN, To: miner})
		funds = chaintest.Outs(tx, 0)[1]
		ids = append(ids, tx.ID())
		return tx
	}
	for range groups {
		txs := make([]*chain.Tx, 100)
		for i := range txs {
			txs[i] = next()
		}
		n.mine(miner, txs...)
		for range 50 {
			n.mine(miner)
		}
	}
	n.submit(next())
	return ids
}

// The payments fill more than two pages.
func TestHistoryAndWaitFindAllPaymentsAmongRewards(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	miner := n.address()
	address := n.p.FormatAddress(miner)
	paid := n.payAmongRewards(miner, 21)
	wantHistory := func(limit string, want []chain.Hash) {
		var got []chain.Hash
		for _, e := range slices.Backward(result[[]historyEntry](n, "wallet", "history", "--payments", "--limit", limit)) {
			got = append(got, e.ID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("--limit %s: %d payments, which are not the newest %d", limit, len(got), len(want))
		}
	}
	wantWait := func(confirmations string) {
		r := n.run("wait", address, fmt.Sprint(len(paid)), "--payments", "--confirmations", confirmations, "--timeout", "1m", "--json")
		got := cmdtest.DecodeOK[struct{ Payments []rpc.Account }](t, r).Payments
		if !slices.EqualFunc(got, paid, func(p rpc.Account, id chain.Hash) bool { return p.Tx == id }) {
			t.Errorf("the wait counts %d payments, which are not the %d that were made", len(got), len(paid))
		}
	}
	wantHistory("0", paid)
	wantHistory("1000", paid[len(paid)-1000:])
	wantWait("0")
	n.whenRequested(",false]", sync.OnceFunc(func() { // between the first two pages
		n.callOrReport("generatereorg", 60)
		n.callOrReport("generatetoaddress", 30, address)
	}))
	wantWait("6")
}

// The rival is older than all payments in its payer's summary.
func TestHistoryFindsOldRivalWithoutPagesOfRewards(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	lost := chaintest.Pay(n.p, chaintest.Funds(n.p, 0), chaintest.Key(0), 1000, chain.Output{Value: chain.CRN, To: n.address()})
	n.submit(lost)
	n.entry(lost.ID())
	rival := n.payAmongRewards(chaintest.Address(0), 11)[0]
	var pages atomic.Int64
	n.whenRequested(",0]", func() { pages.Add(1) }) // the first page, and each that continues below a reward
	if e := n.entry(lost.ID()); e.By == nil || *e.By != rival || pages.Load() > 1 {
		t.Errorf("%+v after %d pages with rewards, want the rival %v", e, pages.Load(), rival)
	}
}
