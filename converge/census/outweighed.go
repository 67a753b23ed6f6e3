package census

import (
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/node"
)

// Branches is the part of a node.Node that describes the branches that other nodes have sent.
type Branches interface {
	converge.Tree
	Syncing() (height uint64, yes bool)
	Rivals() []chain.Hash
	Postponed(tip chain.State) []chain.Hash
	Leaves() []node.Entry
	Allowed(chain.Hash) bool
}

// Outweighed returns verdict.Basis.Outweighed: whether the node has postponed, or is downloading, a branch that beats a
// tip, and that lacks the block at the given depth below that tip. The depth is 0 if there is no such block.
func Outweighed(n Branches, tip chain.State, depth int64) bool {
	heavier := slices.Concat(n.Postponed(tip), downloadingBranches(n, tip))
	return depth >= 1 && slices.ContainsFunc(heavier, func(id chain.Hash) bool {
		deciding, _ := n.Ancestor(tip.ID, tip.Height+1-uint64(depth))
		return !converge.OfBlock(n, id, deciding).Reaches(1)
	})
}

// downloadingBranches returns the last known block of each branch that beats a tip, and that the node is downloading.
func downloadingBranches(n Branches, tip chain.State) []chain.Hash {
	if _, behind := n.Syncing(); !behind {
		return nil
	}
	ids := n.Rivals()
	for _, e := range n.Leaves() {
		if e.Status != node.Condemned && e.State.Beats(tip) && n.Allowed(e.State.ID) {
			ids = append(ids, e.State.ID)
		}
	}
	return ids
}
