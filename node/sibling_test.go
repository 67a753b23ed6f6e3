package node_test

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// A competing block contains the same payment as our latest block, which removed it from the mempool. The
// node must still be able to complete the competing block, because the sender may not serve its transactions.
func TestCompetingBlockIsRebuiltFromConfirmedTransactions(t *testing.T) {
	s := newFunded(t)
	tx := s.sweep(chaintest.Funds(s.p, 0), 1000)
	s.tx(node.Self, tx)
	s.disposition(node.Accept, nil)
	for _, name := range []string{"ours", "sibling"} {
		s.Block("r3", chaintest.Plan{Name: name, Txs: []*chain.Tx{tx.Tx()}})
	}
	s.done(s.n.Block(s.now, node.Self, s.deliver("ours")...))
	s.disposition(node.Accept, nil)
	if !slices.Contains(slices.Collect(s.n.Mempool().LatestConfirmed(5)), tx.ID()) {
		t.Error("LatestConfirmed lacks the payment")
	}
	if out := s.hear("peer", "sibling"); len(out.Ask) != 0 {
		t.Errorf("requests: %+v", out.Ask)
	}
	s.disposition(node.Accept, nil)
	s.status(node.Complete, "sibling")
}
