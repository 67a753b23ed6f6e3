package node

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// waitingTxs holds the transactions that may enter the mempool later, and tries them again when they have a chance.
//
// The node must keep its users' payments until they are confirmed, but some cannot stay in the mempool. A reorg may
// disconnect a longer chain of transactions than the mempool allows, or the mempool may be full. After a restart, the
// node may still lack the blocks or transactions whose outputs a payment spends. Another transaction may spend the same
// coin, until a reorg removes it. The field own holds all these payments, and the node tries to add them to the mempool
// whenever the tip moves. Such a retry never replaces a transaction in the mempool, which may be the user's
// cancellation. The driver saves the payments on disk, and calls Forget when they can no longer be confirmed.
type waitingTxs struct {
	orphans []orphanTx          // transactions from peers that spend an unknown coin
	own     []chain.CheckedTx   // payments by our own users that are neither confirmed nor in the mempool
	adopted map[chain.Hash]bool // payments by our own users that the mempool may not remember as such

	pool     *mempool.Pool
	admitter interface {
		addToMempool(now chain.Time, from Peer, tx chain.CheckedTx, out *Outcome) error
	}
}

// maxOwnTries is the maximum number of own payments that the node tries to add to the mempool when the tip
// moves. It tries the others when the tip moves again.
const maxOwnTries = 1000

func (w *waitingTxs) isEmpty() bool { return len(w.orphans)+len(w.own) == 0 }

func (w *waitingTxs) findOwn(id chain.Hash) (tx chain.CheckedTx, found bool) {
	i := slices.IndexFunc(w.own, func(tx chain.CheckedTx) bool { return tx.ID() == id })
	if i < 0 {
		return tx, false
	}
	return w.own[i], true
}

func (w *waitingTxs) ownBytes() (sum int) {
	for _, tx := range w.own {
		sum += tx.Size()
	}
	return sum
}

// keepOwn implements Node.Keep.
func (w *waitingTxs) keepOwn(tx chain.CheckedTx) {
	if tx.Size() > w.pool.Config().MaxTxSize { // the mempool will never admit it, so it would lock its coins forever
		return
	}
	if _, kept := w.findOwn(tx.ID()); kept || w.pool.Has(tx.ID()) {
		return
	}
	i := slices.IndexFunc(w.own, func(old chain.CheckedTx) bool { return shareCoin(tx, old) && feeRate(old) < feeRate(tx) })
	if i < 0 {
		i = len(w.own)
	}
	w.own = slices.Insert(w.own, i, tx)
}

func feeRate(tx chain.CheckedTx) mempool.FeeRate {
	return mempool.Package{Count: 1, Bytes: tx.Size(), Fee: tx.Fee()}.Rate()
}

func shareCoin(a, b chain.CheckedTx) bool {
	return slices.ContainsFunc(a.Tx().Inputs, func(in chain.Input) bool {
		return slices.ContainsFunc(b.Tx().Inputs, func(other chain.Input) bool { return other.Prev == in.Prev })
	})
}

func (w *waitingTxs) adopt(id chain.Hash) { set(&w.adopted, id, true) }

func (w *waitingTxs) forget(id chain.Hash) {
	w.removeOwnTx(id)
	delete(w.adopted, id)
}

func (w *waitingTxs) removeOwnTx(id chain.Hash) {
	w.own = slices.DeleteFunc(w.own, func(tx chain.CheckedTx) bool { return tx.ID() == id })
}

// keepRemovedOwnTxs adds to w.own the users' payments that have left the mempool unconfirmed.
func (w *waitingTxs) keepRemovedOwnTxs() {
	for _, f := range w.pool.TakeRemoved() {
		w.keepOwn(f.Tx)
	}
}

// keepUndoneAdoptedTxs keeps the adopted payments that a reorg has disconnected, or marks them as own if they have
// returned to the mempool. The disconnected blocks must be sorted, oldest first.
func (w *waitingTxs) keepUndoneAdoptedTxs(now chain.Time, undone []chain.CheckedBlock) {
	for _, b := range undone {
		for _, tx := range b.Txs() {
			switch {
			case !w.adopted[tx.ID()]:
			case w.pool.Has(tx.ID()):
				w.markOwn(now, tx)
			default:
				w.keepOwn(tx)
			}
		}
	}
}

// markOwn marks a transaction in the mempool as an own payment.
func (w *waitingTxs) markOwn(now chain.Time, tx chain.CheckedTx) {
	_, _ = w.pool.Add(now, tx, true) // the error only says that the mempool already contains tx
}

// hasMempoolConflict reports whether another transaction in the mempool spends a coin that tx spends.
func (w *waitingTxs) hasMempoolConflict(tx chain.CheckedTx) bool {
	return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool {
		by, spent := w.pool.Spender(in.Prev)
		return spent && by != tx.ID()
	})
}

