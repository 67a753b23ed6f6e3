package census

import (
	"cairn/chain"
	"cairn/internal/neighbour"
	"cairn/node"
)

// LocalNode is the exported form of a neighbour.Folder, in which programs describe nodes to package daemon. If the node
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

	Folder string      // identifies the pair of its folder and this node's; changes if either is copied
	Copies []LocalNode // the other folders with the same id

	// Blocks returns the first bytes of the ids of a sample of its blocks, by height. The arguments describe the
	// caller's own chain: its height, and the id at each height. The sample should be densest where the two chains
	// fork.
	Blocks func(height uint64, at func(height uint64) (chain.Hash, error)) neighbour.Blocks

	// SharedHeight is used if Blocks is nil. It returns only the height up to which the two chains are known to be equal.
	SharedHeight func(height uint64, at func(height uint64) (chain.Hash, error)) uint64
}

// ListOf converts LocalNodes to a list of folders. name converts a peer id to its text form.
func ListOf(nodes map[node.Peer]LocalNode, name func(node.Peer) string) *neighbour.List {
	var folders []neighbour.Folder
	for id, first := range nodes {
		for _, n := range append([]LocalNode{first}, first.Copies...) {
			folders = append(folders, neighbour.Folder{
				Name: n.Name, PeerID: name(id), Pair: n.Folder, State: n.state(), Relation: n.relation(len(first.Copies) > 0),
				Chain:   neighbour.Chain{Tip: n.Tip, Height: n.Height, Work: n.Work, Blocks: n.blocks},
				NotedAt: n.NotedAt, StoppedAt: n.StoppedAt,
			})
		}
	}
	return neighbour.NewList(folders...)
}

func (n LocalNode) state() neighbour.State {
	switch {
	case n.Stopped:
		return neighbour.Stopped
	case n.Running:
		return neighbour.Running
	}
	return neighbour.Killed
}

func (n LocalNode) relation(hasCopies bool) neighbour.Relation {
	switch {
	case n.Apart:
		return neighbour.Apart
	case n.Linked:
		return neighbour.Linked
	case hasCopies:
		return neighbour.Copy
	}
	return neighbour.Unrelated
}

func (n LocalNode) blocks(height uint64, at func(uint64) (chain.Hash, error)) neighbour.Blocks {
	if n.Blocks != nil {
		return n.Blocks(height, at)
	}
	if n.SharedHeight == nil {
		return nil
	}
	height = n.SharedHeight(height, at)
	id, err := at(height)
	if err != nil {
		return nil
	}
	return neighbour.Blocks{height: [8]byte(id[:])}
}
