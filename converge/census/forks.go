package census

import (
	"maps"
	"math"
	"slices"

	"cairn/chain"
	"cairn/converge/neighbour"
	"cairn/node"
)

// Fork says where the chain of a stopped or killed local node leaves this node's chain, and whether it can win. The
// zero value means that nothing is known: the chain may share no block, and can win.
type Fork struct {
	Shared       chain.Hash // the last block of this node's best chain that it is known to have
	SharedHeight uint64
	Exact        bool // whether it is known to lack the block after Shared

	LacksFinal bool // whether it forks below this node's final block
	Rejected   bool // whether it could win only with a block that this node has rejected or invalidated
}

// forkKey identifies what a Fork depends on. Two nodes with one tip may know of different final blocks.
type forkKey struct{ tip, final chain.Hash }

func (c *Census) forkOf(f neighbour.Folder) Fork { return c.forks[forkKey{f.Tip, f.Final}] }

// Tree is the part of a node.Node that knows which branches the node will never follow.
type Tree interface {
	Final() chain.State
	Allowed(chain.Hash) bool
	Leaves() []node.Entry
	Invalid(chain.Hash) bool
}

// Contenders returns the folders whose blocks the driver must pass to CompareChains.
func (c *Census) Contenders() (list []neighbour.Folder) {
	for p := range c.local {
		list = append(list, c.contenders(p)...)
	}
	return list
}

// CompareChains computes the Fork of each contender. noted contains their blocks, by their tips. trustsFinal is false
// if this node has proof that final blocks can conflict.
func (c *Census) CompareChains(t Tree, trustsFinal bool, noted map[chain.Hash]neighbour.Blocks) {
	c.forks = map[forkKey]Fork{}
	for _, f := range c.Contenders() {
		blocks := neighbour.Blocks{f.Height: [8]byte(f.Tip[:])}
		maps.Copy(blocks, noted[f.Tip])
		fork := c.findFork(blocks)
		fork.LacksFinal = trustsFinal && (!t.Allowed(f.Tip) || c.contradicts(blocks, t.Final()))
		deciding := f.Height
		if c.lacksFinalOf(f) { // its final block wins even if later blocks are invalid
			deciding = f.FinalHeight
		}
		fork.Rejected = c.firstInvalid(t, blocks) <= deciding
		c.forks[forkKey{f.Tip, f.Final}] = fork
	}
}

// sharedWith returns the noted blocks that are on the branch that ends at a tip, and the heights of those that are not.
func (c *Census) sharedWith(blocks neighbour.Blocks, tip chain.State) (shared map[uint64]chain.Hash, others []uint64) {
	shared = map[uint64]chain.Hash{}
	for height, noted := range blocks {
		switch id, known := c.chain.Ancestor(tip.ID, height); {
		case !known:
		case [8]byte(id[:]) == noted:
			shared[height] = id
		default:
			others = append(others, height)
		}
	}
	return shared, others
}

func (c *Census) findFork(blocks neighbour.Blocks) (f Fork) {
	best := c.chain.Best()
	shared, others := c.sharedWith(blocks, best)
	for height := range shared {
		f.SharedHeight = max(f.SharedHeight, height)
	}
	f.Shared, _ = c.chain.Ancestor(best.ID, f.SharedHeight) // the genesis block is on every chain
	f.Exact = f.SharedHeight == best.Height || slices.Contains(others, f.SharedHeight+1)
	return f
}

// contradicts reports whether the noted blocks prove that their chain lacks the given block.
func (c *Census) contradicts(blocks neighbour.Blocks, block chain.State) bool {
	_, others := c.sharedWith(blocks, block)
	return len(others) > 0
}

// firstInvalid returns the height of the first noted block that is known to be invalid, or math.MaxUint64.
func (c *Census) firstInvalid(t Tree, blocks neighbour.Blocks) uint64 {
	first := uint64(math.MaxUint64)
	for _, leaf := range t.Leaves() {
		if leaf.Status != node.Condemned {
			continue
		}
		shared, _ := c.sharedWith(blocks, leaf.State)
		for height, id := range shared {
			if t.Invalid(id) {
				first = min(first, height)
			}
		}
	}
	return first
}
