package sim

import (
	"fmt"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// oneFault is the unit of peerFaults.count, which is a fixed-point number.
const oneFault = 1 << 32

// peerFaults is what a host's process remembers about a peer that has violated the protocol. It follows the rules of
// package p2p for a persistent peer, because all peers in a lab are persistent.
type peerFaults struct {
	count       int64      // number of faults at the time of the latest one; decays from then on
	at          chain.Time // time of the latest fault
	bannedUntil chain.Time
}

func (f peerFaults) decayedCount(now chain.Time) int64 {
	halvings, rest := (now-f.at)/timeouts.FaultHalfLife, (now-f.at)%timeouts.FaultHalfLife
	return f.count << 24 / int64(exp2(uint64(rest<<32/timeouts.FaultHalfLife))>>8) >> halvings
}

func (h *host) bans(peer *host) bool { return h.n.now < h.faults[peer.id].bannedUntil }

// countPeerFault counts a fault of a peer, and bans the peer after timeouts.MaxFaults recent faults.
func (h *host) countPeerFault(p node.Peer, why error) {
	id, known := h.n.names[p]
	if !known || h.bans(h.n.hosts[id]) {
		return
	}
	if h.faults == nil {
		h.faults = map[int32]peerFaults{}
	}
	h.n.trackFault()
	count := h.faults[id].decayedCount(h.n.now) + oneFault
	h.faults[id] = peerFaults{count: count, at: h.n.now}
	if count > timeouts.MaxFaults*oneFault-oneFault/10 { // as in p2p, a tenth of a fault may have decayed
		h.ban(h.n.hosts[id], why)
	}
}

// ban disconnects a peer, and dials it again once the ban has ended.
func (h *host) ban(peer *host, why error) {
	h.faults[peer.id] = peerFaults{bannedUntil: h.n.now + timeouts.Cooldown}
	if w := h.n.cfg.Watch; w != nil {
		w.Banned(int(h.id), h.n.now, peer.Name, fmt.Sprint(why))
	}
	if l := h.n.linkBetween(h.id, peer.id); l != nil {
		h.n.disconnect(l)
		h.n.scheduleAfter(timeouts.Cooldown, func() { h.n.scheduleConnect(l) })
	}
}
