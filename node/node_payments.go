package node

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// Tx accepts an unconfirmed transaction. Transactions from our own users are rebroadcast periodically until they are
// confirmed.
func (n *Node) Tx(now chain.Time, from Peer, tx chain.CheckedTx) (Outcome, error) {
	if from != Self && n.Joining() {
		return Outcome{Disposition: Ignore, Why: ErrSyncing}, nil
	}
	var out Outcome
	err := n.payments.accept(now, from, tx, &out)
	return out, err
}

// Pool accepts the ids of the transactions in a peer's mempool, and requests the transactions that this node lacks.
// Gossip does not deliver transactions that were published before the peers connected.
func (n *Node) Pool(now chain.Time, from Peer, ids []chain.Hash) (Outcome, error) {
	var out Outcome
	unknown, removed := n.payments.findLacking(ids)
	if len(removed) > 0 && !n.Joining() {
		if err := n.payments.readmitRemovedTxs(now, from, removed, &out); err != nil {
			return out, err
		}
	}
	askPoolTxs(from, unknown, &out)
	return out, nil
}

// Mempool returns the node's mempool. It must only be used from the goroutine that calls the node's methods.
func (n *Node) Mempool() *mempool.Pool { return n.payments.pool }

// TryInOrder returns one error for each transaction: the reason why Tx would reject it if our own user submitted it,
// or nil if Tx would accept it. Each transaction is tried as if the accepted ones before it were already in the
// mempool. TryInOrder changes nothing. If the node itself fails, for example to read from the store, the list
// contains that error instead.
func (n *Node) TryInOrder(now chain.Time, txs []chain.CheckedTx) []error {
	return n.payments.tryInOrder(now, txs)
}

// CheckInputs checks a transaction against the coins of the best chain and the outputs in the mempool. Unlike
// TryInOrder, it ignores the mempool's policy and conflicts. The error is a *chain.RuleError, or comes from the store.
func (n *Node) CheckInputs(tx chain.CheckedTx) error {
	_, err := n.payments.checkTxInputs(n.payments.pool, n.Best(), tx)
	return err
}

// Resubmit accepts a user's payment that the node had accepted before, for example before a restart. If the mempool
// rejects it, the node tries again later. A payment that the node already keeps does not replace a transaction in
// the mempool.
func (n *Node) Resubmit(now chain.Time, tx chain.CheckedTx) (out Outcome, err error) {
	if _, kept := n.OwnTx(tx.ID()); kept && n.payments.hasMempoolConflict(tx) {
		err = out.setDispositionFromError(ErrKnown)
		return out, err
	}
	out, err = n.Tx(now, Self, tx)
	if err == nil && out.Disposition != Accept && !errors.Is(out.Why, ErrKnown) {
		n.Keep(tx)
	}
	return out, err
}

// Keep makes the node try a user's payment later. Of two payments that spend the same coin, it tries the one with the
// higher fee rate first, because that one has replaced the other. Keep ignores payments that are in the mempool,
// or too large for it.
func (n *Node) Keep(tx chain.CheckedTx) { n.payments.keepOwn(tx) }

// Adopt marks a confirmed transaction as a user's payment, so that the node keeps it if a reorg disconnects its block.
// After a restart, the node has no other way to know.
func (n *Node) Adopt(id chain.Hash) { n.payments.adopt(id) }

// Awaits reports whether a user's payment is not in the mempool at the moment but will be tried again after the next
// block. That is not the case while a transaction in the mempool spends the same coin.
func (n *Node) Awaits(id chain.Hash) bool {
	tx, kept := n.OwnTx(id)
	return kept && !n.payments.hasMempoolConflict(tx)
}

// OwnTxs returns the users' payments that the node keeps outside the mempool.
func (n *Node) OwnTxs() []chain.CheckedTx { return slices.Clone(n.payments.own) }

// OwnTx returns a user's payment that the node keeps outside the mempool. If there is none with this id, waits is
// false.
func (n *Node) OwnTx(id chain.Hash) (tx chain.CheckedTx, waits bool) { return n.payments.findOwn(id) }

// Forget stops the node from trying a user's payment again. Call it if no reorg is expected to change whether the
// payment is confirmed.
func (n *Node) Forget(id chain.Hash) { n.payments.forget(id) }

// HeldTxs returns those of OwnTxs that only wait for their turn, parents first: their coins exist, and neither the
// mempool nor another payment in the list spends them. It changes nothing.
func (n *Node) HeldTxs() (list []chain.CheckedTx, err error) { return n.payments.heldTxs() }

// TakeRescued returns the payments that long reorgs have disconnected since the last call, parents first. The node
// treats them as its users' payments, so the driver must save them, and call Forget for each in due course. Call it in
// Isolator.EndReorg, and after New.
func (n *Node) TakeRescued() []chain.CheckedTx { return n.payments.takeRescued() }
