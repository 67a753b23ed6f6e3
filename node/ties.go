package node

import (
	"encoding/binary"

	"cairn/chain"
)

// prefersToTip reports whether the node would leave its tip for the branch that ends at e. That branch must beat the
// tip, or win a random tie with it.
func (n *Node) prefersToTip(e *entry) bool {
	if e.State.Beats(n.tip.State) {
		return true
	}
	if !n.randomTies {
		return false // in a tie, the node stays on its branch
	}
	drawsLower := n.tieBreakNumber(e).Compare(n.tieBreakNumber(n.tip)) < 0
	return drawsLower && !n.hasBetterBranch(e) // it is no tie if the tip or a third branch beats e
}

// tieBreakNumber returns the number that this node draws for a block. Of several branches that tie, the one with the
// lowest number wins, so each has the same chance, in whatever order they arrive (Eyal and Sirer, 2014).
func (n *Node) tieBreakNumber(e *entry) chain.Hash {
	id := e.id()
	return chain.SumHash(binary.LittleEndian.AppendUint64(id[:], n.cfg.TieSeed))
}

// SetRandomTies overrides chain.Params.RandomTies for this node. It applies to blocks that arrive later.
func (n *Node) SetRandomTies(random bool) { n.randomTies = random }
