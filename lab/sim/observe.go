package sim

import "cairn/chain"

// VoteTrip is the trip of a gossip message that contains a proposal or votes.
type VoteTrip struct {
	Trip
	Cut bool `json:"cut"` // whether the link is cut, so that the message does not arrive
}

// TraceVotes calls record whenever a node sends votes to a neighbour that lacks them. Call it after TraceFetches.
func (l *Live) TraceVotes(record func(VoteTrip)) {
	n, others := l.p.n, l.p.n.sent
	n.sent = func(from int32, e *event) {
		others(from, e)
		m, gossip := e.what.(*message)
		if gossip && m.votes != nil {
			record(VoteTrip{Trip{from, e.host, int64(n.now), int64(e.at)}, n.edges[e.link].directionFrom(from).cut})
		}
	}
}

// Follows reports whether a block is on a node's best chain.
func (l *Live) Follows(node int, id chain.Hash) bool {
	b := l.p.n.world.blocks[id]
	return b != nil && l.p.n.hosts[node].disk.tip.descendsFrom(b)
}
