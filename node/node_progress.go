package node

import "cairn/chain"

// Joining reports whether the node is still in its initial sync. Until that ends, it accepts unconfirmed transactions
// only from its own users.
func (n *Node) Joining() bool { return n.fetch.isJoining() }

// Syncing reports whether the node knows the headers of a branch that beats its tip, but does not have all of its
// blocks yet, or is still switching to it. height is the greatest height of such a branch.
func (n *Node) Syncing() (height uint64, yes bool) {
	if long := &n.blockchain.long; long.state != noReorg {
		return long.progress.Target, true
	}
	return n.fetch.syncTarget()
}

// Proved reports whether a peer has shown that its long branch is worth downloading, although the first headers of
// that branch have less work than the best chain.
func (n *Node) Proved(name Peer) bool { return n.fetch.hasProvenBranch(name) }

// Rivals returns a block of each long branch that is proven to beat the tip, but whose last headers are not in the tree
// yet. Leaves does not show that these branches are heavier. The block is the newest one that is known to be on it.
func (n *Node) Rivals() (ids []chain.Hash) { return n.fetch.rivals() }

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
	return n.fetch.progress()
}

// advance adds to the work that is done. The way back from an invalid block is not part of Total.
func (p *Progress) advance(by uint64) { p.Done = min(p.Done+by, p.Total) }
