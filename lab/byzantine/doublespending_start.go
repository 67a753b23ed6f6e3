package byzantine

import (
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/mempool"
)

// start says where a branch with a refund can leave the best chain.
type start struct {
	exists   bool        // false if the refund is invalid on every part of the best chain, or already confirmed
	base     chain.State // the tip, or the parent of the block that contains the purchase
	purchase *chain.Hash // nil if neither the best chain nor the mempool contains one
}

// findStart returns the last block of the best chain after which the refund is valid.
func findStart(n *node.Node, refund chain.CheckedTx) (start, error) {
	err := n.CheckInputs(refund)
	switch {
	case err == nil:
		return start{exists: true, base: n.Best(), purchase: findWaitingSpender(n.Mempool(), refund)}, nil
	case chain.KindOf(err) == chain.MissingCoin:
		return findStartBelowPurchase(n, refund)
	case chain.KindOf(err) != "":
		return start{}, nil
	}
	return start{}, err
}

// findStartBelowPurchase searches the best chain for the block that has spent a coin of the refund.
func findStartBelowPurchase(n *node.Node, refund chain.CheckedTx) (start, error) {
	for id := n.Best().ID; id != n.Params().GenesisID(); {
		b, err := n.Body(id)
		if err != nil {
			return start{}, err
		}
		id = b.Header().Prev
		if spender, found := findSpender(b.Txs(), refund); found {
			parent, known := n.Entry(id)
			return start{exists: known && spender != refund.ID(), base: parent.State, purchase: &spender}, nil
		}
	}
	return start{}, nil
}

// findSpender returns the id of the first payment in a list that spends a coin of the refund.
func findSpender(txs []chain.CheckedTx, refund chain.CheckedTx) (id chain.Hash, found bool) {
	isOfRefund := func(in chain.Input) bool {
		return slices.ContainsFunc(refund.Tx().Inputs, func(own chain.Input) bool { return own.Prev == in.Prev })
	}
	for _, tx := range txs {
		if slices.ContainsFunc(tx.Tx().Inputs, isOfRefund) {
			return tx.ID(), true
		}
	}
	return id, false
}

// findWaitingSpender returns the id of a payment in the mempool that spends a coin of the refund, or nil.
func findWaitingSpender(pool *mempool.Pool, refund chain.CheckedTx) *chain.Hash {
	for _, in := range refund.Tx().Inputs {
		if id, found := pool.Spender(in.Prev); found {
			return &id
		}
	}
	return nil
}

// appendWithAncestors appends a payment to a list, after those of its ancestors in the mempool that the list lacks.
func appendWithAncestors(list []chain.CheckedTx, pool *mempool.Pool, tx chain.CheckedTx) []chain.CheckedTx {
	for _, in := range tx.Tx().Inputs {
		parent, waits := pool.Tx(in.Prev.Tx)
		if waits && !slices.ContainsFunc(list, func(listed chain.CheckedTx) bool { return listed.ID() == in.Prev.Tx }) {
			list = appendWithAncestors(list, pool, parent)
		}
	}
	return append(list, tx)
}
