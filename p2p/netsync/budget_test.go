package netsync_test

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/p2p/netsync"
)

// sharedBudget is a work budget shared by all peers, in signatures.
type sharedBudget struct{ left, refunded int }

func (b *sharedBudget) Charge(_ node.Peer, signatures int) bool {
	if b.left <= 0 {
		return false
	}
	b.left -= signatures
	return true
}

func (b *sharedBudget) Refund(_ node.Peer, signatures int) { b.refunded += signatures }

// Verifying payments that spend nonexistent coins is work in vain. It stops when the peer's budget is used up, and
// the peer is not blamed, since honest nodes can have different chains. Work on payments that the pool accepts is
// refunded.
func TestUselessTransactionsExhaustPeerVerificationBudget(t *testing.T) {
	const inputs, budget = 200, 1000
	paid := &sharedBudget{left: budget}
	b := newHarness(t, func(cfg *netsync.Config) { cfg.Budget = paid })
	answer := node.Answer{}
	look := node.Request{Want: node.WantPoolTxs}
	for mark := range byte(10) {
		tx := &chain.Tx{Outputs: []chain.Output{{Value: 1, To: chaintest.Address(1)}}}
		for i := range uint32(inputs) {
			tx.Inputs = append(tx.Inputs,
				chain.Input{Prev: chain.OutPoint{Tx: chain.Hash{mark, 1}, Index: i}, Value: 1000, Owner: chaintest.Address(1)})
		}
		chaintest.Sign(b.p, tx, chaintest.Key(1))
		answer.Txs, look.IDs = append(answer.Txs, tx), append(look.IDs, tx.ID())
	}
	b.request(node.Ask{From: "poor", Request: look})
	b.work()
	asked := take[*netsync.Ask](b)
	if len(asked) != 1 {
		t.Fatalf("asked %d times", len(asked))
	}
	b.answer(asked[0], answer, nil)
	if paid.left > 0 || paid.left <= -inputs || paid.refunded != 0 {
		t.Errorf("%d of %d signatures were left, and %d refunded", paid.left, budget, paid.refunded)
	}
	if n := len(take[netsync.Penalise](b)); n != 0 {
		t.Errorf("blamed %d times", n)
	}
}
