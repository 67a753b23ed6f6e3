package node

import "cairn/chain"

// A rescue turns the payments that a long reorg has disconnected into own payments. After so many blocks, the node no
// longer knows which of them its user submitted, and no other node may have a copy.
type rescue struct {
	p       *payments
	shallow map[chain.Hash]bool // payments of the new branch that a short reorg could disconnect
	kept    map[chain.Hash]bool // own payments that were outside the mempool before the rescue
	payable map[chain.Hash]bool // payments outside the mempool whose coins exist, or are outputs of other such payments

	// Remaining bytes. Held payments have their own share, because they are lost at once if they are not rescued.
	heldRoom, otherRoom int
	noRoom              int // number of payments that are lost
}

// rescuePayments rescues the payments of a long reorg's old branch, oldest first. The mempool must be up to date.
func (p *payments) rescuePayments(reorg *Reorg, bodies routeBodies) error {
	shallow, err := bodies.shallowPayments()
	if err != nil {
		return err
	}
	s := rescue{
		p: p, shallow: shallow, kept: map[chain.Hash]bool{}, payable: map[chain.Hash]bool{},
		heldRoom: min(p.limits.rescuedBytes, maxKeptBytes-p.ownBytes()), otherRoom: p.limits.rescuedBytes,
	}
	for _, tx := range p.own {
		s.kept[tx.ID()] = true
	}
	err = bodies.eachUndone(func(b chain.CheckedBlock) error {
		for _, tx := range b.Txs() {
			if err := s.consider(reorg.Time, tx); err != nil {
				return err
			}
		}
		return nil
	})
	reorg.NoRoom = s.noRoom
	return err
}

// consider rescues a disconnected payment, unless the new branch has buried it or spent its coins.
func (r *rescue) consider(now chain.Time, tx chain.CheckedTx) error {
	pool := r.p.pool
	switch {
	case tx.Size() > pool.Config().MaxTxSize:
	case r.shallow[tx.ID()]:
		r.adopt(tx, &r.otherRoom)
	case pool.Has(tx.ID()):
		if r.adopt(tx, &r.otherRoom) {
			r.p.markOwn(now, tx)
		}
	case !r.p.isConfirmed(tx.ID()):
		return r.holdIfPayable(tx)
	}
	return nil
}

// holdIfPayable rescues a payment that is not in the mempool although its coins exist, usually because it has too many
// unconfirmed ancestors.
func (r *rescue) holdIfPayable(tx chain.CheckedTx) error {
	if exist, err := r.p.coinsExist(tx, r.payable); err != nil || !exist {
		return err
	}
	if len(r.payable) < maxPayable {
		r.payable[tx.ID()] = true
	}
	if r.adopt(tx, &r.heldRoom) {
		r.p.keepOwn(tx)
	} else if !r.kept[tx.ID()] {
		r.noRoom++
	}
	return nil
}

// adopt rescues a payment if it fits into the given room. Once one does not fit, no later one does, because it might be
// a descendant.
func (r *rescue) adopt(tx chain.CheckedTx, room *int) (fits bool) {
	if *room -= tx.Size(); *room < 0 {
		return false
	}
	r.p.adopt(tx.ID())
	r.p.rescued = append(r.p.rescued, tx)
	return true
}

func (p *payments) takeRescued() []chain.CheckedTx {
	txs := p.rescued
	p.rescued = nil
	return txs
}
