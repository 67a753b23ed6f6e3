package census

import (
	"slices"

	"cairn/chain"
	"cairn/node/timeouts"
)

// hasLeftFutureChain reports whether a node has said goodbye with a chain that could replace ours, and that its peers
// relay only once its time has come. Any time after ours may be too early for a peer, whose clock may be behind.
func (c *Census) hasLeftFutureChain(r *Record) bool {
	switch {
	case int64(r.report.Claim.Header.Time) <= c.updated.Seconds():
		return false
	case c.updated-r.Heard >= timeouts.Absence: // nothing proves a farewell, so it counts no longer than a vanished node
		return false
	}
	return c.hasLeftBetterChain(r)
}

// hasLeftBetterChain reports whether a node has said goodbye with a chain that this node lacks, and that beats ours.
func (c *Census) hasLeftBetterChain(r *Record) bool {
	tip := &r.report.Claim.Header
	switch {
	case r.State != Gone:
		return false
	case c.chain.CanWeigh(tip.ID()): // the fork choice and Outweighed judge that chain by its proven work
		return false
	}
	if work, known := r.workAtFarewell(); known { // a jump in time halves the difficulty, so height can mislead
		return chain.State{Work: work, Bits: tip.Bits}.Beats(c.chain.Best())
	}
	return r.Height > c.chain.Best().Height
}

// workAtFarewell estimates the work of the chain in a node's farewell, from a claim that the node made shortly before.
// Each block since that claim counts as much as the harder of the two tips.
func (r *Record) workAtFarewell() (work chain.Work, known bool) {
	before, farewell := &r.withWork, &r.report.Claim
	switch {
	case distance(farewell.Counter, before.Counter) > uint64(timeouts.ClaimLife):
		return chain.Work{}, false
	case farewell.Height < before.Height: // it has changed its branch since
		return chain.Work{}, false
	}
	each := slices.MaxFunc([]chain.Work{before.Header.Bits.Work(), farewell.Header.Bits.Work()}, chain.Work.Cmp)
	return before.Work.Plus(each.Times(farewell.Height - before.Height)), true
}
