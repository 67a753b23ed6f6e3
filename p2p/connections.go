package p2p

import (
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/node"
)

// Connection limits. A node has --max-peers slots for peers, and refuses all connections beyond that number
// (refusal.go). Some slots are reserved for outbound peers that the node chooses, each from a different address
// range. Otherwise, an attacker who takes all slots could isolate the node and feed it his own chain (Heilman et al.,
// "Eclipse Attacks on Bitcoin's Peer-to-Peer Network", 2015). When inbound peers occupy all slots open to them, a new
// peer can replace one of them (eviction.go). libp2p's connection manager is not used: above a certain number of
// connections, it closes some even if no new peer needs a slot.

// slots holds the maximum number of peers of each kind.
type slots struct {
	all      int // maximum number of peers
	outbound int // maximum number of outbound peers from the address book
	reserved int // number of slots that inbound peers cannot take
}

func newSlots(maxPeers int) slots {
	return slots{all: maxPeers, outbound: min(maxOutbound, maxPeers), reserved: min(maxOutbound, maxPeers/4)}
}

// connCounts counts the peers that occupy a slot. Persistent peers are included only in the field all.
type connCounts struct {
	all       int
	inbound   int
	netGroups []string // address range of each outbound peer
}

// hasFreeInbound reports whether there is a slot for another inbound peer.
func (s slots) hasFreeInbound(c connCounts) bool {
	return c.all < s.all && c.inbound < s.all-s.reserved
}

// countFreeOutbound returns how many more peers from the address book the node may dial.
func (s slots) countFreeOutbound(c connCounts) int {
	return min(s.outbound-len(c.netGroups), s.all-c.all)
}

// outboundConn returns the first connection that we dialled, or nil if the peer dialled all of them. Both sides may
// dial at the same time, so a peer can have connections of both kinds.
func outboundConn(conns []network.Conn) network.Conn {
	for _, c := range conns {
		if c.Stat().Direction == network.DirOutbound {
			return c
		}
	}
	return nil
}

// Chose reports whether this node or its user chose to connect to p: either we dialled p, or p is a persistent peer.
func (n *Network) Chose(p node.Peer) bool {
	return n.gater.isPersistent(peer.ID(p)) || outboundConn(n.host.Network().ConnsToPeer(peer.ID(p))) != nil
}

// findSlot finds a slot for a peer with a new connection. If an inbound peer must be evicted to free the slot,
// findSlot returns the id of that peer. If there is no slot, it returns ErrFull.
func (n *Network) findSlot(p peer.ID, d network.Direction) (evict peer.ID, err error) {
	inbound := d == network.DirInbound
	if open := n.connected.countConns(p); open > 0 {
		if inbound && open >= maxConnsEach {
			return "", ErrFull
		}
		return "", nil
	}
	counts, grace := n.connected.countUsedSlots(n.gater.isPersistent), n.cfg.Pace.Grace
	chosen := !inbound || n.gater.isPersistent(p)
	switch {
	case chosen && counts.all < n.slots.all, !chosen && n.slots.hasFreeInbound(counts):
		return "", nil
	case chosen:
		grace = 0
	case n.connected.evictedWithin(n.cfg.Pace.Return, p):
		return "", ErrFull
	}
	evict = n.connected.chooseInboundToEvict(grace, n.gater.isPersistent, n.misbehaviour.gossipScore)
	if evict == "" && !chosen {
		return "", ErrFull
	}
	return evict, nil
}

// admitConn records a new connection and decides whether to keep it. If not, the error says why, and the caller must
// close the connection. If another peer is evicted to free a slot, admitConn returns the id of that peer, which the
// caller must disconnect.
func (n *Network) admitConn(c network.Conn) (evicted peer.ID, refused error) {
	n.admission.Lock()
	defer n.admission.Unlock()
	refused = n.gater.checkMayConnect(c.RemotePeer(), c.RemoteMultiaddr())
	if refused == nil {
		evicted, refused = n.findSlot(c.RemotePeer(), c.Stat().Direction)
	}
	n.connected.recordOpenedConn(c, refused == nil)
	if evicted != "" {
		n.connected.evict(evicted)
	}
	return evicted, refused
}

func (n *Network) handleConnOpened(_ network.Network, c network.Conn) {
	evicted, refused := n.admitConn(c)
	if refused != nil {
		_ = c.CloseWithError(refusalCode(refused))
	} else {
		n.tasks.run(func() { n.keepPinging(c) })
	}
	if evicted != "" {
		n.log.Debug("evicting a peer", "peer", evicted, "for", c.RemotePeer())
		n.tasks.run(func() { n.closePeer(evicted) })
	}
}
