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
	most   int // maximum number of sights
}

// record stores when an id was first seen, and from which peer. Once the ring is full, each new sight replaces the
// oldest.
func (s *firstSeen) record(id chain.Hash, now chain.Time, from Peer) {
	if _, known := s.sights[id]; known || s.most < 1 {
		return
	}
	if len(s.ring) < s.most {
		s.ring = append(s.ring, id)
	} else {
		delete(s.sights, s.ring[s.next])
		s.ring[s.next] = id
		s.next = (s.next + 1) % s.most
	}
	set(&s.sights, id, Sight{now, from})
}
