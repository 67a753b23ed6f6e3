package census

import (
	"cmp"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/internal/neighbour"
	"cairn/node"
)

// rivalOf returns a folder of a node whose start would connect it to this node, and could make this node give up
// blocks. Of several, it returns the one that leaves this node's chain first.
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

// contenders returns the folders of a node that do not run, would connect, and outrank this node's chain. Each has the
// last chain that it is known to have had.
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

// outranks reports whether a noted chain wins the fork choice, unless canWin rules it out. A final block outranks work.
func (c *Census) outranks(f neighbour.Folder) bool {
	return c.lacksFinalOf(f) || f.Beats(c.chain.Best())
}

func (c *Census) lacksFinalOf(f neighbour.Folder) bool {
	return f.FinalHeight > 0 && !c.isOnOurChain(f.Final, f.FinalHeight)
}

// withLastClaim adds to the note of a killed node what its last claim shows.
func (c *Census) withLastClaim(r *Record, f neighbour.Folder) neighbour.Folder {
	if f.State == neighbour.Stopped {
		return f
	}
	if c.supersedes(r, f) {
		f.Tip, f.Height, f.Work = r.Tip, r.Height, r.Work
		f.Blocks = nil // they may be of another branch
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
	_, known := c.chain.Ancestor(r.Tip, r.Height) // a tip without its headers shows no block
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

// mayAdopt reports whether a node counts, and may switch to a chain with the given work that this node rejects. Its
// rules and its invalidated blocks are unknown.
func (c *Census) mayAdopt(p node.Peer, work chain.Work) bool {
	if c.reasonOfRecord(p) != "" {
		return true
	}
	return slices.ContainsFunc(c.contenders(p), func(f neighbour.Folder) bool {
		if c.forkOf(f).Rejected { // two such nodes must not keep each other counted
			return false
		}
		return c.canWin(p, f) && f.Work.Cmp(work) < 0
	})
}
