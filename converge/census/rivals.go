package census

import (
	"cmp"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/converge/neighbour"
	"cairn/node"
)

// rivalOf returns a folder from which the node p would connect to this node, and could make this node give up blocks.
// If there are several, it returns the one with the earliest fork from this node's chain.
func (c *Census) rivalOf(p node.Peer) (f neighbour.Folder, found bool) {
	rivals := slices.DeleteFunc(c.contenders(p), func(f neighbour.Folder) bool { return !c.canWin(p, f) })
	if len(rivals) == 0 {
		return f, false
	}
	byFork := func(a, b neighbour.Folder) int {
		return cmp.Compare(c.forkOf(a).SharedHeight, c.forkOf(b).SharedHeight)
	}
	return slices.MinFunc(rivals, byFork), true
}

// contenders returns the folders of the node p that do not run, would connect, and outrank this node's chain. The
// folder of a killed node is returned with the last chain that this node knows of.
func (c *Census) contenders(p node.Peer) (folders []neighbour.Folder) {
	r := c.lookUp(p)
	if c.isConnected(p) || r.State == Dismissed {
		return nil
	}
	for _, f := range c.local[p] {
		if !isRunning(f) && c.outranks(f) && c.wouldConnect(p, f) {
			folders = append(folders, c.withLastClaim(r, f))
		}
	}
	return folders
}

// outranks reports whether a folder's chain beats this node's chain: by its work, or by a final block that this node
// lacks. canWin then checks whether any node would accept that chain.
func (c *Census) outranks(f neighbour.Folder) bool {
	return c.lacksFinalOf(f) || f.Beats(c.chain.Best())
}

func (c *Census) lacksFinalOf(f neighbour.Folder) bool {
	return f.FinalHeight > 0 && !c.isOnOurChain(f.Final, f.FinalHeight)
}

// withLastClaim returns the folder of a killed node with the chain of its last tip claim, if that supersedes its note.
func (c *Census) withLastClaim(r *Record, f neighbour.Folder) neighbour.Folder {
	if f.State == neighbour.Stopped {
		return f
	}
	if c.supersedes(r, f) {
		f.Tip, f.Height, f.Work = r.Tip, r.Height, r.Work
		f.Blocks = nil // the noted blocks may be on another branch than the claimed tip
	}
	f.StoppedAt = max(f.NotedAt, r.Heard)
	return f
}

// supersedes reports whether the last claim of a killed node says more about its chain than its note.
func (c *Census) supersedes(r *Record, f neighbour.Folder) bool {
	switch {
	case r.Heard < f.NotedAt: // the node may have left the chain of an older claim
		return false
	case r.Work.Cmp(f.Work) <= 0:
		return false
	}
	_, known := c.chain.Ancestor(r.Tip, r.Height) // without the tip's headers, we cannot tell where it forks
	return known
}

// canWin reports whether this node, or another one that counts, could still adopt the chain of a contender.
func (c *Census) canWin(p node.Peer, f neighbour.Folder) bool {
	switch fork := c.forkOf(f); {
	case fork.LacksFinal:
		return false
	case fork.Rejected:
		others := slices.AppendSeq(c.peers(), maps.Keys(c.local))
		return slices.ContainsFunc(others, func(other node.Peer) bool { return other != p && c.mayAdopt(other, f.Work) })
	}
	return true
}

// mayAdopt reports whether the node p counts, and might switch to a chain with the given work that this node has
// rejected. That is possible because p may have other rules, and may not have invalidated the same blocks.
func (c *Census) mayAdopt(p node.Peer, work chain.Work) bool {
	if c.reasonOfRecord(p) != "" {
		return true
	}
	return slices.ContainsFunc(c.contenders(p), func(f neighbour.Folder) bool {
		fork := c.forkOf(f)
		if fork.Rejected { // otherwise, two rejected chains would make each other count
			return false
		}
		return !fork.LacksFinal && f.Work.Cmp(work) < 0
	})
}
