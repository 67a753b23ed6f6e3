package node

import (
	"errors"
	"slices"

	"cairn/chain"
)

// Resubmit accepts a user's payment that the node had accepted before, for example before a restart. If the mempool
// rejects it, the node tries again later. A payment that the node already keeps does not replace a transaction in
// the mempool.
func (n *Node) Resubmit(now chain.Time, tx chain.CheckedTx) (out Outcome, err error) {
	if _, kept := n.OwnTx(tx.ID()); kept && n.waiting.hasMempoolConflict(tx) {
		err = out.setVerdictFromError(ErrKnown)
		return out, err
	}
	out, err = n.Tx(now, Self, tx)
	if err == nil && out.Verdict != Accept && !errors.Is(out.Why, ErrKnown) {
		n.Keep(tx)
	}
	return out, err
}

// Keep makes the node try a user's payment later. Of two payments that spend the same coin, it tries the one with the
// higher fee rate first, because that one has replaced the other. Keep ignores payments that are in the mempool.
func (n *Node) Keep(tx chain.CheckedTx) { n.waiting.keepOwn(tx) }

// Adopt marks a confirmed transaction as a user's payment, so that the node keeps it if a reorg disconnects its block.
// After a restart, the node has no other way to know.
func (n *Node) Adopt(id chain.Hash) { n.waiting.adopt(id) }

// Awaits reports whether a user's payment is not in the mempool at the moment but will be tried again after the next
// block. That is not the case while a transaction in the mempool spends the same coin.
func (n *Node) Awaits(id chain.Hash) bool {
	tx, kept := n.OwnTx(id)
	return kept && !n.waiting.hasMempoolConflict(tx)
}

// OwnTxs returns the users' payments that the node keeps outside the mempool.
func (n *Node) OwnTxs() []chain.CheckedTx { return slices.Clone(n.waiting.own) }

// OwnTx returns a user's payment that the node keeps outside the mempool. If there is none with this id, waits is
// false.
func (n *Node) OwnTx(id chain.Hash) (tx chain.CheckedTx, waits bool) { return n.waiting.findOwn(id) }

// Forget stops the node from trying a user's payment again. Call it if no reorg is expected to change whether the
// payment is confirmed.
func (n *Node) Forget(id chain.Hash) { n.waiting.forget(id) }

// Defer makes the node treat a transaction as a user's payment until it is confirmed, or one of its coins is gone. It
// needs no call of Forget. A long reorg defers the disconnected transactions for which the mempool has no room. The
// driver should save them, and defer them again at the next start.
func (n *Node) Defer(tx chain.CheckedTx) {
	if !n.Deferred(tx.ID()) {
		set(&n.waiting.deferred, tx.ID(), tx.Size())
		n.waiting.deferredBytes += tx.Size()
	}
	n.Keep(tx)
}

// Deferred reports whether a transaction is deferred; see Defer.
func (n *Node) Deferred(id chain.Hash) bool { return n.waiting.deferred[id] > 0 }
