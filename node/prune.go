package node

import (
	"cmp"
	"maps"
	"slices"

	"cairn/chain"
)

// removeEntry removes an entry from memory, along with the state of its requests.
func (n *Node) removeEntry(e *entry) {
	n.fetch.forget(e)
	n.tree.remove(e)
}

// removeUnstoredBranch removes a branch that is only in memory. It removes e, the end of the branch, and then its
// ancestors, up to the first one that has other children, is stored, or has the id keep.
func (n *Node) removeUnstoredBranch(e *entry, keep chain.Hash) {
	for e != nil && e.prunableLeaf() && e.id() != keep {
		n.removeEntry(e)
		e = n.tree.m[e.parentID()]
	}
}

// windowStart returns the lowest height whose entries must stay in memory.
func (n *Node) windowStart() uint64 {
	return n.tip.State.Height - min(n.tip.State.Height, n.cfg.Window)
}

// evictSideEntries keeps long side branches from filling the memory, after the given steps have stored blocks on them.
func (n *Node) evictSideEntries(stored []Step) error {
	if len(n.candidates) > 0 { // they must stay in memory, where the marks of invalid blocks reach them
		return nil
	}
	for _, s := range stored {
		if len(s.Bodies) == 0 || s.Entries[0].State.Height%n.limits.shortBlocks != 0 {
			continue
		}
		if err := n.evictSideAncestors(n.tree.m[s.Bodies[0].ID()]); err != nil {
			return err
		}
	}
	return nil
}

// evictSideAncestors removes those ancestors of e that are neither on the best chain nor within a short reorg of e. It
// first caches skips across them. Otherwise, the first search for an ancestor would read the whole branch in one call.
func (n *Node) evictSideAncestors(e *entry) error {
	if e == nil {
		return nil
	}
	if _, err := n.tree.ancestor(e, e.State.Height-min(e.State.Height, n.limits.shortBlocks+2*skipLengths[0])); err != nil {
		return err
	}
	for old := e; old != nil; old = n.tree.m[old.parentID()] {
		if old.State.Height+n.limits.shortBlocks > e.State.Height {
			continue
		}
		if best, err := n.tree.isOnBestChain(old); err != nil || best {
			return err
		}
		n.tree.remove(old)
	}
	return nil
}

// evictOldEntries removes entries far below the tip from memory, once enough have accumulated. Stored entries can be
// read again. Entries that are not stored are lost along with their branch. Branches with more work than ours are kept,
// because they may still be syncing.
func (n *Node) evictOldEntries() {
	h := n.tip.State.Height
	if h < n.prunedBelow+2*n.cfg.Window {
		return
	}
	n.prunedBelow = h - n.cfg.Window
	for _, e := range n.tree.m {
		switch {
		case e.State.Height >= n.prunedBelow:
		case e.stored:
			n.tree.remove(e)
		case !e.valid() || !e.heavier(n.tip):
			n.removeUnstoredBranch(e, chain.Hash{})
		}
	}
}

// makeRoomForEntries makes room in memory for new entries that build on parent. Their branch has the given work. It
// removes the least valuable branches that are not stored: first invalid ones, then those with less work, lightest
// first. It reports whether there is now enough room. It visits only the heads, because each header can call it.
func (n *Node) makeRoomForEntries(work chain.Work, entries int, parent chain.Hash) bool {
	if len(n.tree.m)+entries <= n.maxEntries {
		return true
	}
	n.removeInvalidBranches(parent)
	var ends []*entry
	for _, e := range n.tree.heads {
		if work.Cmp(e.State.Work) > 0 {
			ends = append(ends, e)
		}
	}
	slices.SortFunc(ends, leastWorth)
	for _, end := range ends {
		if len(n.tree.m)+entries <= n.maxEntries-n.maxEntries/8 { // remove more than necessary, so that not every new header causes a search
			break
		}
		n.removeUnstoredBranch(end, parent)
	}
	return len(n.tree.m)+entries <= n.maxEntries
}

// makeRoomForHeader is like makeRoomForEntries, for one new entry. A child of the tip may also displace the last
// headers of heavier branches, which can be requested again. Otherwise, headers without bodies could stop the best
// chain.
func (n *Node) makeRoomForHeader(e *entry) bool {
	if n.makeRoomForEntries(e.State.Work, 1, e.parentID()) {
		return true
	}
	if e.parentID() != n.tip.id() {
		return false
	}
	for _, end := range slices.SortedFunc(slices.Values(n.tree.heads), leastWorth) {
		for ; end != nil && end.prunableLeaf() && len(n.tree.m) >= n.maxEntries; end = n.tree.m[end.parentID()] {
			n.removeEntry(end)
		}
	}
	return len(n.tree.m) < n.maxEntries
}

// removeInvalidBranches removes the invalid branches that are only in memory, except for the block with the id keep.
func (n *Node) removeInvalidBranches(keep chain.Hash) {
	if !n.tree.hasInvalidBranches {
		return
	}
	n.tree.hasInvalidBranches = false
	for _, e := range slices.Collect(maps.Values(n.tree.leaves)) {
		if !e.valid() {
			n.removeUnstoredBranch(e, keep)
		}
	}
}

// makeRoomForHeaders makes room for a chain of headers. It compares the work of the last header with other branches,
// because the first headers of a long branch have little work.
func (n *Node) makeRoomForHeaders(hs []chain.Header) error {
	if len(hs) == 0 || len(n.tree.m)+len(hs) <= n.maxEntries {
		return nil
	}
	e, err := n.tree.get(hs[0].Prev)
	if err != nil || e == nil {
		return err
	}
	state := e.State
	for _, h := range hs {
		next, err := chain.ConnectHeader(n.p, state, h)
		if err != nil {
			break
		}
		state = next
	}
	n.makeRoomForEntries(state.Work, len(hs), e.id())
	return nil
}

// leastWorth compares two entries to sort invalid ones first, then by ascending work, then by id.
func leastWorth(a, b *entry) int {
	switch {
	case a.valid() == b.valid():
		return cmp.Or(a.State.Work.Cmp(b.State.Work), a.id().Compare(b.id()))
	case a.valid():
		return 1
	}
	return -1
}

// SideBranchesFull reports whether the node has stored so many blocks beside the best chain since its start that it no
// longer downloads those of lighter branches.
func (n *Node) SideBranchesFull() bool { return n.side.isFull() }
