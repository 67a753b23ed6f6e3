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

// HeldTxs returns those of OwnTxs that only wait for their turn, parents first: their coins exist, and neither the
// mempool nor another payment in the list spends them. It changes nothing.
func (n *Node) HeldTxs() (list []chain.CheckedTx, err error) {
	listed, spent := map[chain.Hash]bool{}, map[chain.OutPoint]bool{}
	for _, tx := range parentsFirst(n.waiting.own) {
		inputs := tx.Tx().Inputs
		if n.waiting.hasMempoolConflict(tx) || slices.ContainsFunc(inputs, func(in chain.Input) bool { return spent[in.Prev] }) {
			continue
		}
		exist, err := n.coinsExist(tx, listed)
		if err != nil {
			return nil, err
		}
		if !exist {
			continue
		}
		list, listed[tx.ID()] = append(list, tx), true
		for _, in := range inputs {
			spent[in.Prev] = true
		}
	}
	return list, nil
}

// parentsFirst returns the transactions in their order, except that each follows its parents.
func parentsFirst(txs []chain.CheckedTx) (sorted []chain.CheckedTx) {
	unsorted := map[chain.Hash]chain.CheckedTx{}
	for _, tx := range txs {
		unsorted[tx.ID()] = tx
	}
	var visit func(chain.Hash)
	visit = func(id chain.Hash) {
		tx, found := unsorted[id]
		if !found {
			return
		}
		delete(unsorted, id)
		for _, in := range tx.Tx().Inputs {
			visit(in.Prev.Tx)
		}
		sorted = append(sorted, tx)
	}
	for _, tx := range txs {
		visit(tx.ID())
	}
	return sorted
}
