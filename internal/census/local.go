package census

import (
	"cairn/chain"
	"cairn/node"
)

// LocalNode describes another node of the same user and network on this computer, as its data directory shows it. If it
// neither runs nor has stopped cleanly, it was killed, and its chain may have grown beyond the noted one.
type LocalNode struct {
	Name   string
	Linked bool // whether starting one of the two nodes connects them automatically
	Apart  bool // whether they are never connected automatically, because one belongs to a class

	Running   bool
	Stopped   bool       // whether it has stopped cleanly, so that its chain is known
	StoppedAt chain.Time // 0 if it has no chain

	// Its best chain, and when that was noted. That of a running node may be a moment old.
	Tip     chain.Hash
	Height  uint64
	Work    chain.Work
	NotedAt chain.Time

	Folder string      // identifies its folder together with that of this node, so it changes if either is copied
	Copies []LocalNode // the other folders with the same id

	// Blocks returns blocks of its chain, above all those around the point where it leaves the chain whose blocks, up to
	// a height, are those of at. It reads the disk, so only the driver calls it.
	Blocks func(height uint64, at func(height uint64) (chain.Hash, error)) NotedBlocks

	// SharedHeight is used if Blocks is nil. It returns only the height up to which the two chains are known to be equal.
	SharedHeight func(height uint64, at func(height uint64) (chain.Hash, error)) uint64
}

// SetLocal sets the user's other nodes, by id; a copy of this node is among them. It keeps the map, and never changes
// it. A node whose folder has gone is forgotten. It is not dismissed, because the user may only have moved it.
func (c *Census) SetLocal(nodes map[node.Peer]LocalNode) {
	c.local = nodes
	for p, r := range c.records {
		was := r.localState()
		switch {
		case c.isLocal(p):
			r.Local = true
			c.recordMeeting(p, r)
		case c.isConnected(p):
			r.Local = false
		case r.Local:
			r.forget()
		}
		if r.localState() != was {
			c.changed = true
		}
	}
}

// localState contains the fields of a record that SetLocal changes.
type localState struct {
	state      State
	off, local bool
	folder     string
}

func (r *Record) localState() localState { return localState{r.State, r.Off, r.Local, r.Folder} }

// isDeleted reports whether the folder of a local node has gone, and the node has not been heard since.
func (c *Census) isDeleted(p node.Peer) bool { return c.lookUp(p).Local && !c.isLocal(p) }

func (r *Record) forget() {
	if r.State == Active {
		r.State = Forgotten
	}
	r.Off = false
}

func (c *Census) isLocal(p node.Peer) bool {
	_, found := c.local[p]
	return found
}

// factsOn returns what the disk shows of a node. The result is empty if this node must rely on its record alone.
func (c *Census) factsOn(p node.Peer) LocalNode {
	switch n := c.folderOf(p); {
	case n.Stopped && c.isConnected(p): // the folder on this computer is a copy
		return LocalNode{}
	case n.Apart && !c.isConnected(p) && !c.isNamed(p): // its chain cannot reach this node, so it is as harmless as none
		return LocalNode{Stopped: true}
	case n.Linked, c.isNamed(p), c.lookUp(p).Heard != 0:
		return n
	}
	return LocalNode{} // the nodes of other scripts and projects must not hold up this one
}

// describeStopped replaces what was last heard of a node by the chain with which it has stopped. Its hash rate stays
// unknown, so that the verdict has no price for a chain that lacks the payment.
func (m *Member) describeStopped(n LocalNode) {
	m.Distant = false
	m.Tip = n.Tip
	m.Height = n.Height
	m.Work = n.Work
	m.Heard = n.StoppedAt
}