// removeConfirmed removes the transactions that new blocks have confirmed.
func (w *waitingTxs) removeConfirmed(arrived map[chain.Hash]bool) {
	w.orphans = slices.DeleteFunc(w.orphans, func(l orphanTx) bool { return arrived[l.tx.ID()] })
	for _, tx := range w.own {
		if arrived[tx.ID()] {
			w.adopt(tx.ID())
		}
	}
	w.own = slices.DeleteFunc(w.own, func(tx chain.CheckedTx) bool { return arrived[tx.ID()] })
}

// retryOwnTxs tries the payments in w.own again after the tip has moved. It also tries the orphan transactions that
// spend outputs of the transactions in the new blocks, which are those in arrived.
func (w *waitingTxs) retryOwnTxs(now chain.Time, arrived map[chain.Hash]bool, out *Outcome) error {
	w.removeConfirmed(arrived)
	later := slices.Clone(w.own[min(len(w.own), maxOwnTries):])
	w.own = w.own[:len(w.own)-len(later)]
	err := w.admitOwnTxs(now, func(chain.CheckedTx) bool { return true }, arrived, out)
	w.own = append(later, w.own...)
	if err != nil {
		return err
	}
	return w.admitOrphanTxs(now, arrived, out)
}

// admitOwnTxs tries to add payments from w.own to the mempool. The function try reports whether to try a payment. If
// the mempool accepts a payment, admitOwnTxs relays it and adds its id to the given set.
func (w *waitingTxs) admitOwnTxs(now chain.Time, try func(chain.CheckedTx) bool, arrived map[chain.Hash]bool, out *Outcome) error {
	waiting := w.own
	w.own = nil
	for i, tx := range waiting {
		if !try(tx) || w.hasMempoolConflict(tx) {
			w.own = append(w.own, tx)
			continue
		}
		err := w.admitter.addToMempool(now, Self, tx, out)
		switch {
		case err == nil:
			out.Relay = append(out.Relay, tx)
			arrived[tx.ID()] = true
		case isInternal(err):
			w.own = append(w.own, waiting[i:]...)
			return err
		case !errors.Is(err, ErrKnown) && chain.KindOf(err) != mempool.Known:
			w.own = append(w.own, tx)
		}
	}
	return nil
}

// retryOwnTxsAfterReplace tries the payments in w.own that spend the same coins as transactions that have just been
// replaced.
func (w *waitingTxs) retryOwnTxsAfterReplace(now chain.Time, replaced []chain.CheckedTx, out *Outcome) error {
	if len(replaced) == 0 {
		return nil
	}
	freed, arrived := map[chain.OutPoint]bool{}, map[chain.Hash]bool{}
	for _, tx := range replaced {
		for _, in := range tx.Tx().Inputs {
			_, spent := w.pool.Spender(in.Prev)
			freed[in.Prev] = !spent
		}
	}
	err := w.admitOwnTxs(now, func(tx chain.CheckedTx) bool {
		return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool { return freed[in.Prev] })
	}, arrived, out)
	if err != nil {
		return err
	}
	return w.admitOrphanTxs(now, arrived, out)
}

// orphanTx is a transaction that spends an unknown coin, and the peer that sent it.
type orphanTx struct {
	from Peer
	tx   chain.CheckedTx
}

// spendsAny reports whether tx spends an output of any of the given transactions.
func spendsAny(tx chain.CheckedTx, ids map[chain.Hash]bool) bool {
	return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool { return ids[in.Prev.Tx] })
}

// keepOrphanTx stores an orphan transaction. If there are too many, it removes the oldest.
func (w *waitingTxs) keepOrphanTx(from Peer, tx chain.CheckedTx) {
	if tx.Size() > w.pool.Config().MaxTxSize || slices.ContainsFunc(w.orphans, func(l orphanTx) bool { return l.tx.ID() == tx.ID() }) {
		return
	}
	if len(w.orphans) >= maxOrphanTxs {
		w.orphans = slices.Delete(w.orphans, 0, 1)
	}
	w.orphans = append(w.orphans, orphanTx{from, tx})
}

// admitOrphanTxs tries to add orphan transactions to the mempool, and relays the accepted ones. It tries only those
// that spend an output of one of the given transactions, so that one payment cannot cause many look-ups.
func (w *waitingTxs) admitOrphanTxs(now chain.Time, arrived map[chain.Hash]bool, out *Outcome) error {
	for len(arrived) > 0 && !w.isEmpty() {
		next := map[chain.Hash]bool{}
		waiting := w.orphans
		w.orphans = nil
		for _, l := range waiting {
			if w.pool.Has(l.tx.ID()) {
				continue // this orphan was received again and is already in the mempool
			}
			if !spendsAny(l.tx, arrived) {
				w.orphans = append(w.orphans, l)
				continue
			}
			err := w.admitter.addToMempool(now, l.from, l.tx, out)
			switch {
			case err == nil:
				out.Relay = append(out.Relay, l.tx)
				next[l.tx.ID()] = true
			case isInternal(err):
				return err
			case chain.KindOf(err) == chain.MissingCoin:
				w.orphans = append(w.orphans, l)
			}
		}
		if err := w.admitOwnTxs(now, func(tx chain.CheckedTx) bool { return spendsAny(tx, arrived) }, next, out); err != nil {
			return err
		}
		arrived = next
	}
	return nil
}
