package node

import "cairn/chain"

// Sight records when this node first accepted a transaction or a block header, and from which peer.
type Sight struct {
	Time chain.Time
	From Peer // peer that sent it; Self if it came from our own user or miner
}

// firstSeen stores the most recent sights, keyed by transaction or block id.
type firstSeen struct {
	sights map[chain.Hash]Sight
	ring   []chain.Hash // ids in order of arrival; once the ring is full, next is the index of the oldest
	next   int
}

// record stores when an id was first seen, and from which peer. The parameter most is the maximum number of entries.
// Once there are that many, each new entry replaces the oldest.
func (s *firstSeen) record(id chain.Hash, now chain.Time, from Peer, most int) {
	if _, known := s.sights[id]; known || most < 1 {
		return
	}
	if len(s.ring) < most {
		s.ring = append(s.ring, id)
	} else {
		delete(s.sights, s.ring[s.next])
		s.ring[s.next] = id
		s.next = (s.next + 1) % most
	}
	set(&s.sights, id, Sight{now, from})
}

// Sight returns when a transaction or block first arrived, and from which peer. If it arrived before the start or too
// long ago, or if the transaction was only received in a block, ok is false.
func (n *Node) Sight(id chain.Hash) (s Sight, ok bool) {
	s, ok = n.firstSeen.sights[id]
	return s, ok
}
