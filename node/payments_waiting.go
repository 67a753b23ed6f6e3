package node

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// Some transactions wait outside the mempool, and are tried again when they have a chance.
//
// The node must keep its users' payments until they are confirmed, but some cannot stay in the mempool. A reorg may
// disconnect a longer chain of transactions than the mempool allows, or the mempool may be full. After a restart, the
// node may still lack the blocks or transactions whose outputs a payment spends. Another transaction may spend the same
// coin, until a reorg removes it. The field own holds all these payments, and the node tries to add them to the mempool
// whenever the tip moves. Such a retry never replaces a transaction in the mempool, which may be the user's
// cancellation. The driver saves the payments on disk, and calls Forget when they can no longer be confirmed.

// maxOwnTries is the maximum number of own payments that the node tries to add to the mempool when the tip
// moves. It tries the others when the tip moves again.
const maxOwnTries = 1000

func (p *payments) hasWaitingTxs() bool { return len(p.orphans)+len(p.own) > 0 }

func (p *payments) findOwn(id chain.Hash) (tx chain.CheckedTx, found bool) {
	i := slices.IndexFunc(p.own, func(tx chain.CheckedTx) bool { return tx.ID() == id })
	if i < 0 {
		return tx, false
	}
	return p.own[i], true
}

func (p *payments) ownBytes() (sum int) {
	for _, tx := range p.own {
		sum += tx.Size()
	}
	return sum
}

// keepOwn implements Node.Keep.
func (p *payments) keepOwn(tx chain.CheckedTx) {
	if tx.Size() > p.pool.Config().MaxTxSize { // the mempool will never admit it, so it would lock its coins forever
		return
	}
	if _, kept := p.findOwn(tx.ID()); kept || p.pool.Has(tx.ID()) {
		return
	}
	i := slices.IndexFunc(p.own, func(old chain.CheckedTx) bool { return shareCoin(tx, old) && feeRate(old) < feeRate(tx) })
	if i < 0 {
		i = len(p.own)
	}
	p.own = slices.Insert(p.own, i, tx)
}

func feeRate(tx chain.CheckedTx) mempool.FeeRate {
	return mempool.Package{Count: 1, Bytes: tx.Size(), Fee: tx.Fee()}.Rate()
}

func shareCoin(a, b chain.CheckedTx) bool {
	return slices.ContainsFunc(a.Tx().Inputs, func(in chain.Input) bool {
		return slices.ContainsFunc(b.Tx().Inputs, func(other chain.Input) bool { return other.Prev == in.Prev })
	})
}

func (p *payments) adopt(id chain.Hash) { set(&p.adopted, id, true) }

func (p *payments) forget(id chain.Hash) {
	p.removeOwnTx(id)
	delete(p.adopted, id)
}

func (p *payments) removeOwnTx(id chain.Hash) {
	p.own = slices.DeleteFunc(p.own, func(tx chain.CheckedTx) bool { return tx.ID() == id })
}

// keepRemovedOwnTxs adds to p.own the users' payments that have left the mempool unconfirmed.
func (p *payments) keepRemovedOwnTxs() {
	for _, f := range p.pool.TakeRemoved() {
		p.keepOwn(f.Tx)
	}
}

// keepUndoneAdoptedTxs keeps the adopted payments that a reorg has disconnected, or marks them as own if they have
// returned to the mempool. The disconnected blocks must be sorted, oldest first.
func (p *payments) keepUndoneAdoptedTxs(now chain.Time, undone []chain.CheckedBlock) {
	for _, b := range undone {
		for _, tx := range b.Txs() {
			switch {
			case !p.adopted[tx.ID()]:
			case p.pool.Has(tx.ID()):
				p.markOwn(now, tx)
			default:
				p.keepOwn(tx)
			}
		}
	}
}

// markOwn marks a transaction in the mempool as an own payment.
func (p *payments) markOwn(now chain.Time, tx chain.CheckedTx) {
	_, _ = p.pool.Add(now, tx, true) // the error only says that the mempool already contains tx
}

// hasMempoolConflict reports whether another transaction in the mempool spends a coin that tx spends.
func (p *payments) hasMempoolConflict(tx chain.CheckedTx) bool {
	return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool {
		by, spent := p.pool.Spender(in.Prev)
		return spent && by != tx.ID()
	})
}

// removeConfirmed removes the transactions that new blocks have confirmed.
func (p *payments) removeConfirmed(arrived map[chain.Hash]bool) {
	p.orphans = slices.DeleteFunc(p.orphans, func(l orphanTx) bool { return arrived[l.tx.ID()] })
	for _, tx := range p.own {
		if arrived[tx.ID()] {
			p.adopt(tx.ID())
		}
	}
	p.own = slices.DeleteFunc(p.own, func(tx chain.CheckedTx) bool { return arrived[tx.ID()] })
}

