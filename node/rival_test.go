package node_test

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
)

// A competing block contains the same payment as our latest block, which removed it from the mempool. The
// node must still be able to complete the competing block, because the sender may not serve its transactions.
func TestCompetingBlockIsRebuiltFromConfirmedTransactions(t *testing.T) {
	p := chaintest.Easy()
	now := chain.Time(p.Genesis.Header.Time+10_000) * 1000
	n, err := node.New(now, node.Config{Params: p, Store: store.NewMemory(p)})
	if err != nil {
		t.Fatal(err)
	}
	l := chaintest.Open(p)
	take := func(b chain.CheckedBlock) {
		t.Helper()
		if out, err := n.Block(now, node.Self, b); err != nil || out.Verdict != node.Accept {
			t.Fatal(out.Why, err)
		}
	}
	for range p.Maturity {
		take(l.Add(chaintest.Plan{}))
	}
	tx := chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 1000)
	if out, err := n.Tx(now, node.Self, chaintest.CheckTx(p, tx)); err != nil || out.Verdict != node.Accept {
		t.Fatal(out.Why, err)
	}
	fork := l.State
	take(chaintest.Check(p, chaintest.Block(p, fork, chaintest.Plan{Name: "ours", Txs: []*chain.Tx{tx}})))
	if !slices.Contains(slices.Collect(n.Mempool().LatestConfirmed(5)), tx.ID()) {
		t.Error("LatestConfirmed lacks the payment")
	}
	rival := chaintest.Check(p, chaintest.Block(p, fork, chaintest.Plan{Name: "rival", Txs: []*chain.Tx{tx}}))
	out, err := n.Announced(now+1, "peer", rival.Announce())
	if err != nil || out.Verdict != node.Accept || len(out.Ask) != 0 {
		t.Errorf("%v, %v; requests: %+v", out.Why, err, out.Ask)
	}
	if e, _ := n.Entry(rival.ID()); e.Status != node.Complete {
		t.Errorf("the rival has the status %v", e.Status)
	}
}
