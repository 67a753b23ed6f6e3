package timeline

import (
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/rpc"
)

// Limits on the lineages in one result.
const (
	lineageMoves = 16 // number of the latest moves whose tips are examined
	lineageTips  = 64
)

// unlinkedTips returns the tips in a result from which a short walk through the records finds no block in common with
// this node's tip.
func (tl *Timeline) unlinkedTips(own chain.Hash, nodes []rpc.TimelineNode, moves []Move) (tips []chain.Hash) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	examined := map[chain.Hash]bool{{}: true}
	examine := func(tip chain.Hash) {
		if !examined[tip] && len(tips) < lineageTips && !tl.areLinked(own, tip) {
			tips = append(tips, tip)
		}
		examined[tip] = true
	}
	for _, n := range nodes {
		if n.Tip != nil {
			examine(*n.Tip)
		}
	}
	for _, m := range moves[max(0, len(moves)-lineageMoves):] {
		examine(m.from)
		examine(m.Tip)
	}
	return tips
}

// areLinked reports whether the records of two branches meet within firstLook steps. The caller must hold mu.
func (tl *Timeline) areLinked(one, other chain.Hash) bool {
	a, b := tl.blockRecord(one), tl.blockRecord(other)
	for steps := 0; a != nil && b != nil && steps < firstLook; steps++ {
		switch {
		case a == b:
			return true
		case a.Height >= b.Height:
			a = tl.blockRecord(a.Prev)
		default:
			b = tl.blockRecord(b.Prev)
		}
	}
	return false
}

// lineages relates each tip whose header is known to this node's tip.
func lineages(n eventloop.Chain, own chain.Hash, tips []chain.Hash) (list []rpc.Lineage) {
	ours, ok := n.Entry(own)
	if !ok {
		return nil
	}
	known := map[chain.Hash]uint64{}
	for _, tip := range tips {
		theirs, ok := n.Entry(tip)
		if !ok {
			continue
		}
		shared := converge.SharedHeight(n, ours.State, tip, known)
		for _, end := range []node.Entry{ours, theirs} {
			if end.State.Height > shared {
				list = append(list, lineageOf(n, end.State, shared))
			}
		}
	}
	return list
}

// lineageOf returns a tip, and its ancestors just above and at a lower height. The former proves where branches part.
func lineageOf(n eventloop.Chain, tip chain.State, shared uint64) (l rpc.Lineage) {
	for _, height := range slices.Compact([]uint64{tip.Height, shared + 1, shared}) {
		if id, ok := n.Ancestor(tip.ID, height); ok {
			l.Blocks = append(l.Blocks, rpc.BlockName{ID: id, Height: height})
		}
	}
	return l
}
