package census

import (
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// hasLeftBetterChain reports whether a node has said goodbye with a chain that this node lacks, and that could
// replace ours. It does not matter why the blocks are missing.
func (c *Census) hasLeftBetterChain(p node.Peer) bool {
	r := c.lookUp(p)
	tip, best := &r.report.Claim.Header, c.chain.Best()
	switch {
	case r.State != Gone, c.isDeleted(p):
		return false
	case c.sinceFarewell(r) >= timeouts.Absence: // nothing proves a farewell, so it counts no longer than a vanished node
		return false
	case tip.Prev == best.ID: // it undoes no block; a miner's last block is often lost as the miner stops
		return false
	case c.chain.CanWeigh(tip.ID()): // the fork choice and Outweighed judge that chain by its proven work
		return false
	case r.Work == chain.Work{}: // height is only a fallback, because a chain of easy blocks can be higher and lighter
		return r.Height > best.Height
	}
	return chain.State{Work: r.Work, Bits: tip.Bits}.Beats(best)
}

// sinceFarewell returns how much of a farewell's time has passed. That is running time, as for a vanished node, unless
// the farewell came in a report. Peers hand those over for weeks, and each would otherwise hold up every newcomer.
func (c *Census) sinceFarewell(r *Record) chain.Time {
	if r.Hearsay {
		return c.updated - r.Heard
	}
	return r.Absent
}

// reasonOfFarewell returns the Reason of a node that has left a better chain.
func (c *Census) reasonOfFarewell(r *Record) Reason {
	if int64(r.report.Claim.Header.Time) > c.updated.Seconds() {
		return Future
	}
	return Unfetched
}

// rejectedBlockOf returns Record.Rejected for a node that says goodbye. It cannot be found later, because this node
// stores no headers that build on such a block. It explains a wait, but does not change who counts: other nodes may
// still adopt that branch.
func (c *Census) rejectedBlockOf(p node.Peer) chain.Hash {
	if bad := c.chain.InvalidBranchOf(p); bad != nil {
		return bad.ID
	}
	return chain.Hash{}
}

// noteWork keeps a claim that states its work, for workOf.
func (r *Record) noteWork(t *node.TipClaim) {
	if !t.IsFarewell() {
		r.withWork = *t
	}
}

// workOf returns the work of the chain in a claim, or zero if that is unknown. A farewell states none, so its work is
// estimated from a claim shortly before it. Each block since then counts as much as the harder of the two tips.
func (r *Record) workOf(t *node.TipClaim) chain.Work {
	before := &r.withWork
	switch {
	case !t.IsFarewell():
		return t.Work
	case distance(t.Counter, before.Counter) > uint64(timeouts.ClaimLife):
		return chain.Work{}
	case t.Height < before.Height: // it has changed its branch since
		return chain.Work{}
	}
	each := slices.MaxFunc([]chain.Work{before.Header.Bits.Work(), t.Header.Bits.Work()}, chain.Work.Cmp)
	return before.Work.Plus(each.Times(t.Height - before.Height))
}
