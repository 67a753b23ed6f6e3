package node_test

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/test/testenv"
)

// Our payment spends an output of another user's unconfirmed transaction. After a restart, the
// node does not have that transaction. It must keep our payment until the other transaction
// arrives by gossip or in a block. Orphan transactions from peers must not evict it.
func TestOwnPaymentIsKeptUntilParentTransactionArrives(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, comes := range map[string]func(*harness, *chain.Tx){
		"gossip": func(s *harness, first *chain.Tx) { s.tx("peer", chaintest.CheckTx(s.p, first)) },
		"block": func(s *harness, first *chain.Tx) {
			s.confirm("r3", "a4", first)
		},
	} {
		s := newFunded(t)
		first := s.pay(0, 1, 500)
		ours := s.sweep(chaintest.Outs(first, 0)[0], 500)
		s.tx("peer", chaintest.CheckTx(s.p, first))
		s.tx(node.Self, ours)
		s.disposition(node.Accept, nil)

		s.start()
		s.done(s.n.Resubmit(s.now, ours))
		if s.n.Mempool().Has(ours.ID()) || !s.n.Awaits(ours.ID()) {
			t.Fatalf("%s: it is in the mempool without its coin, or lost", name)
		}
		s.floodOrphanTxs()
		comes(s, first)
		if e, here := s.n.Mempool().Get(ours.ID()); !here || !e.Own || s.n.Awaits(ours.ID()) || len(s.out.Relay) == 0 {
			t.Errorf("%s: our payment is in the mempool: %v, marked as own: %v", name, here, e.Own)
		}
	}
}

// A payment was cancelled before the restart. The driver
// resubmits both transactions from disk, the newer one first.
func TestCancelledPaymentIsNotRestoredAfterRestart(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "r1", "r2", "r3", "r4")
	s.give("r1", "r2", "r3")
	old, cancel := chaintest.CheckTx(s.p, s.pay(0, 1, 500)), chaintest.CheckTx(s.p, s.pay(0, 0, 5000))
	s.done(s.n.Resubmit(s.now, cancel))
	s.done(s.n.Resubmit(s.now, old))
	s.n.Mempool().Remove(cancel.ID(), mempool.Expired)
	s.give("r4")
	if s.n.Awaits(old.ID()) || s.n.Mempool().Has(old.ID()) {
		t.Error("the cancelled payment was restored")
	}
}

// A transaction with 100 outputs was confirmed and all outputs were spent. Then a branch without it
// wins. The mempool admits only 25 related transactions at a time, and the node must keep the others.
func TestReorgKeepsAllOwnPayments(t *testing.T) {
	s := newFunded(t)
	const many = 100
	payout := chaintest.Pay(s.p, chaintest.Funds(s.p, 0), chaintest.Key(0), 100_000,
		slices.Repeat([]chain.Output{{Value: chain.CRN, To: chaintest.Address(1)}}, many)...)
	s.tx(node.Self, chaintest.CheckTx(s.p, payout))
	s.confirm("r3", "a4", payout)
	var own []chain.CheckedTx
	for _, coin := range chaintest.Outs(payout, 4)[:many] {
		own = append(own, s.sweep(coin, 500))
	}
	s.tx(node.Self, own...)

	s.extend("r3", "b4", "b5")
	s.tip("b5")
	left := func() (n int) {
		for _, tx := range own {
			switch {
			case s.n.Mempool().Has(tx.ID()):
			case s.n.Awaits(tx.ID()):
				n++
			default:
				t.Fatalf("after %d blocks a payment is lost", s.n.Best().Height)
			}
		}
		return n
	}
	if left() == 0 {
		t.Error("all payments fit into the mempool, so this test shows nothing")
	}
	s.confirm("b5", "b6", payout)
	if n := left(); n > 0 {
		t.Errorf("%d payments are not in the mempool although there is room", n)
	}
}

// A node that restarts with an older chain does not know the coins yet. Some payments may be resubmitted twice.
func TestOwnPaymentsAreKeptUntilTheirInputsAreKnown(t *testing.T) {
	s := newFunded(t)
	known := chaintest.CheckTx(s.p, s.pay(0, 1, 500))
	for range 2 {
		s.done(s.n.Resubmit(s.now, known))
	}
	if s.n.Awaits(known.ID()) {
		t.Error("a payment in the mempool is also kept for later")
	}
	payout := chaintest.Pay(s.p, chaintest.Funds(s.p, 2), chaintest.Key(2), 100_000,
		slices.Repeat([]chain.Output{{Value: chain.CRN, To: chaintest.Address(1)}}, 200)...)
	var own []chain.CheckedTx
	for _, coin := range chaintest.Outs(payout, 4)[:200] {
		own = append(own, s.sweep(coin, 500))
		s.done(s.n.Resubmit(s.now, own[len(own)-1]))
	}
	s.confirm("r3", "a4", payout)
	for i, tx := range own {
		if !s.n.Mempool().Has(tx.ID()) {
			t.Fatalf("payment %d is not in the mempool", i)
		}
	}
	s.n.Forget(known.ID()) // has no effect on payments in the mempool
	if !s.n.Mempool().Has(known.ID()) {
		t.Error("Forget removed a payment from the mempool")
	}
}

