package converge

import (
	"math/bits"
	"sort"

	"cairn/chain"
)

// TxAgainst returns the depth of the deepest block that excludes a transaction from the branch that ends at tip, or 0
// if there is none. Such a block contains a conflicting transaction, or competes with the block whose reward the
// transaction needs.
func TxAgainst(t Tree, tip chain.Hash, w Where) (depth int64) {
	_, height, _, ok := t.Header(tip)
	if !ok {
		return 0
	}
	for _, c := range w.Conflicts {
		depth = max(depth, confirmations(t, tip, height, c.Block))
	}
	for _, blocks := range w.Rewards {
		least := BlockAgainst(t, tip, blocks[0])
		for _, b := range blocks[1:] {
			least = min(least, BlockAgainst(t, tip, b))
		}
		depth = max(depth, least)
	}
	return depth
}

// BlockAgainst returns the number of blocks that the branch that ends at tip has added since it parted from the branch
// of the given block. It returns 0 unless OfBlock returns Off.
func BlockAgainst(t Tree, tip, block chain.Hash) int64 {
	if OfBlock(t, tip, block).N != Off {
		return 0
	}
	_, height, _, _ := t.Header(tip)
	_, at, _, _ := t.Header(block)
	lower := min(height, at)
	// On a long side branch, the search for an ancestor is a walk, which is shortest between round heights. So the range
	// is a power of two, and each step continues from the lowest blocks that are known to differ.
	first := sort.Search(1<<bits.Len64(lower), func(h int) bool {
		if uint64(h) >= lower {
			return true
		}
		ours, known := t.Ancestor(tip, uint64(h))
		theirs, alsoKnown := t.Ancestor(block, uint64(h))
		switch {
		case !known, !alsoKnown:
			return true
		case ours == theirs:
			return false
		}
		tip, block = ours, theirs
		return true
	})
	return int64(height) - int64(first) + 1
}
