package stall

import (
	"cmp"
	"slices"
)

// inSync returns the cause during a long sync. It offers no dismissal, because the headers hold the verdict up.
func (f Facts) inSync() *Cause {
	if !f.Downloading || f.mayHaveSource() {
		return newCause(CatchingUp, "this node is %s; wait until it has finished", f.Sync)
	}
	lack := "this node is " + f.Sync + ", but no connected peer has those blocks"
	away := group(f.Peers).where(f.mayHaveBlocks)
	if c := cmp.Or(f.ownBan(away), f.curableAbsence(CatchingUp, away)); c != nil {
		c.Code = CatchingUp
		c.Text = lack + "; " + c.Text
		return c.as(NoSource)
	}
	cure := "connect a node that has them"
	if f.hasConnection() { // a peer's last claim may be older than the headers
		cure = "wait, or " + cure
	}
	return newCause(CatchingUp, "%s: %s; "+lastResort, lack, cure, "to restart this node").as(NoSource)
}

// mayHaveSource reports whether the missing blocks can still arrive.
func (f Facts) mayHaveSource() bool {
	if f.Ignored > 0 { // their chains are not known
		return true
	}
	isPresent := func(p Peer) bool { return p.Connected || !p.isAway() }
	return slices.ContainsFunc(group(f.Peers).where(isPresent), f.mayHaveBlocks)
}

func (f Facts) mayHaveBlocks(p Peer) bool {
	if f.Outvoted { // the validators' branch may be the lighter one
		return true
	}
	return *cmp.Or(p.WorkHeight, &p.Height) > f.Height || p.Heavier || f.Trouble[p.ID].Heavier
}

// inChosenBlock returns the cause if no peer sends the block that the validators have chosen. Validators vote only for
// its descendants, so finality has ended if every copy was deleted.
func (f Facts) inChosenBlock() *Cause {
	if f.ChosenMissing < patience[int64](f, longLag, shortLag) || f.Depths.Void() || slices.ContainsFunc(f.Peers, f.mayHaveChosenBlock) {
		return nil
	}
	return newCause(CatchingUp, "the validators have chosen a block that no peer has sent for %s: start or connect a node that has it; "+
		"if every copy was deleted, nothing can become final again, and you need a new network", duration(f.ChosenMissing)).as(NoSource)
}

// mayHaveChosenBlock reports whether there is another reason why this node has not received that block from a peer.
func (f Facts) mayHaveChosenBlock(p Peer) bool {
	t := f.Trouble[p.ID]
	return p.isAway() || t.Invalid != nil || t.Future > 0
}
