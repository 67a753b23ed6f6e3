package automine

import (
	"cairn/chain"
	"cairn/node"
	"cairn/node/mempool"
)

// burial follows each accepted payment until it has its confirmations, whichever miner confirms it. A payment that a
// reorganisation returns to the mempool is not accepted again, also after a restart, so a test can see it unconfirmed.
type burial struct {
	depth   uint64              // 0 if payments cause no blocks
	next    uint64              // number of the next change in the mempool's journal
	waiting map[chain.Hash]bool // accepted payments that are in the mempool
	goal    uint64              // height at which the confirmed ones are deep enough; 0 once it is reached

	// payments that caused no blocks before the restart, whose restoration is no acceptance; nil after the first update
	restored idSet
}

// isShallow reports whether a confirmed payment needs further blocks.
func (b *burial) isShallow() bool { return b.goal > 0 }

// update reads the changes to the mempool since its last call.
func (b *burial) update(n *node.Node, left withheld) {
	if b.depth == 0 {
		return
	}
	changes, next, gap := n.Mempool().Since(b.next, 0)
	b.next = next
	for _, c := range changes {
		b.apply(n, c)
	}
	if gap { // any payment may be new, and the tip may contain one
		clear(b.waiting)
		for id := range n.Mempool().AllIDs() {
			b.accept(id)
		}
		b.confirmedAt(n.Best().Height)
	}
	b.restored = nil
	for id := range left {
		delete(b.waiting, id)
	}
	if n.Best().Height >= b.goal {
		b.goal = 0
	}
}

func (b *burial) apply(n *node.Node, c mempool.Change) {
	switch {
	case c.Reason == mempool.Added:
		b.accept(c.ID)
	case c.Reason == mempool.Confirmed && b.waiting[c.ID]:
		delete(b.waiting, c.ID)
		if e, ok := n.Entry(c.Block); ok {
			b.confirmedAt(e.State.Height)
		}
	case c.Reason != mempool.Returned:
		delete(b.waiting, c.ID)
	}
}

func (b *burial) accept(id chain.Hash) {
	if !b.restored[id] {
		b.waiting[id] = true
	}
}

// idle returns the payments in the mempool that cause no blocks, as of the last update.
func (b *burial) idle(n *node.Node) idSet {
	ids := idSet{}
	for id := range n.Mempool().AllIDs() {
		if !b.waiting[id] {
			ids[id] = true
		}
	}
	return ids
}

func (b *burial) confirmedAt(height uint64) { b.goal = max(b.goal, height+b.depth-1) }
