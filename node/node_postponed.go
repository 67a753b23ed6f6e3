package node

import (
	"slices"

	"cairn/chain"
)

// Postponed returns a block of each branch that can replace a tip once the time of its blocks from the future has come.
// The block is the last one in the tree. Only proven work counts, so a wrong clock or a liar gains no more than the
// same work would with honest times.
func (n *Node) Postponed(tip chain.State) (ids []chain.Hash) {
	for _, b := range n.fromFuture.list {
		parent := n.blockchain.tree.lookUp(b.header().Prev)
		if parent == nil || !parent.valid() || !n.blockchain.containsFinalBlock(parent) {
			continue
		}
		if n.canReplace(tip, parent.State, b) {
			ids = append(ids, parent.id())
		}
	}
	return ids
}

// CanWeigh reports whether the node can measure the work up to a block: its header is in the tree, or on a branch that
// Postponed examines.
func (n *Node) CanWeigh(id chain.Hash) bool {
	if _, inTree := n.Entry(id); inTree {
		return true
	}
	for orphan, found := n.orphans.find(id); found; orphan, found = n.orphans.find(id) {
		id = orphan.header().Prev
	}
	_, found := n.fromFuture.find(id)
	return found
}

// canReplace reports whether a queued block, or an orphan that descends from it, can win against a tip.
func (n *Node) canReplace(tip, parent chain.State, b incomingBlock) bool {
	s, err := chain.ConnectHeaderWithID(n.p, parent, b.header(), b.id())
	switch {
	case err != nil:
		return false
	case s.Beats(tip), n.blockchain.randomTies && !tip.Beats(s):
		return true
	}
	return slices.ContainsFunc(n.orphans.list, func(child incomingBlock) bool {
		return child.header().Prev == s.ID && n.canReplace(tip, s, child)
	})
}
