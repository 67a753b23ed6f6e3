package census

import (
	"math"
	"math/big"

	"cairn/chain"
	"cairn/node"
)

// Blocks is the part of a node.Node that finds the blocks of a branch.
type Blocks interface {
	Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool)
	Entry(chain.Hash) (node.Entry, bool)
}

// WorkHeight returns verdict.Node.WorkHeight: the height at which the chain that ends at tip has the work of the node's
// last tip. It returns nil if that is the node's own height, as it always is at constant difficulty.
//
// The height is rounded to the nearest block, because half a block decides nothing; see chain.State.Beats.
func (r *Record) WorkHeight(n Blocks, tip chain.State) *uint64 {
	if r.Work == (chain.Work{}) { // it has claimed no tip, or an early version has saved the record
		return nil
	}
	height := branch{n, tip}.heightWith(r.Work)
	if height == r.Height {
		return nil
	}
	return &height
}

// branch is the chain that ends at a tip.
type branch struct {
	blocks Blocks
	tip    chain.State
}

// heightWith returns the height at which the branch's work is nearest to the given one. Above the tip, it assumes
// blocks of the tip's difficulty.
func (b branch) heightWith(work chain.Work) uint64 {
	if work.Cmp(b.tip.Work) >= 0 {
		return b.tip.Height + blocksFor(work.Minus(b.tip.Work), b.tip.Bits)
	}
	above := b.firstWith(work)
	return above.Height - min(blocksFor(above.Work.Minus(work), above.Bits), above.Height)
}

// firstWith returns the lowest block that has at least the given work, which must be above zero. The search
// begins at the tip: most nodes are near it, and older blocks are read from disk.
func (b branch) firstWith(work chain.Work) chain.State {
	first := b.tip
	for step := uint64(1); step > 0; {
		if lower := b.below(first, step); lower.Work.Cmp(work) >= 0 {
			first = lower
			step *= 2
		} else {
			step /= 2
		}
	}
	return first
}

// below returns the ancestor that is some blocks below a block. It has no work if there is none, or it cannot be read.
func (b branch) below(block chain.State, blocks uint64) chain.State {
	if blocks > block.Height {
		return chain.State{}
	}
	id, _ := b.blocks.Ancestor(block.ID, block.Height-blocks)
	e, _ := b.blocks.Entry(id)
	return e.State
}

// blocksFor returns the number of blocks of a difficulty whose work is nearest to the given one. The number is limited,
// because a peer can claim any work.
func blocksFor(work chain.Work, bits chain.Bits) uint64 {
	each := bits.Work().Big()
	blocks := new(big.Int).Rsh(each, 1)
	blocks.Add(blocks, work.Big()).Quo(blocks, each)
	if blocks.BitLen() > 32 {
		return math.MaxUint32
	}
	return blocks.Uint64()
}
