package node

import (
	"maps"
	"slices"
)

// Syncing reports whether the node knows the headers of a branch that beats its tip, but does not have all of its
// blocks yet, or is still switching to it. height is the greatest height of such a branch.
func (n *Node) Syncing() (height uint64, yes bool) {
	if long := &n.blockchain.long; long.state != noReorg {
		return long.progress.Target, true
	}
	height, yes = n.blockchain.highestWinningHeader()
	for _, b := range n.fetch.longBranches {
		if n.beatsTip(b) {
			yes = true
			height = max(height, b.end.Height)
		}
	}
	return height, yes
}

// Phase is a step on the way to a heavier branch.
type Phase string

// The phases of a sync, in order.
const (
	PhaseHeaders Phase = "headers" // peers claim a heavier branch, but the headers that the node has checked do not prove it yet
	PhaseBlocks  Phase = "blocks"  // the node downloads the blocks of a heavier branch
	PhaseSwitch  Phase = "switch"  // the node has all blocks, and carries out a long reorg
)

// Progress describes how far a sync has come. It is only for display, because it relies on the claims of peers. Use
// Node.Syncing to find out whether a heavier branch exists.
type Progress struct {
	Phase  Phase
	Height uint64 // height of the branch's last checked header in PhaseHeaders, otherwise that of its last downloaded block
	Target uint64 // height at which the branch ends, according to its headers and the claims of connected peers

	Done, Total uint64 // how much of the phase is done; Total is positive, and at least Done
}

// Progress returns the progress of the sync. If the node is not syncing, ok is false. Progress changes nothing.
// The phase is PhaseBlocks or PhaseSwitch exactly if Syncing reports true.
func (n *Node) Progress() (p Progress, ok bool) {
	if long := &n.blockchain.long; long.state != noReorg {
		return long.progress, true
	}
	claimed := n.claimedHeight()
	if head := n.blockchain.heaviestHeader(); head.State.Beats(n.blockchain.tip.State) {
		return progressOf(PhaseBlocks, n.fetch.completeHeight(head), max(head.State.Height, claimed)), true
	}
	proven, syncing := n.Syncing()
	switch b := n.heaviestLongBranch(); {
	case b != nil && n.beatsTip(b):
		return progressOf(PhaseBlocks, n.downloadedHeight(b), max(b.end.Height, claimed)), true
	case syncing: // a branch can beat the tip without being the heaviest, if its last block is easier
		return progressOf(PhaseBlocks, min(n.blockchain.tip.State.Height, proven-1), max(proven, claimed)), true
	case b != nil:
		return progressOf(PhaseHeaders, b.end.Height, claimed), true
	case claimed > n.blockchain.tip.State.Height+maxBehind: // a smaller lead is normal, because claims can overtake their blocks
		return progressOf(PhaseHeaders, n.blockchain.tip.State.Height, claimed), true
	}
	return Progress{}, false
}

// heaviestLongBranch returns the long branch with the most proven work that the node may follow, or nil.
func (n *Node) heaviestLongBranch() (best *longBranch) {
	for _, name := range slices.Sorted(maps.Keys(n.fetch.longBranches)) {
		b := n.fetch.longBranches[name]
		if !n.mayFollow(b) || !n.needsHeadersOf(n.fetch.findPeer(name)) {
			continue
		}
		if best == nil || b.end.Work.Cmp(best.end.Work) > 0 {
			best = b
		}
	}
	return best
}

// downloadedHeight returns the height of the last complete block of a long branch, or 0 if that is unknown.
func (n *Node) downloadedHeight(b *longBranch) uint64 {
	if e, err := n.blockchain.tree.get(b.checkpoints[b.known]); err == nil && e != nil {
		return n.fetch.completeHeight(e)
	}
	return 0
}

// advance adds to the work that is done. The way back from an invalid block is not part of Total.
func (p *Progress) advance(by uint64) { p.Done = min(p.Done+by, p.Total) }

func progressOf(phase Phase, height, target uint64) Progress {
	target = max(target, height, 1)
	return Progress{Phase: phase, Height: height, Target: target, Done: height, Total: target}
}

// claimedHeight returns the greatest height among the tips that connected peers claim, and whose headers the node is
// still going to request. It ignores a peer whose last answer did not lead towards its claim.
func (n *Node) claimedHeight() (height uint64) {
	for _, p := range n.fetch.peers {
		if !p.claimsMoreWork(n.blockchain.tip) || p.fruitless > 0 {
			continue
		}
		if _, known := n.Entry(p.tip); !known {
			height = max(height, p.claim.Height)
		}
	}
	return height
}
