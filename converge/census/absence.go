package census

import (
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// addAbsence adds running time to the absent nodes, and forgets those whose time is up.
func (c *Census) addAbsence(now, step chain.Time) {
	if c.isolation.off || c.disk.full { // this node could not hear their return
		return
	}
	for _, r := range c.records {
		if r.State == Gone { // its time passes even while a named peer is missing, because it mines no more
			r.Absent += step
		}
	}
	if c.missesNamedPeer(now) { // this node may be the one that is cut off
		return
	}
	departures := c.departures()
	minersHeard := c.minersHeard()
	for p, r := range c.records {
		if !c.isAbsent(now, p) || c.isOutOfReach(r, departures, minersHeard) {
			continue
		}
		r.Absent += step
		if r.Absent >= timeouts.Absence && !c.isNamed(p) {
			r.State = Forgotten
			c.changed = true
		}
	}
}

// missesNamedPeer reports whether a named peer counts, but is neither connected nor heard through other nodes.
func (c *Census) missesNamedPeer(now chain.Time) bool {
	for _, p := range c.named {
		if c.counts(p) && !c.isConnected(p) && !c.lookUp(p).IsFresh(now) {
			return true
		}
	}
	return false
}

// isAbsent reports whether a node is missing in such a way that it can be forgotten in time.
func (c *Census) isAbsent(now chain.Time, p node.Peer) bool {
	switch r := c.lookUp(p); {
	case r.State != Active, c.isConnected(p):
		return false
	case len(c.links) == 0: // the last claim of a distant node may be recent, but no further one can arrive
		return true
	case r.Distant: // it has no connection to lose, so only its silence shows that it has left
		return !r.IsFresh(now)
	}
	return true
}

// isOutOfReach reports whether the time of an absent node stands still, because this node may only have lost the path
// to it.
func (c *Census) isOutOfReach(r *Record, departures []chain.Time, minersHeard int) bool {
	switch {
	case !r.Distant: // otherwise, a killed peer would never be forgotten
		return false
	case len(c.links) == 0:
		return true
	case c.expiresBehindRelay(r, minersHeard):
		return false
	}
	return slices.ContainsFunc(departures, func(left chain.Time) bool { return timeouts.FellSilentTogether(left, r.Heard) })
}

// expiresBehindRelay reports whether the time of a distant node passes even while its relay is away. It does while two
// miners hear each other, or one relay that never returns could stop the waits of a network for good.
func (c *Census) expiresBehindRelay(r *Record, minersHeard int) bool {
	switch {
	case minersHeard == 0:
		return false
	case minersHeard >= 2:
		return true
	case c.own.mayMine(): // this node is the second miner
		return true
	}
	return r.hasStatedIdle() // if it were kept, a later `peers off` would make its rate unknown, and waits endless
}

// departures returns the time of the last claim of each node that has said goodbye, or has lost its connection to this
// node. If such a node is heard again, its time advances, and no longer matches that of a silent node.
func (c *Census) departures() (times []chain.Time) {
	for p, r := range c.records {
		switch {
		case c.isConnected(p):
		case r.Distant && r.State != Gone: // it has only fallen silent; two such nodes must not keep each other
		default:
			times = append(times, r.Heard)
		}
	}
	return times
}
