package census

import (
	"cairn/chain"
	"cairn/node/timeouts"
)

// Once the network is on again, former peers get time to redial. Their backoff grows while it is off, so the time is
// minGrace plus a fraction of the time for which it was off.
const (
	minGrace      = timeouts.Claim
	maxGrace      = 9 * timeouts.Claim
	graceFraction = 10
)

// isolation is the state of the switch of `cairn peers off`. It is not saved: Machine.Observe reports it after a start.
type isolation struct {
	off   bool
	grace chain.Time   // running time that former peers have left to reconnect; it runs once the network is on
	tips  []chain.Hash // last tips of the other nodes while the network was off
}

func (i *isolation) advance(step chain.Time) {
	if i.off {
		i.grace = min(i.grace+step/graceFraction, maxGrace)
	} else {
		i.grace = max(i.grace-step, 0)
	}
}

// SetOff records whether the user has switched the network off. Machine.Observe calls it.
func (c *Census) SetOff(now chain.Time, off bool) {
	c.isolation.off = off
	if !off {
		return
	}
	c.forgetRates(now)
	c.isolation.grace = max(c.isolation.grace, minGrace)
	c.isolation.tips = nil
	for _, r := range c.records {
		c.isolation.tips = append(c.isolation.tips, r.Tip)
	}
}

// Isolated reports whether the switch keeps this node from hearing a node that it has known. If so, tips are the last
// tips of the other nodes from before, in any order.
func (c *Census) Isolated() (tips []chain.Hash, isolated bool) {
	for p, r := range c.records {
		if c.isolation.hides(r) && !c.isAtRest(p) {
			return c.isolation.tips, true
		}
	}
	return nil, false
}

// hides reports whether a node may be running, and is not heard only because of the switch.
func (i *isolation) hides(r *Record) bool {
	switch {
	case r.hasLeft():
		return i.grace > 0
	case r.State == Active: // once the network is on, its own record keeps a verdict cautious
		return i.off
	}
	return false
}

// hasLeft reports whether the node was once heard, and has since said goodbye or been forgotten.
func (r *Record) hasLeft() bool { return r.Heard != 0 && (r.State == Gone || r.State == Forgotten) }

// Former returns the nodes that have left, sorted by id. One of them may have been the link to nodes that still count.
func (c *Census) Former(now chain.Time) (list []Member) {
	for _, p := range c.candidates() {
		if c.lookUp(p).hasLeft() {
			list = append(list, c.newMember(now, p))
		}
	}
	return list
}
