package node

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// tryInOrder implements Node.TryInOrder. It adds the transactions to a copy of the mempool.
func (p *payments) tryInOrder(now chain.Time, txs []chain.CheckedTx) []error {
	scratch := p.scratchMempool(txs)
	scratch.AskLike(p.pool, now)
	errs := make([]error, len(txs))
	for i, tx := range txs {
		errs[i] = p.admitToScratchPool(scratch, now, tx)
	}
	return errs
}

func (p *payments) admitToScratchPool(scratch *mempool.Pool, now chain.Time, tx chain.CheckedTx) error {
	if scratch.Has(tx.ID()) || p.isConfirmed(tx.ID()) {
		return ErrKnown
	}
	if _, err := p.checkTxInputs(scratch, p.tip.best(), tx); err != nil {
		return err
	}
	_, err := scratch.Add(now, tx, false)
	return err
}

// scratchMempool returns a copy of the part of the mempool that can affect the given transactions: their relatives and
// conflicts, and the relatives of those. If the mempool is nearly full, scratchMempool copies all of it, because then
// the other transactions determine whether there is room.
func (p *payments) scratchMempool(txs []chain.CheckedTx) *mempool.Pool {
	scratch := mempool.New(p.pool.Config())
	bytes := p.pool.Bytes()
	for _, tx := range txs {
		bytes += tx.Size()
	}
	waiting := p.relatedTxs(txs)
	if bytes > p.pool.Config().MaxBytes {
		waiting = p.pool.All()
	}
	for _, w := range waiting {
		// no error is expected, because the mempool has already accepted these transactions, and parents come first
		_, _ = scratch.Add(w.Time, w.Tx, w.Own)
	}
	return scratch
}

// relatedTxs returns the transactions in the mempool that are related to txs or conflict with them, along with all of
// their own relatives. Parents come before children.
func (p *payments) relatedTxs(txs []chain.CheckedTx) (found []mempool.Entry) {
	var queue []chain.Hash
	for _, tx := range txs {
		queue = append(queue, tx.ID())
		for _, in := range tx.Tx().Inputs {
			queue = append(queue, in.Prev.Tx)
			if rival, ok := p.pool.Spender(in.Prev); ok {
				queue = append(queue, rival)
			}
		}
	}
	seen := map[chain.Hash]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		w, ok := p.pool.Get(queue[0])
		if !ok || seen[queue[0]] {
			continue
		}
		seen[queue[0]] = true
		found = append(found, w)
		queue = append(append(queue, w.Parents...), w.Children...)
	}
	slices.SortFunc(found, func(a, b mempool.Entry) int {
		return cmp.Or(cmp.Compare(a.Ancestors.Count, b.Ancestors.Count), a.Tx.ID().Compare(b.Tx.ID()))
	})
	return found
}
