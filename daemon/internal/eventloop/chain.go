package eventloop

import (
	"slices"

	"cairn/node"
)

// chainView implements Chain. It corrects the node's answers during a commit, whose blocks are complete, but cannot be
// read yet: the node then calls its sync finished, and lists its next tip as a branch.
type chainView struct {
	*node.Node
	// The sync that a query has reported, or nil. It lasts to the end of the turn that finishes it. A commit alone begins
	// no sync, or a node would be behind each new block.
	reported *reportedSync
}

type reportedSync struct {
	height   uint64        // result of node.Node.Syncing
	progress node.Progress // its phase is never node.PhaseHeaders
}

// reportSync returns the present sync, or the reported one that is being committed, or nil.
func (c *chainView) reportSync() *reportedSync {
	if height, isSyncing := c.Node.Syncing(); isSyncing {
		progress, _ := c.Node.Progress()
		c.reported = &reportedSync{height, progress}
	}
	return c.reported
}

// endTurn forgets a sync that the turn has finished.
func (c *chainView) endTurn() {
	if c.reported == nil {
		return
	}
	if _, isSyncing := c.Node.Syncing(); !isSyncing {
		c.reported = nil
	}
}

func (c *chainView) Syncing() (height uint64, yes bool) {
	if s := c.reportSync(); s != nil {
		return s.height, true
	}
	return 0, false
}

func (c *chainView) Progress() (p node.Progress, ok bool) {
	if s := c.reportSync(); s != nil {
		return s.progress, true
	}
	return c.Node.Progress()
}

// Leaves omits a child of the tip that is being committed, unless it is part of a reported sync.
func (c *chainView) Leaves() []node.Entry {
	if c.reported != nil {
		return c.Node.Leaves()
	}
	return slices.DeleteFunc(c.Node.Leaves(), c.isNextTip)
}

func (c *chainView) isNextTip(e node.Entry) bool {
	return e.Status == node.Complete && e.Header.Prev == c.Best().ID && c.Allowed(e.State.ID)
}
