package node

import (
	"maps"
	"slices"

	"cairn/chain"
)

// progress implements Node.Progress, apart from a long reorg.
func (f *fetcher) progress() (p Progress, ok bool) {
	tip := f.branches.tipEntry()
	claimed := f.claimedHeight()
	if head := f.branches.heaviestHeader(); head.State.Beats(tip.State) {
		return progressOf(PhaseBlocks, f.completeHeight(head), max(head.State.Height, claimed)), true
	}
	proven, syncing := f.syncTarget()
	switch b := f.heaviestLongBranch(); {
	case b != nil && f.beatsTip(b):
		return progressOf(PhaseBlocks, f.downloadedHeight(b), max(b.end.Height, claimed)), true
	case syncing: // a branch can beat the tip without being the heaviest, if its last block is easier
		return progressOf(PhaseBlocks, min(tip.State.Height, proven-1), max(proven, claimed)), true
	case b != nil:
		return progressOf(PhaseHeaders, b.end.Height, claimed), true
	case claimed > tip.State.Height+maxBehind: // a smaller lead is normal, because claims can overtake their blocks
		return progressOf(PhaseHeaders, tip.State.Height, claimed), true
	}
	return Progress{}, false
}

func progressOf(phase Phase, height, target uint64) Progress {
	target = max(target, height, 1)
	return Progress{Phase: phase, Height: height, Target: target, Done: height, Total: target}
}

// syncTarget implements Node.Syncing, apart from a long reorg.
func (f *fetcher) syncTarget() (height uint64, yes bool) {
	height, yes = f.branches.highestWinningHeader()
	for _, b := range f.longBranches {
		if f.beatsTip(b) {
			yes = true
			height = max(height, b.end.Height)
		}
	}
	return height, yes
}

// claimedHeight returns the greatest height among the tips that connected peers claim, and whose headers the node is
// still going to request. It ignores a peer whose last answer did not lead towards its claim.
func (f *fetcher) claimedHeight() (height uint64) {
	for _, p := range f.peers {
		if p.claimsMoreWork(f.branches.tipEntry()) && p.fruitless == 0 && f.tree.lookUp(p.tip) == nil {
			height = max(height, p.claim.Height)
		}
	}
	return height
}

// heaviestLongBranch returns the long branch with the most proven work that the node may follow, or nil.
func (f *fetcher) heaviestLongBranch() (best *longBranch) {
	for _, name := range slices.Sorted(maps.Keys(f.longBranches)) {
		b := f.longBranches[name]
		if !f.mayFollow(b) || !f.needsHeadersOf(f.peers[name]) {
			continue
		}
		if best == nil || b.end.Work.Cmp(best.end.Work) > 0 {
			best = b
		}
	}
	return best
}

// downloadedHeight returns the height of the last complete block of a long branch, or 0 if that is unknown.
func (f *fetcher) downloadedHeight(b *longBranch) uint64 {
	if e := f.tree.lookUp(b.checkpoints[b.known]); e != nil {
		return f.completeHeight(e)
	}
	return 0
}

// mayFollow reports whether nothing is known so far that would keep the fork choice from following a long branch.
func (f *fetcher) mayFollow(b *longBranch) bool {
	if b.refused {
		return false
	}
	e := f.tree.lookUp(b.checkpoints[b.known])
	return e == nil || (e.valid() && f.branches.containsFinalBlock(e))
}

// beatsTip reports whether the first pass has shown that a long branch wins, provided that its blocks are valid.
func (f *fetcher) beatsTip(b *longBranch) bool {
	return b.end.Beats(f.branches.tipEntry().State) && f.mayFollow(b)
}

// hasProvenBranch implements Node.Proved.
func (f *fetcher) hasProvenBranch(name Peer) bool {
	b := f.longBranches[name]
	return b != nil && f.isProven(b)
}

// rivals implements Node.Rivals.
func (f *fetcher) rivals() (ids []chain.Hash) {
	for _, b := range f.longBranches {
		if f.beatsTip(b) {
			ids = append(ids, b.checkpoints[b.known])
		}
	}
	slices.SortFunc(ids, chain.Hash.Compare)
	return slices.Compact(ids)
}
