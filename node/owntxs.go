package node

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/mempool"
)

// The node must keep its users' payments until they are confirmed, but some cannot stay in the mempool. A reorg may
// disconnect a longer chain of transactions than the mempool allows, or the mempool may be full. After a restart, the
// node may still lack the blocks or transactions whose outputs a payment spends. Another transaction may spend the same
// coin, until a reorg removes it. ownTxs holds all these payments, and the node tries to add them to the mempool
// whenever the tip moves. Such a retry never replaces a transaction in the mempool, which may be the user's
// cancellation. The driver saves the payments on disk, and calls Forget when they can no longer be confirmed.

// maxOwnTries is the maximum number of payments in ownTxs that the node tries to add to the mempool when the tip
// moves. It tries the others when the tip moves again.
const maxOwnTries = 1000

// Resubmit accepts a user's payment that the node had accepted before, for example before a restart. If the mempool
// rejects it, the node tries again later. A payment that the node already keeps does not replace a transaction in
// the mempool.
func (n *Node) Resubmit(now chain.Time, tx chain.CheckedTx) (out Outcome, err error) {
	if _, kept := n.OwnTx(tx.ID()); kept && n.hasMempoolConflict(tx) {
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
func (n *Node) Keep(tx chain.CheckedTx) {
	if _, kept := n.OwnTx(tx.ID()); kept || n.pool.Has(tx.ID()) {
		return
	}
	i := slices.IndexFunc(n.ownTxs, func(old chain.CheckedTx) bool { return shareCoin(tx, old) && feeRate(old) < feeRate(tx) })
	if i < 0 {
		i = len(n.ownTxs)
	}
	n.ownTxs = slices.Insert(n.ownTxs, i, tx)
}

func feeRate(tx chain.CheckedTx) mempool.FeeRate {
	return mempool.Package{Count: 1, Bytes: tx.Size(), Fee: tx.Fee()}.Rate()
}

func shareCoin(a, b chain.CheckedTx) bool {
	return slices.ContainsFunc(a.Tx().Inputs, func(in chain.Input) bool {
		return slices.ContainsFunc(b.Tx().Inputs, func(other chain.Input) bool { return other.Prev == in.Prev })
	})
}

// Adopt marks a confirmed transaction as a user's payment, so that the node keeps it if a reorg disconnects its block.
// After a restart, the node has no other way to know.
func (n *Node) Adopt(id chain.Hash) { set(&n.adopted, id, true) }

// Awaits reports whether a user's payment is not in the mempool at the moment but will be tried again after the next
// block. That is not the case while a transaction in the mempool spends the same coin.
func (n *Node) Awaits(id chain.Hash) bool {
	tx, kept := n.OwnTx(id)
	return kept && !n.hasMempoolConflict(tx)
}

// OwnTxs returns the users' payments that the node keeps outside the mempool.
func (n *Node) OwnTxs() []chain.CheckedTx { return slices.Clone(n.ownTxs) }

// OwnTx returns a user's payment that the node keeps outside the mempool. If there is none with this id, waits is
// false.
func (n *Node) OwnTx(id chain.Hash) (tx chain.CheckedTx, waits bool) {
	i := slices.IndexFunc(n.ownTxs, func(tx chain.CheckedTx) bool { return tx.ID() == id })
	if i < 0 {
		return tx, false
	}
	return n.ownTxs[i], true
}

// Forget stops the node from trying a user's payment again. Call it if no reorg is expected to change whether the
// payment is confirmed.
func (n *Node) Forget(id chain.Hash) {
	n.removeOwnTx(id)
	delete(n.adopted, id)
}

func (n *Node) removeOwnTx(id chain.Hash) {
	n.ownTxs = slices.DeleteFunc(n.ownTxs, func(tx chain.CheckedTx) bool { return tx.ID() == id })
}

// keepRemovedOwnTxs adds to ownTxs the users' payments that have left the mempool unconfirmed.
func (n *Node) keepRemovedOwnTxs() {
	for _, f := range n.pool.TakeRemoved() {
		n.Keep(f.Tx)
	}
}

// keepUndoneAdoptedTxs keeps the adopted payments that a reorg has disconnected, or marks them as own if they have
// returned to the mempool.
func (n *Node) keepUndoneAdoptedTxs(now chain.Time, p *reorgPlan) {
	for _, s := range slices.Backward(p.undoSteps()) {
		for _, tx := range s.Bodies[0].Txs() {
			switch {
			case !n.adopted[tx.ID()]:
			case n.pool.Has(tx.ID()):
				_, _ = n.pool.Add(now, tx, true) // the error only says that the mempool already contains tx
			default:
				n.Keep(tx)
			}
		}
	}
}

// hasMempoolConflict reports whether another transaction in the mempool spends a coin that tx spends.
func (n *Node) hasMempoolConflict(tx chain.CheckedTx) bool {
	return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool {
		by, spent := n.pool.Spender(in.Prev)
		return spent && by != tx.ID()
	})
}

// retryOwnTxs tries the payments in ownTxs again after the tip has moved. It also tries the orphan transactions that
// spend outputs in the new blocks.
func (n *Node) retryOwnTxs(now chain.Time, p *reorgPlan, out *Outcome) error {
	if len(n.orphanTxs)+len(n.ownTxs) == 0 {
		return nil
	}
	arrived := idsOf(p.applySteps())
	n.orphanTxs = slices.DeleteFunc(n.orphanTxs, func(l orphanTx) bool { return arrived[l.tx.ID()] })
	for _, tx := range n.ownTxs {
		if arrived[tx.ID()] {
			n.Adopt(tx.ID())
		}
	}
	n.ownTxs = slices.DeleteFunc(n.ownTxs, func(tx chain.CheckedTx) bool { return arrived[tx.ID()] })
	later := slices.Clone(n.ownTxs[min(len(n.ownTxs), maxOwnTries):])
	n.ownTxs = n.ownTxs[:len(n.ownTxs)-len(later)]
	err := n.admitOwnTxs(now, func(chain.CheckedTx) bool { return true }, arrived, out)
	n.ownTxs = append(later, n.ownTxs...)
	if err != nil {
		return err
	}
	return n.admitOrphanTxs(now, arrived, out)
}

// admitOwnTxs tries to add payments from ownTxs to the mempool. The function try reports whether to try a payment. If
// the mempool accepts a payment, admitOwnTxs relays it and adds its id to the given set.
func (n *Node) admitOwnTxs(now chain.Time, try func(chain.CheckedTx) bool, arrived map[chain.Hash]bool, out *Outcome) error {
	waiting := n.ownTxs
	n.ownTxs = nil
	for i, tx := range waiting {
		if !try(tx) || n.hasMempoolConflict(tx) {
			n.ownTxs = append(n.ownTxs, tx)
			continue
		}
		err := n.addToMempool(now, Self, tx, out)
		switch {
		case err == nil:
			out.Relay = append(out.Relay, tx)
			arrived[tx.ID()] = true
		case isInternal(err):
			n.ownTxs = append(n.ownTxs, waiting[i:]...)
			return err
		case !errors.Is(err, ErrKnown) && chain.KindOf(err) != mempool.Known:
			n.ownTxs = append(n.ownTxs, tx)
		}
	}
	return nil
}

// retryOwnTxsAfterReplace tries the payments in ownTxs that spend the same coins as transactions that have just been
// replaced.
func (n *Node) retryOwnTxsAfterReplace(now chain.Time, replaced []chain.CheckedTx, out *Outcome) error {
	if len(replaced) == 0 {
		return nil
	}
	freed, arrived := map[chain.OutPoint]bool{}, map[chain.Hash]bool{}
	for _, tx := range replaced {
		for _, in := range tx.Tx().Inputs {
			_, spent := n.pool.Spender(in.Prev)
			freed[in.Prev] = !spent
		}
	}
	err := n.admitOwnTxs(now, func(tx chain.CheckedTx) bool {
		return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool { return freed[in.Prev] })
	}, arrived, out)
	if err != nil {
		return err
	}
	return n.admitOrphanTxs(now, arrived, out)
}
