package node

import (
	"cmp"
	"maps"
	"slices"

	"cairn/chain"
)

// removeEntry removes an entry that is not stored, and notifies the listener.
func (bc *blockchain) removeEntry(e *entry) {
	bc.listener.blockRemoved(e)
	bc.tree.remove(e)
}

// removeUnstoredBranch removes a branch that is only in memory. It removes e, the end of the branch, and then its
// ancestors, up to the first one that has other children, is stored, or has the id keep.
func (bc *blockchain) removeUnstoredBranch(e *entry, keep chain.Hash) {
	for e != nil && e.prunableLeaf() && e.id() != keep {
		bc.removeEntry(e)
		e = bc.tree.m[e.parentID()]
	}
}

// discardIfTooFarBehind removes the unstored branch that ends at e if it is too far behind the best chain, unless it
// contains the final block that is being downloaded.
func (bc *blockchain) discardIfTooFarBehind(e *entry) {
	if bc.tooFarBehind(e) && !bc.leadsToPendingFinal(e) {
		bc.removeUnstoredBranch(e, chain.Hash{})
	}
}

// windowStart returns the lowest height whose entries must stay in memory.
func (bc *blockchain) windowStart() uint64 {
	return bc.tip.State.Height - min(bc.tip.State.Height, bc.window)
}

// evictSideEntries keeps long side branches from filling the memory, after the given steps have stored blocks on them.
func (bc *blockchain) evictSideEntries(stored []Step) error {
	if len(bc.candidates) > 0 { // they must stay in memory, where the marks of invalid blocks reach them
		return nil
	}
	for _, s := range stored {
		if len(s.Bodies) == 0 || s.Entries[0].State.Height%bc.limits.shortBlocks != 0 {
			continue
		}
		if err := bc.evictSideAncestors(bc.tree.m[s.Bodies[0].ID()]); err != nil {
			return err
		}
	}
	return nil
}

// evictSideAncestors removes those ancestors of e that are neither on the best chain nor within a short reorg of e. It
// first caches skips across them. Otherwise, the first search for an ancestor would read the whole branch in one call.
func (bc *blockchain) evictSideAncestors(e *entry) error {
	if e == nil {
		return nil
	}
	if _, err := bc.tree.ancestor(e, e.State.Height-min(e.State.Height, bc.limits.shortBlocks+2*skipLengths[0])); err != nil {
		return err
	}
	for old := e; old != nil; old = bc.tree.m[old.parentID()] {
		if old.State.Height+bc.limits.shortBlocks > e.State.Height {
			continue
		}
		if best, err := bc.tree.isOnBestChain(old); err != nil || best {
			return err
		}
		bc.tree.remove(old)
	}
	return nil
}

// evictOldEntries removes entries far below the tip from memory, once enough have accumulated. Stored entries can be
// read again. Entries that are not stored are lost along with their branch. Branches with more work than ours are kept,
// because they may still be syncing.
func (bc *blockchain) evictOldEntries() {
	h := bc.tip.State.Height
	if h < bc.prunedBelow+2*bc.window {
		return
	}
	bc.prunedBelow = h - bc.window
	for _, e := range bc.tree.m {
		switch {
		case e.State.Height >= bc.prunedBelow:
		case e.stored:
			bc.tree.remove(e)
		case !e.valid() || !e.heavier(bc.tip):
			bc.removeUnstoredBranch(e, chain.Hash{})
		}
	}
}

// makeRoomForEntries makes room in memory for new entries that build on parent. Their branch has the given work. It
// removes the least valuable branches that are not stored: first invalid ones, then those with less work, lightest
// first. It reports whether there is now enough room. It visits only the heads, because each header can call it.
func (bc *blockchain) makeRoomForEntries(work chain.Work, entries int, parent chain.Hash) bool {
	if len(bc.tree.m)+entries <= bc.maxEntries {
		return true
	}
	bc.removeInvalidBranches(parent)
	var ends []*entry
	for _, e := range bc.tree.heads {
		if work.Cmp(e.State.Work) > 0 {
			ends = append(ends, e)
		}
	}
	slices.SortFunc(ends, leastWorth)
	for _, end := range ends {
		if len(bc.tree.m)+entries <= bc.maxEntries-bc.maxEntries/8 { // remove more than necessary, so that not every new header causes a search
			break
		}
		bc.removeUnstoredBranch(end, parent)
	}
	return len(bc.tree.m)+entries <= bc.maxEntries
}

// makeRoomForHeader is like makeRoomForEntries, for one new entry. A child of the tip may also displace the last
// headers of heavier branches, which can be requested again. Otherwise, headers without bodies could stop the best
// chain.
func (bc *blockchain) makeRoomForHeader(e *entry) bool {
	if bc.makeRoomForEntries(e.State.Work, 1, e.parentID()) {
		return true
	}
	if e.parentID() != bc.tip.id() {
		return false
	}
	for _, end := range slices.SortedFunc(slices.Values(bc.tree.heads), leastWorth) {
		for ; end != nil && end.prunableLeaf() && len(bc.tree.m) >= bc.maxEntries; end = bc.tree.m[end.parentID()] {
			bc.removeEntry(end)
		}
	}
	return len(bc.tree.m) < bc.maxEntries
}

// removeInvalidBranches removes the invalid branches that are only in memory, except for the block with the id keep.
func (bc *blockchain) removeInvalidBranches(keep chain.Hash) {
	if !bc.tree.hasInvalidBranches {
		return
	}
	bc.tree.hasInvalidBranches = false
	for _, e := range slices.Collect(maps.Values(bc.tree.leaves)) {
		if !e.valid() {
			bc.removeUnstoredBranch(e, keep)
		}
	}
}

// makeRoomForHeaders makes room for a chain of headers. It compares the work of the last header with other branches,
// because the first headers of a long branch have little work.
func (bc *blockchain) makeRoomForHeaders(hs []chain.Header) error {
	if len(hs) == 0 || len(bc.tree.m)+len(hs) <= bc.maxEntries {
		return nil
	}
	e, err := bc.tree.get(hs[0].Prev)
	if err != nil || e == nil {
		return err
	}
	state := e.State
	for _, h := range hs {
		next, err := chain.ConnectHeader(bc.p, state, h)
		if err != nil {
			break
		}
		state = next
	}
	bc.makeRoomForEntries(state.Work, len(hs), e.id())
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