// retryOwnTxs tries the payments in p.own again after the tip has moved. It also tries the orphan transactions that
// spend outputs of the transactions in the new blocks, which are those in arrived.
func (p *payments) retryOwnTxs(now chain.Time, arrived map[chain.Hash]bool, out *Outcome) error {
	p.removeConfirmed(arrived)
	later := slices.Clone(p.own[min(len(p.own), maxOwnTries):])
	p.own = p.own[:len(p.own)-len(later)]
	err := p.admitOwnTxs(now, func(chain.CheckedTx) bool { return true }, arrived, out)
	p.own = append(later, p.own...)
	if err != nil {
		return err
	}
	return p.admitOrphanTxs(now, arrived, out)
}

// admitOwnTxs tries to add payments from p.own to the mempool. The function try reports whether to try a payment. If
// the mempool accepts a payment, admitOwnTxs relays it and adds its id to the given set.
func (p *payments) admitOwnTxs(now chain.Time, try func(chain.CheckedTx) bool, arrived map[chain.Hash]bool, out *Outcome) error {
	waiting := p.own
	p.own = nil
	for i, tx := range waiting {
		if !try(tx) || p.hasMempoolConflict(tx) {
			p.own = append(p.own, tx)
			continue
		}
		err := p.addToMempool(now, Self, tx, out)
		switch {
		case err == nil:
			out.Relay = append(out.Relay, tx)
			arrived[tx.ID()] = true
		case isInternal(err):
			p.own = append(p.own, waiting[i:]...)
			return err
		case !errors.Is(err, ErrKnown) && chain.KindOf(err) != mempool.Known:
			p.own = append(p.own, tx)
		}
	}
	return nil
}

// retryOwnTxsAfterReplace tries the payments in p.own that spend the same coins as transactions that have just been
// replaced.
func (p *payments) retryOwnTxsAfterReplace(now chain.Time, replaced []chain.CheckedTx, out *Outcome) error {
	if len(replaced) == 0 {
		return nil
	}
	freed, arrived := map[chain.OutPoint]bool{}, map[chain.Hash]bool{}
	for _, tx := range replaced {
		for _, in := range tx.Tx().Inputs {
			_, spent := p.pool.Spender(in.Prev)
			freed[in.Prev] = !spent
		}
	}
	err := p.admitOwnTxs(now, func(tx chain.CheckedTx) bool {
		return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool { return freed[in.Prev] })
	}, arrived, out)
	if err != nil {
		return err
	}
	return p.admitOrphanTxs(now, arrived, out)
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
func (p *payments) keepOrphanTx(from Peer, tx chain.CheckedTx) {
	if tx.Size() > p.pool.Config().MaxTxSize || slices.ContainsFunc(p.orphans, func(l orphanTx) bool { return l.tx.ID() == tx.ID() }) {
		return
	}
	if len(p.orphans) >= maxOrphanTxs {
		p.orphans = slices.Delete(p.orphans, 0, 1)
	}
	p.orphans = append(p.orphans, orphanTx{from, tx})
}

// admitOrphanTxs tries to add orphan transactions to the mempool, and relays the accepted ones. It tries only those
// that spend an output of one of the given transactions, so that one payment cannot cause many look-ups.
func (p *payments) admitOrphanTxs(now chain.Time, arrived map[chain.Hash]bool, out *Outcome) error {
	for len(arrived) > 0 && p.hasWaitingTxs() {
		next := map[chain.Hash]bool{}
		waiting := p.orphans
		p.orphans = nil
		for _, l := range waiting {
			if p.pool.Has(l.tx.ID()) {
				continue // this orphan was received again and is already in the mempool
			}
			if !spendsAny(l.tx, arrived) {
				p.orphans = append(p.orphans, l)
				continue
			}
			err := p.addToMempool(now, l.from, l.tx, out)
			switch {
			case err == nil:
				out.Relay = append(out.Relay, l.tx)
				next[l.tx.ID()] = true
			case isInternal(err):
				return err
			case chain.KindOf(err) == chain.MissingCoin:
				p.orphans = append(p.orphans, l)
			}
		}
		if err := p.admitOwnTxs(now, func(tx chain.CheckedTx) bool { return spendsAny(tx, arrived) }, next, out); err != nil {
			return err
		}
		arrived = next
	}
	return nil
}

// heldTxs implements Node.HeldTxs.
func (p *payments) heldTxs() (list []chain.CheckedTx, err error) {
	listed, spent := map[chain.Hash]bool{}, map[chain.OutPoint]bool{}
	for _, tx := range parentsFirst(p.own) {
		inputs := tx.Tx().Inputs
		if p.hasMempoolConflict(tx) || slices.ContainsFunc(inputs, func(in chain.Input) bool { return spent[in.Prev] }) {
			continue
		}
		exist, err := p.coinsExist(tx, listed)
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
