package node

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
func (n *Node) Progress() (p Progress, ok bool) {
	claimed := n.claimedHeight()
	if head := n.heaviestHeader(); head.State.Beats(n.tip.State) {
		return progressOf(PhaseBlocks, n.tree.completeHeight(head), max(head.State.Height, claimed)), true
	}
	if claimed > n.tip.State.Height+maxBehind { // a smaller lead is normal, because claims can overtake their blocks
		return progressOf(PhaseHeaders, n.tip.State.Height, claimed), true
	}
	return Progress{}, false
}

func progressOf(phase Phase, height, target uint64) Progress {
	target = max(target, height, 1)
	return Progress{Phase: phase, Height: height, Target: target, Done: height, Total: target}
}

// claimedHeight returns the greatest height among the tips that connected peers claim, and whose headers the node is
// still going to request. It ignores a peer whose last answer did not lead towards its claim.
func (n *Node) claimedHeight() (height uint64) {
	for _, p := range n.fetch.peers {
		if !p.claimsMoreWork(n.tip) || p.fruitless > 0 {
			continue
		}
		if _, known := n.Entry(p.tip); !known {
			height = max(height, p.claim.Height)
		}
	}
	return height
}

// completeHeight returns the height of the last complete block on the branch that ends at e.
func (t *tree) completeHeight(e *entry) uint64 {
	for !e.hasAllBodies() {
		parent := t.m[e.parentID()]
		if parent == nil { // only complete entries leave the memory before their children
			return e.State.Height - 1
		}
		e = parent
	}
	return e.State.Height
}

// Downloaded returns the number of blocks, on any branch, that have become complete since the start.
func (n *Node) Downloaded() uint64 { return n.seq }
