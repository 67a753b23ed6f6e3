package node

import (
	"fmt"
	"slices"

	"cairn/chain"
)

// A rescue turns the payments that a long reorg has disconnected into own payments. After so many blocks, the node no
// longer knows which of them its user submitted, and no other node may have a copy.
type rescue struct {
	n       *Node
	shallow map[chain.Hash]bool // payments of the new branch that a short reorg could disconnect
	kept    map[chain.Hash]bool // own payments that were outside the mempool before the rescue
	payable map[chain.Hash]bool // payments outside the mempool whose coins exist, or are outputs of other such payments

	// Remaining bytes. Held payments have their own share, because they are lost at once if they are not rescued.
	heldRoom, otherRoom int
	noRoom              int // number of payments that are lost
}

// TakeRescued returns the payments that long reorgs have disconnected since the last call, parents first. The node
// treats them as its users' payments, so the driver must save them, and call Forget for each in due course. Call it in
// Isolator.EndReorg, and after New.
func (n *Node) TakeRescued() []chain.CheckedTx {
	txs := n.long.rescued
	n.long.rescued = nil
	return txs
}

// rescuePayments rescues the payments of a route's old branch, oldest first. The mempool must be up to date.
func (n *Node) rescuePayments(r route, reorg *Reorg) error {
	shallow, err := n.shallowPayments(r)
	if err != nil {
		return err
	}
	s := rescue{
		n: n, shallow: shallow, kept: map[chain.Hash]bool{}, payable: map[chain.Hash]bool{},
		heldRoom: min(n.limits.rescuedBytes, maxKeptBytes-n.waiting.ownBytes()), otherRoom: n.limits.rescuedBytes,
	}
	for _, tx := range n.waiting.own {
		s.kept[tx.ID()] = true
	}
	err = n.climbBodies(r.fork, r.down, func(b chain.CheckedBlock) error {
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

// shallowPayments returns the payments at the end of a route's new branch. Only another long reorg can disconnect
// deeper ones, and it would rescue them.
func (n *Node) shallowPayments(r route) (map[chain.Hash]bool, error) {
	ids, bytes, e := map[chain.Hash]bool{}, 0, r.up.end
	for range min(n.limits.settled, int(e.State.Height-r.fork.State.Height)) {
		b, err := n.tree.body(e)
		if err != nil {
			return nil, fmt.Errorf("read block %v: %w", e.id(), err)
		}
		if bytes += b.Size(); bytes > n.limits.shortBytes {
			break
		}
		for _, tx := range b.Txs() {
			ids[tx.ID()] = true
		}
		if e, err = n.tree.requireEntry(e.parentID()); err != nil {
			return nil, err
		}
		if err := n.yield(); err != nil {
			return nil, err
		}
	}
	return ids, nil
}

// consider rescues a disconnected payment, unless the new branch has buried it or spent its coins.
func (r *rescue) consider(now chain.Time, tx chain.CheckedTx) error {
	pool := r.n.pool
	switch {
	case tx.Size() > pool.Config().MaxTxSize:
	case r.shallow[tx.ID()]:
		r.adopt(tx, &r.otherRoom)
	case pool.Has(tx.ID()):
		if r.adopt(tx, &r.otherRoom) {
			r.n.waiting.markOwn(now, tx)
		}
	case !r.n.isConfirmed(tx.ID()):
		return r.holdIfPayable(tx)
	}
	return nil
}

// holdIfPayable rescues a payment that is not in the mempool although its coins exist, usually because it has too many
// unconfirmed ancestors.
func (r *rescue) holdIfPayable(tx chain.CheckedTx) error {
	if exist, err := r.n.coinsExist(tx, r.payable); err != nil || !exist {
		return err
	}
	if len(r.payable) < maxPayable {
		r.payable[tx.ID()] = true
	}
	if r.adopt(tx, &r.heldRoom) {
		r.n.Keep(tx)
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
	r.n.Adopt(tx.ID())
	r.n.long.rescued = append(r.n.long.rescued, tx)
	return true
}

// coinsExist reports whether each coin that tx spends is unspent on the best chain, or is an output of a transaction in
// the mempool or in the given set.
func (n *Node) coinsExist(tx chain.CheckedTx, parents map[chain.Hash]bool) (bool, error) {
	var want []chain.OutPoint
	for _, in := range tx.Tx().Inputs {
		if !parents[in.Prev.Tx] {
			want = append(want, in.Prev)
		}
	}
	found, err := n.findCoins(want, n.pool.Coin)
	return !slices.Contains(found, nil), err
}
