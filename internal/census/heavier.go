package census

import (
	"maps"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// NotedBlocks contains some blocks of a local node's chain: the first bytes of their ids, by height.
type NotedBlocks = map[uint64][8]byte

// Fork says how the chain of a local node that does not run relates to this node's blocks. The zero value means that
// nothing is known: the chain may lack every block, and can win.
type Fork struct {
	Shared       chain.Hash // the last block of this node's best chain that it is known to have
	SharedHeight uint64
	Exact        bool // whether it is known to have no later one

	LacksFinal bool // whether it forks below this node's final block
	Rejected   bool // whether it contains a block that this node has rejected or invalidated
}

// Tree is the part of a node.Node that knows which branches the node will never follow.
type Tree interface {
	Final() chain.State
	Allowed(chain.Hash) bool
	Leaves() []node.Entry
	Invalid(chain.Hash) bool
}

// HeavierChains returns the local nodes whose blocks the driver must pass to CompareChains.
func (c *Census) HeavierChains() (list []LocalNode) {
	for p := range c.local {
		if c.hasHeavierChain(p) {
			list = append(list, c.factsOn(p))
		}
	}
	return list
}

// CompareChains compares the noted chains, by their tips, with this node's blocks. trustsFinal is false if the node has
// proof that final blocks can conflict.
func (c *Census) CompareChains(t Tree, trustsFinal bool, noted map[chain.Hash]NotedBlocks) {
	c.forks = map[chain.Hash]Fork{}
	for p := range c.local {
		if !c.hasHeavierChain(p) {
			continue
		}
		n := c.lastChainOf(p)
		blocks := NotedBlocks{n.Height: [8]byte(n.Tip[:])} // of a later claim, only the tip is known
		maps.Copy(blocks, noted[n.Tip])
		f := c.findFork(blocks)
		f.LacksFinal = trustsFinal && (!t.Allowed(n.Tip) || c.contradicts(blocks, t.Final()))
		f.Rejected = c.hasInvalidBlock(t, blocks)
		c.forks[n.Tip] = f
	}
}

// sharedWith returns the noted blocks that are on the branch that ends at a tip, and the heights of those that are not.
func (c *Census) sharedWith(blocks NotedBlocks, tip chain.State) (shared map[uint64]chain.Hash, others []uint64) {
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

func (c *Census) findFork(blocks NotedBlocks) (f Fork) {
	best := c.chain.Best()
	shared, others := c.sharedWith(blocks, best)
	for height := range shared {
		f.SharedHeight = max(f.SharedHeight, height)
	}
	f.Shared, _ = c.chain.Ancestor(best.ID, f.SharedHeight) // the genesis block is on every chain
	f.Exact = f.SharedHeight == best.Height || slices.Contains(others, f.SharedHeight+1)
	return f
}

// contradicts reports whether one of the noted blocks excludes a given block.
func (c *Census) contradicts(blocks NotedBlocks, block chain.State) bool {
	_, others := c.sharedWith(blocks, block)
	return len(others) > 0
}

func (c *Census) hasInvalidBlock(t Tree, blocks NotedBlocks) bool {
	return slices.ContainsFunc(t.Leaves(), func(leaf node.Entry) bool {
		if leaf.Status != node.Condemned {
			return false
		}
		shared, _ := c.sharedWith(blocks, leaf.State)
		return slices.ContainsFunc(slices.Collect(maps.Values(shared)), t.Invalid)
	})
}

// hasHeavierChain reports whether a local node does not run, and has noted more work than this node has. The note of a
// killed node is a lower bound.
func (c *Census) hasHeavierChain(p node.Peer) bool {
	if c.isConnected(p) || c.lookUp(p).State == Dismissed {
		return false
	}
	n := c.factsOn(p)
	return !n.Running && n.Work.Cmp(c.chain.Best().Work) > 0
}

// lastChainOf returns a local node that does not run, with the last chain that it is known to have had.
func (c *Census) lastChainOf(p node.Peer) LocalNode {
	r, n := c.lookUp(p), c.factsOn(p)
	if n.Stopped {
		return n
	}
	if c.supersedes(r, n) {
		n.Tip, n.Height, n.Work = r.Tip, r.Height, r.Work
	}
	n.StoppedAt = max(n.NotedAt, r.Heard)
	return n
}

// supersedes reports whether the last claim of a killed node says more about its chain than its note.
func (c *Census) supersedes(r *Record, n LocalNode) bool {
	switch {
	case r.Heard < n.NotedAt: // the node may have left the chain of an older claim
		return false
	case r.Work.Cmp(n.Work) <= 0:
		return false
	}
	_, known := c.chain.Ancestor(r.Tip, r.Height) // a tip without its headers shows no block
	return known
}

// canWin reports whether a local node that does not run has a heavier chain that this node, or another one that counts,
// could still adopt.
func (c *Census) canWin(p node.Peer) bool {
	if !c.hasHeavierChain(p) {
		return false
	}
	n := c.lastChainOf(p)
	switch f := c.forks[n.Tip]; {
	case f.LacksFinal:
		return false
	case f.Rejected:
		others := slices.AppendSeq(c.peers(), maps.Keys(c.local))
		return slices.ContainsFunc(others, func(other node.Peer) bool { return other != p && c.mayAdopt(other, n.Work) })
	}
	return true
}

// mayAdopt reports whether a node counts, and may switch to a chain with the given work that this node rejects. Its
// rules and its invalidated blocks are unknown.
func (c *Census) mayAdopt(p node.Peer, work chain.Work) bool {
	n := c.lastChainOf(p)
	switch {
	case c.reasonOfRecord(p) != "":
		return true
	case c.forks[n.Tip].Rejected: // two such nodes must not keep each other counted
		return false
	}
	return c.canWin(p) && n.Work.Cmp(work) < 0
}
