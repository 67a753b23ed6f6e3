package daemon_test

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge/txstate"
)

// restarting is a node whose test checks each state both before and after a restart.
type restarting struct{ *testNode }

// wants checks the state of a payment, and that its description contains a text.
func (r *restarting) wants(tx *chain.Tx, state, text string) {
	r.t.Helper()
	for _, when := range []string{"before", "after"} {
		got, err := r.Node.TxAgreement(tx.ID())
		if err != nil || got.State != state || !strings.Contains(got.Reason, text) {
			r.t.Fatalf("%s a restart, the payment is %s (%q, %v), want %s (%q)", when, got.State, got.Reason, err, state, text)
		}
		if when == "before" {
			r.testNode = r.restart()
		}
	}
}

// add submits a block on top of the tip. It returns the block's id and its reward, which belongs to key 7.
func (r *restarting) add(name string, txs ...*chain.Tx) (chain.Hash, chain.Coin) {
	r.t.Helper()
	b := chaintest.Block(r.Params, r.tip(), chaintest.Plan{Name: name, Pay: chaintest.Address(7), Txs: txs})
	r.submitBlock(b)
	return b.ID(), b.Coinbase.Out(b.Coinbase.ID(), 0)
}

// A payment spends a reward whose block is abandoned, and later returns.
func TestPaymentSpendingReorgedRewardReturnsWithItsBlock(t *testing.T) {
	for _, confirmed := range []bool{false, true} {
		r := &restarting{start(t, chain.Regtest())}
		b, reward := r.add("B")
		payment := payAll(r.Params, reward, 7, 1000, 1)
		child := payAll(r.Params, chaintest.Outs(payment, 0)[0], 1, 1000, 2)
		r.submit(payment)
		r.submit(child)
		var c chain.Hash
		if confirmed {
			c, _ = r.add("C", payment)
			r.wants(payment, txstate.Confirmed, "")
		}
		r.invalidate(b)
		r.wants(payment, txstate.Held, "its coin is on an abandoned branch")
		r.wants(child, txstate.Held, "may pay twice")
		r.reconsider(b)
		if confirmed {
			r.invalidate(c)
		}
		if !owns(r.testNode, payment) || !owns(r.testNode, child) {
			t.Errorf("confirmed %v: the payments have not returned to the mempool as the node's own", confirmed)
		}
	}
}

// Block C confirms a rival that also spends the reward of block B. Without B, only the payment can be confirmed.
func TestPaymentConflictEndsWhenRivalBlockIsDisconnected(t *testing.T) {
	for _, restart := range []bool{false, true} {
		r := &restarting{start(t, chain.Regtest())}
		p := r.Params
		payment, funds := pay(p, 0, 1000, 1), chaintest.Funds(p, 0)
		r.submit(payment)
		b, reward := r.add("B")
		r.add("C", chaintest.Sign(p, &chain.Tx{
			Inputs: []chain.Input{
				{Prev: funds.OutPoint, Value: funds.Value, Owner: funds.Owner},
				{Prev: reward.OutPoint, Value: reward.Value, Owner: reward.Owner},
			},
			Outputs: []chain.Output{{Value: funds.Value, To: chaintest.Address(3)}},
		}, chaintest.Key(0), chaintest.Key(7)))
		if restart {
			r.wants(payment, txstate.Conflicted, "spends the same coin")
		}
		if err := r.submitTx(t.Context(), payment); err == nil {
			t.Error("the node accepts a payment that is ruled out")
		}
		r.invalidate(b)
		r.wants(payment, txstate.Waiting, "")
	}
}

// A rival returns to the mempool from an abandoned block. The payment pays more, but the user did not ask for a
// replacement.
func TestPaymentIsReplacedByConflictRestoredInReorg(t *testing.T) {
	r := &restarting{start(t, chain.Regtest())}
	payment, rival := pay(r.Params, 0, 9000, 1), pay(r.Params, 0, 1000, 2)
	r.submit(payment)
	b, _ := r.add("B", rival)
	r.invalidate(b)
	r.wants(payment, txstate.Replaced, "the waiting payment "+rival.ID().String())
	r.wants(rival, txstate.Returned, "")
}

func TestFeeBumpChangesStateOfPaymentAndItsChild(t *testing.T) {
	r := &restarting{start(t, chain.Regtest())}
	p := r.Params
	payment, bumped := pay(p, 0, 1000, 1), pay(p, 0, 9000, 1)
	child := payAll(p, chaintest.Outs(payment, 0)[0], 1, 500, 5)
	for _, tx := range []*chain.Tx{payment, child, bumped} {
		r.submit(tx)
	}
	r.wants(payment, txstate.Replaced, "this payment may still be confirmed")
	r.add("B", bumped)
	r.wants(payment, txstate.Replaced, "may differ only in its fee")
	r.wants(child, txstate.Undone, bumped.ID().String()+", which is in a block")
}
