package p2p

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

// Eviction. When inbound peers occupy all slots open to them, a new peer replaces the least useful one. The rules are
// a simplified version of Bitcoin Core's (SelectNodeToEvict). New peers cannot be evicted during a grace period, and
// neither can the half of the others with the highest gossip scores. Among the rest, the address range with the most
// peers loses one. An evicted peer usually redials at once. It gets a slot if one is free, but cannot replace another
// peer for a while: otherwise two peers could evict each other every second.

type evictable struct {
	id       peer.ID
	since    time.Time
	netGroup string
	score    float64
}

// chooseInboundToEvict returns the inbound peer to evict, or "" if there is none. It never chooses persistent peers, or
// peers that connected less than the grace period ago.
func (cp *connectedPeers) chooseInboundToEvict(grace time.Duration, named func(peer.ID) bool, score func(peer.ID) float64) peer.ID {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	var all []evictable
	for p, m := range cp.peers {
		if m.hasSlot && outboundConn(m.conns) == nil && !named(p) && time.Since(m.since) >= grace {
			all = append(all, evictable{p, m.since, netGroup(m.conns[0].RemoteMultiaddr()), score(p)})
		}
	}
	return chooseEvicted(all)
}

func chooseEvicted(all []evictable) (worst peer.ID) {
	slices.SortFunc(all, func(a, b evictable) int {
		return cmp.Or(cmp.Compare(a.score, b.score), b.since.Compare(a.since))
	})
	all = all[:(len(all)+1)/2]
	inGroup := map[string]int{}
	for _, e := range all {
		inGroup[e.netGroup]++
	}
	most := 0
	for _, e := range all {
		if n := inGroup[e.netGroup]; n > most {
			worst, most = e.id, n
		}
	}
	return worst
}

// evict frees the slot of p and records when p was evicted.
func (cp *connectedPeers) evict(p peer.ID) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	if m := cp.peers[p]; m != nil {
		m.hasSlot = false
	}
	cp.evicted[p] = time.Now()
}

// evictedWithin reports whether p was evicted less than d ago.
func (cp *connectedPeers) evictedWithin(d time.Duration, p peer.ID) bool {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	maps.DeleteFunc(cp.evicted, func(_ peer.ID, at time.Time) bool { return time.Since(at) >= d })
	_, recent := cp.evicted[p]
	return recent
}