// A peer's payment left the mempool because of a conflicting block. After that block and the rival's coin are gone,
// a comparison of the mempools brings the payment back.
func TestPoolReadmitsPaymentAfterConflictEnds(t *testing.T) {
	s := newFunded(t)
	payment := chaintest.CheckTx(s.p, s.pay(0, 1, 500))
	s.tx("peer", payment)
	s.confirm("r3", "a4", s.pay(0, 2, 0)) // without a fee, the rival cannot return to the mempool
	list := func() bool {
		out := s.done(s.n.Pool(s.now, "peer", []chain.Hash{payment.ID()}))
		if len(out.Ask) > 0 {
			t.Error("the node requests a transaction that it remembers")
		}
		return s.n.Mempool().Has(payment.ID())
	}
	if list() {
		t.Fatal("the payment is in the mempool although a block conflicts with it")
	}
	s.extend("r3", "b4", "b5")
	if !list() {
		t.Error("the payment has not returned")
	}
}

// A payment and its cancellation both wait for their coin. Only the cancellation may be relayed.
func TestOnlyReplacementIsRelayedOnceMissingInputArrives(t *testing.T) {
	s := newFunded(t)
	parent := s.pay(0, 1, 500)
	coin := chaintest.Outs(parent, 4)[0]
	cancel := s.sweep(coin, 5000)
	s.done(s.n.Resubmit(s.now, s.sweep(coin, 500)))
	s.done(s.n.Resubmit(s.now, cancel))
	s.confirm("r3", "a4", parent)
	if len(s.out.Relay) != 1 || s.out.Relay[0].ID() != cancel.ID() {
		t.Errorf("the node relays %v", s.out.Relay)
	}
}

// The node tries at most 1,000 waiting payments for each block.
func TestMoreWaitingPaymentsThanAreTriedAtOnceAreAllConfirmed(t *testing.T) {
	if testing.Short() {
		t.Skip("signs a thousand payments")
	}
	s := newFunded(t)
	txs := paymentChain(s, chaintest.Funds(s.p, 0), 1050)
	for _, tx := range slices.Backward(txs) {
		s.n.Keep(chaintest.CheckTx(s.p, tx))
	}
	for range 2 + len(txs)/mempool.DefaultMaxAncestors {
		b, err := s.n.Template(s.now, chaintest.Address(9))
		if err != nil {
			t.Fatal(err)
		}
		chaintest.Mine(s.p, b)
		if _, err := s.n.Block(s.now, node.Self, chaintest.Check(s.p, b)); err != nil {
			t.Fatal(err)
		}
	}
	if _, confirmed := s.n.Connected(); confirmed != uint64(len(txs)) || len(s.n.OwnTxs()) > 0 {
		t.Errorf("%d payments are confirmed, and %d wait", confirmed, len(s.n.OwnTxs()))
	}
}

// Earlier versions accepted and saved payments that no block of the network can hold.
func TestOwnPaymentLargerThanABlockIsRefusedAndNotKept(t *testing.T) {
	p := chaintest.Easy()
	p.MaxBlock = chain.MinBlockLimit
	s := newHarness(t, p)
	s.extend("0", "r1", "r2", "r3")
	payout := func(outputs int) chain.CheckedTx {
		return chaintest.CheckTx(p, chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 100_000,
			slices.Repeat([]chain.Output{{Value: chain.CRN, To: chaintest.Address(1)}}, outputs)...))
	}
	most := 1
	for payout(most+1).Size() <= node.TemplateRoom(p) {
		most++
	}

	s.done(s.n.Resubmit(s.now, payout(most+1)))
	if chain.KindOf(s.out.Why) != mempool.TooBig || len(s.n.OwnTxs()) > 0 {
		t.Errorf("the outcome is %v, and the node keeps %d payments", s.out.Why, len(s.n.OwnTxs()))
	}
	s.tx(node.Self, payout(most))
	if b, err := s.n.Template(s.now, chaintest.Address(1)); err != nil || len(b.Txs) != 1 || len(b.Bytes()) > p.MaxBlock {
		t.Errorf("the largest payment is not in a valid template: %v", err)
	}
}
