package daemon

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"cairn/chain"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

// census knows which nodes count towards agreement, and what they are called. It is safe for concurrent use.
type census struct {
	loop  *loop
	store Store
	log   *slog.Logger
	life  context.Context
	net   func() *p2p.Network
	room  func() error // returns an error if the disk is full

	roster    roster
	dismissed dismissedPeers
}

// member is a connected peer, a peer that counts towards agreement although it is not connected, or a distant node.
type member struct {
	rpc.Opinion               // lacks the tip and the depth
	id          node.Peer     // equal to the field Peer if the peer's id is unknown
	addrs       []string      // addresses under which the peer is persistent
	ping        time.Duration // average round-trip time
}

// members returns the members, sorted by name. Connected peers that do not count have never claimed a tip.
func (c *census) members() []member {
	now := c.loop.time.now(time.Now())
	_ = c.loop.callReadOnly(c.life, c.update)
	c.recordAgents()
	connected, persistent, entries := c.net().Peers(), c.persistentPeers(), c.roster.entries()
	all := map[node.Peer]member{}
	for id, e := range entries {
		m := member{id: id, Opinion: rpc.Opinion{Peer: e.Name, Agent: e.Agent, Age: seconds(max(now-e.Heard, 1))}}
		m.Distant = e.Distant
		if e.Lost != 0 {
			m.Expires = seconds(max(vanishedLife-e.Absent, 1))
		}
		all[id] = m
	}
	for _, w := range persistent {
		m := memberOf(all, w.Peer)
		if w.Peer == "" {
			m = member{id: node.Peer(w.Addr), Opinion: rpc.Opinion{Peer: w.Addr}}
		}
		m.Distant, m.Expires, m.addrs = false, 0, append(m.addrs, w.Addr)
		all[m.id] = m
	}
	for _, id := range counted(entries, persistent) {
		m := all[id]
		m.Counted = true
		all[id] = m
	}
	for _, p := range connected {
		m := memberOf(all, p.Peer)
		m.Agent, m.Connected, m.ping = p.Agent, true, p.Latency
		all[m.id] = m
	}
	return slices.SortedFunc(maps.Values(all), func(a, b member) int { return cmp.Compare(a.Peer, b.Peer) })
}

// memberOf returns the member with the given id, or a new one.
func memberOf(all map[node.Peer]member, id node.Peer) member {
	if m, known := all[id]; known {
		return m
	}
	return member{id: id, Opinion: rpc.Opinion{Peer: p2p.Name(id)}}
}

// counted is the only definition of which peers count towards agreement: those in the roster that are not distant, and
// the persistent peers. A peer whose id is unknown is represented by its address.
func counted(roster map[node.Peer]rosterEntry, persistent []p2p.PersistentPeer) (list []node.Peer) {
	for id, e := range roster {
		if !e.Distant {
			list = append(list, id)
		}
	}
	for _, w := range persistent {
		list = append(list, cmp.Or(w.Peer, node.Peer(w.Addr)))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// countedPeers returns the peers that count towards agreement.
func (c *census) countedPeers() []node.Peer {
	_ = c.loop.callReadOnly(c.life, c.update)
	return c.roster.agreementPeers(c.persistentPeers())
}

// persistentPeers returns the persistent peers that the user has not dismissed.
func (c *census) persistentPeers() []p2p.PersistentPeer {
	return c.dismissed.filterAndExpire(c.net().PersistentPeers())
}

// recordAgents records the user agents of connected peers, so that these peers can be named after they have left.
func (c *census) recordAgents() { c.roster.recordAgents(c.net().Agents()) }

// update runs in the event loop.
func (c *census) update(now chain.Time) {
	c.roster.update(now, c.loop.node.Claims(), c.loop.sync)
}

// Dismiss implements rpc.Dismisser.
func (b networkBackend) Dismiss(peer string) (names []string) {
	for _, m := range b.d.census.members() {
		if m.Missing() && (peer == "" || peer == m.Peer || slices.Contains(m.addrs, peer)) {
			b.d.census.roster.remove(m.id)
			b.d.census.dismissed.add(m.addrs)
			names = append(names, m.Peer)
		}
	}
	signal(b.d.eventsPending)
	return names
}

// dismissedPeers contains the addresses of the persistent peers that the user has dismissed. The node still dials
// them, and they count again once they have returned, or after a restart. The zero value is ready to use.
type dismissedPeers struct {
	mu    sync.Mutex
	addrs []string // guarded by mu
}

func (d *dismissedPeers) add(addrs []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.addrs = append(d.addrs, addrs...)
}

// filterAndExpire returns those persistent peers that are not dismissed. Its argument must list all persistent peers:
// it ends the dismissal of those that are connected again, or no longer listed.
func (d *dismissedPeers) filterAndExpire(all []p2p.PersistentPeer) (counted []p2p.PersistentPeer) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var still []string
	for _, w := range all {
		if !w.Connected && slices.Contains(d.addrs, w.Addr) {
			still = append(still, w.Addr)
		} else {
			counted = append(counted, w)
		}
	}
	d.addrs = still
	return counted
}
