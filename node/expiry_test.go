package node_test

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// The mempool has seen neither a transaction nor a tick when the block is undone.
func TestTransactionReturnedBeforeFirstTickDoesNotExpire(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "r1", "r2", "r3", "r4")
	tx := s.pay(0, 1, 500)
	s.Block("r4", chaintest.Plan{Name: "a", Txs: []*chain.Tx{tx}})
	s.give("r1", "r2", "r3", "r4", "a")
	s.ruleOut("a")
	s.done(s.n.Tick(s.now))
	if !s.n.Mempool().Has(tx.ID()) {
		t.Error("the transaction has expired")
	}
}
