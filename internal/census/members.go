package census

import (
	"cmp"
	"maps"
	"math"
	"math/big"
	"slices"

	"cairn/chain"
	"cairn/internal/timeouts"
	"cairn/node"
)

// Member is a node that is connected, that a verdict must take into account, or that is heard although it is dismissed.
type Member struct {
	Record
	Peer      node.Peer // its address if the user has named it, and it was never reached
	Addrs     []string  // addresses under which the user has named it
	Connected bool
	Counted   bool       // whether it is a peer whose depth a wait asks for; otherwise, see Distant
	Expires   chain.Time // running time until a missing node is forgotten; 0 if it is not missing, or is named
	Rate      *uint64    // hash rate that it has stated, in hashes per second; nil if unknown

	// for a silent node, the hash rate that our chain's work proves since the node was heard; 0 if that says nothing
	Pace uint64
}

// Missing reports whether the node counts although it is not connected, or is a distant node that has fallen silent.
func (m *Member) Missing() bool { return !m.Connected && (m.Counted || m.Expires != 0) }

// SetNamed sets the peers that the user has named, by address. An id is empty if it is unknown; the peer is then taken
// to be the one that last answered at that address. A named peer counts from the start, and is never forgotten.
func (c *Census) SetNamed(peers map[string]node.Peer) {
	maps.DeleteFunc(c.named, func(addr string, _ node.Peer) bool { _, still := peers[addr]; return !still })
	for addr, p := range peers {
		c.named[addr] = cmp.Or(p, c.named[addr], node.Peer(addr))
	}
}

func (c *Census) isNamed(p node.Peer) bool {
	for _, named := range c.named {
		if named == p {
			return true
		}
	}
	return false
}

func (c *Census) addrsOf(p node.Peer) (addrs []string) {
	for addr, named := range c.named {
		if named == p {
			addrs = append(addrs, addr)
		}
	}
	slices.Sort(addrs)
	return addrs
}

// counts is the only definition of which nodes count towards agreement. r may be nil.
func (c *Census) counts(p node.Peer, r *Record) bool {
	switch {
	case r != nil && r.State == Active && !r.Distant:
		return true
	case !c.isNamed(p):
		return false
	case r == nil || r.State == Active || r.State == Forgotten || r.State == Gone && c.awaitsNamed:
		return true
	}
	return r.restored && !c.met // a node that hears nobody cannot tell whether the peer has returned
}

// candidates returns every node that may be a member, sorted by id.
func (c *Census) candidates() []node.Peer {
	all := slices.Collect(maps.Keys(c.records))
	all = slices.AppendSeq(slices.AppendSeq(all, maps.Keys(c.links)), maps.Values(c.named))
	slices.Sort(all)
	return slices.Compact(all)
}

// Counted returns the nodes that count towards agreement, sorted by id.
func (c *Census) Counted() []node.Peer {
	return slices.DeleteFunc(c.candidates(), func(p node.Peer) bool { return !c.counts(p, c.records[p]) })
}

// Members returns the members, sorted by id.
func (c *Census) Members(now chain.Time) (list []Member) {
	for _, p := range c.candidates() {
		r := cmp.Or(c.records[p], &Record{State: Forgotten})
		m := Member{Record: *r, Peer: p, Addrs: c.addrsOf(p), Connected: c.links[p] != nil, Counted: c.counts(p, r)}
		m.Distant = r.State == Active && !m.Counted
		if c.isAbsent(now, p, r) && m.Addrs == nil {
			m.Expires = max(timeouts.Absence-r.Absent, 1)
		}
		if r.State != Gone && r.report.Card.holdsAt(r.Counter) { // a node that has returned may mine at any rate
			m.Rate, m.Pace = r.report.Card.Rate, c.pace(now, r)
		}
		if m.Connected || m.Counted || m.Distant || r.State == Dismissed && r.IsFresh(now) {
			list = append(list, m)
		}
	}
	return list
}

// pace returns Member.Pace. Unlike stated rates, it cannot be inflated by a liar, and it is low if our side was idle
// while the silent node may have mined. It allows for two more blocks, because few blocks prove little.
//
// Only a long shutdown is left out, or no class could begin its next lesson with a student absent.
func (c *Census) pace(now chain.Time, r *Record) uint64 {
	if r.IsFresh(now) {
		return 0
	}
	best := c.chain.Best()
	work := best.Bits.Work().Times(2)
	if best.Work.Cmp(r.Work) > 0 {
		work = work.Plus(best.Work.Minus(r.Work))
	}
	rate := work.Times(1000).Big()
	rate.Quo(rate, big.NewInt(int64(max(now-max(r.Heard, r.Resumed), timeouts.ClaimFresh))))
	if !rate.IsUint64() {
		return math.MaxUint64
	}
	return max(rate.Uint64(), 1)
}

// Uninformed reports whether a peer that has just connected has yet to hand over its reports. It may know of missing
// nodes.
func (c *Census) Uninformed(now chain.Time) bool {
	for p, l := range c.links {
		if !l.reported && now-l.since < timeouts.ClaimFresh && c.counts(p, c.records[p]) {
			return true
		}
	}
	return false
}
