package p2p

import (
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"

	"cairn/node"
)

// connectedPeers tracks the open connections, and which peers speak our protocol. It queues calls to the Handler
// under the lock, which keeps them in order. They are made later, so that libp2p does not have to wait for the
// Handler.
type connectedPeers struct {
	settle time.Duration // how long a new peer may take to join all gossip meshes
	topics int           // number of gossip topics; set before gossip starts
	wakeUp chan struct{} // receives an element when a notification is queued

	agentOf func(peer.ID) string // returns a peer's user agent; called under mu

	mu    sync.Mutex
	peers map[peer.ID]*connectedPeer // connected peers; guarded by mu
	queue []notification             // queued notifications, oldest first; guarded by mu

	evicted map[peer.ID]time.Time // when each peer was evicted; guarded by mu
}

type connectedPeer struct {
	conns       []network.Conn // open connections, at least one
	since       time.Time
	speaks      bool            // whether the peer speaks our protocol
	silentSince time.Time       // when we learned that the peer does not speak our protocol; zero if we have not
	identified  bool            // whether the peer has sent the list of its protocols
	meshes      map[string]bool // topics whose gossip mesh the peer has joined
	signs       bool            // whether the peer signs its gossip messages, which are therefore dropped
	compared    bool            // whether the request for the peer's rules has ended
	missed      bool            // whether a wasMissed notification for the peer is in the queue
	updated     bool            // whether a wasUpdated notification for the peer is in the queue

	joined  bool // whether a call of Handler.Joined was queued; this happens once the peer speaks our protocol and has a slot
	waited  bool // whether the maximum time for joining the gossip meshes has passed
	settled bool // whether a call of Handler.Settled was queued; this happens once the peer is in all gossip meshes or has waited long enough

	hasSlot   bool
	dismissed bool // whether the peer said goodbye as it shut down, or we are disconnecting it because we do not want it
	health    health
}

// notification is a queued change of a peer, which most often leads to a call of the Handler.
type notification struct {
	peer peer.ID
	kind notificationKind

	// The log needs these of a peer that has joined or left. They may be unknown by the time of the delivery, which a
	// long reorganisation can delay: libp2p forgets a peer a minute after its last connection.
	agent string
	ip    netip.Addr // only for hasJoined
}

// notificationKind says how the state of a peer has changed.
type notificationKind int

const (
	hasJoined notificationKind = iota
	hasSettled
	hasLeft
	hasVanished
	wasMissed
	wasUpdated // the peer has described itself again after it joined; the Handler is not called
)

func newConnectedPeers(settle time.Duration) *connectedPeers {
	return &connectedPeers{
		settle: settle, topics: topicCount, wakeUp: make(chan struct{}, 1), agentOf: func(peer.ID) string { return "" },
		peers: map[peer.ID]*connectedPeer{}, evicted: map[peer.ID]time.Time{},
	}
}

// recordOpenedConn records a new connection. If stays is true, we keep the connection, and its peer occupies a slot.
func (cp *connectedPeers) recordOpenedConn(c network.Conn, stays bool) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	m := cp.addConnLocked(c)
	m.hasSlot = m.hasSlot || stays
	cp.queueDueNotifications(c.RemotePeer(), m)
}

// countUsedSlots returns the number of peers of each kind that occupy a slot. It calls the given function to find out
// whether a peer is persistent.
func (cp *connectedPeers) countUsedSlots(named func(peer.ID) bool) (n connCounts) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	for p, m := range cp.peers {
		if !m.hasSlot {
			continue
		}
		n.all++
		switch c := outboundConn(m.conns); {
		case named(p):
		case c == nil:
			n.inbound++
		default:
			n.netGroups = append(n.netGroups, netGroup(c.RemoteMultiaddr()))
		}
	}
	return n
}

// countConns returns the number of open connections to p, or 0 if p has no slot.
func (cp *connectedPeers) countConns(p peer.ID) (n int) {
	cp.withPeer(p, func(m *connectedPeer) {
		if m.hasSlot {
			n = len(m.conns)
		}
	})
	return n
}

// addConnLocked adds a connection and returns the entry of its peer, which it creates if necessary. The caller must
// hold mu.
func (cp *connectedPeers) addConnLocked(c network.Conn) *connectedPeer {
	m := cp.peers[c.RemotePeer()]
	if m == nil {
		m = &connectedPeer{since: time.Now(), meshes: map[string]bool{}, health: health{answered: map[network.Conn]time.Time{}}}
		cp.peers[c.RemotePeer()] = m
	}
	if !slices.Contains(m.conns, c) {
		m.conns, m.health.newest = append(m.conns, c), time.Now()
		m.health.answered[c] = m.health.newest
	}
	return m
}

// removeConn removes a connection. It reports whether this was the last connection to its peer. If so, it also reports
// whether the peer had settled, and returns an error if the peer did not speak our protocol.
func (cp *connectedPeers) removeConn(c network.Conn) (last, settled bool, useless error) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	p := c.RemotePeer()
	m := cp.peers[p]
	if m == nil {
		return false, false, nil
	}
	m.conns = slices.DeleteFunc(m.conns, func(o network.Conn) bool { return o == c })
	delete(m.health.answered, c)
	if len(m.conns) > 0 {
		return false, false, nil
	}
	delete(cp.peers, p)
	switch {
	case m.joined && !m.dismissed:
		cp.queueNotification(notification{peer: p, kind: hasVanished, agent: cp.agentOf(p)})
	case m.joined:
		cp.queueNotification(notification{peer: p, kind: hasLeft, agent: cp.agentOf(p)})
	}
	if m.identified && !m.speaks {
		useless = m.uselessReason()
	}
	return true, m.settled, useless
}

// uselessReason returns the reason why a peer that does not speak our protocol is of no use to us.
func (p *connectedPeer) uselessReason() error {
	if len(p.meshes) > 0 {
		return ErrNoSync
	}
	return ErrOtherNetwork
}

// markSignsGossip records that a peer signs its gossip messages. It returns false if we already knew that.
func (cp *connectedPeers) markSignsGossip(p peer.ID) (fresh bool) {
	cp.withPeer(p, func(m *connectedPeer) {
		fresh = !m.signs
		m.signs = true
	})
	return fresh
}

// recordIdentifyResult records whether a peer speaks our protocol, according to a description of itself. libp2p may
// report that before it reports the connection. A peer sends another whenever its protocols or addresses change, and
// the first may lack both if the peer has just started.
func (cp *connectedPeers) recordIdentifyResult(c network.Conn, speaks bool) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	if c.IsClosed() {
		return
	}
	m := cp.addConnLocked(c)
	if m.joined && !m.updated {
		m.updated = true
		cp.queueNotification(notification{peer: c.RemotePeer(), kind: wasUpdated})
	}
	m.identified = true
	cp.setSpeaksOurProtocol(c.RemotePeer(), m, speaks)
}

// recordProtocolUpdate records whether a connected peer speaks our protocol, as reported by libp2p.
func (cp *connectedPeers) recordProtocolUpdate(p peer.ID, speaks bool) {
	cp.withPeer(p, func(m *connectedPeer) { cp.setSpeaksOurProtocol(p, m, speaks) })
}

// setSpeaksOurProtocol records whether a peer speaks our protocol. The caller must hold mu.
func (cp *connectedPeers) setSpeaksOurProtocol(p peer.ID, m *connectedPeer, speaks bool) {
	switch {
	case m.speaks:
	case speaks:
		m.speaks = true
		cp.queueDueNotifications(p, m)
	case m.silentSince.IsZero():
		m.silentSince = time.Now()
	}
}

// recordMeshJoin records that p has joined our gossip mesh for a topic.
func (cp *connectedPeers) recordMeshJoin(p peer.ID, topic string) {
	cp.withPeer(p, func(m *connectedPeer) {
		m.meshes[topic] = true
		cp.queueDueNotifications(p, m)
	})
}

// endMeshWait records that a peer's time for joining the gossip meshes is over. The peer then settles even if it is not
// in all of them, because both sides may have enough members. It then gets our messages from other peers.
func (cp *connectedPeers) endMeshWait(p peer.ID, m *connectedPeer) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	if cp.peers[p] == m {
		m.waited = true
		cp.queueDueNotifications(p, m)
	}
}

// queueDueNotifications queues the notifications that are due for p. A peer joins when it speaks our protocol and has a
// slot. It settles when it is in all gossip meshes or has waited long enough. Each happens once. The caller must hold
// mu.
func (cp *connectedPeers) queueDueNotifications(p peer.ID, m *connectedPeer) {
	if !m.joined && m.speaks && m.hasSlot {
		m.joined = true
		cp.queueNotification(notification{peer: p, kind: hasJoined, agent: cp.agentOf(p), ip: remoteIP(m.conns[0])})
		time.AfterFunc(cp.settle, func() { cp.endMeshWait(p, m) })
	}
	if m.joined && !m.settled && (m.waited || len(m.meshes) >= cp.topics) {
		m.settled = true
		cp.queueNotification(notification{peer: p, kind: hasSettled})
	}
}

// notifyMissedTxs notifies the Handler that transactions from p may have been lost. It does nothing if an earlier
// notification is still in the queue.
func (cp *connectedPeers) notifyMissedTxs(p peer.ID) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	if m := cp.peers[p]; m != nil && m.joined && !m.missed {
		m.missed = true
		cp.queueNotification(notification{peer: p, kind: wasMissed})
	}
}

// queueNotification queues a notification. The caller must hold mu.
func (cp *connectedPeers) queueNotification(what notification) {
	cp.queue = append(cp.queue, what)
	signal(cp.wakeUp)
}

func (cp *connectedPeers) popNotification() (notification, bool) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	if len(cp.queue) == 0 {
		return notification{}, false
	}
	what := cp.queue[0]
	cp.queue = cp.queue[1:]
	if m := cp.peers[what.peer]; m != nil {
		switch what.kind {
		case wasMissed:
			m.missed = false
		case wasUpdated:
			m.updated = false
		}
	}
	return what, true
}

func (cp *connectedPeers) isConnected(p peer.ID) bool {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	return cp.peers[p] != nil
}

// isIdentifyOverdue reports whether p has been connected for over a second, but has not listed its protocols.
func (cp *connectedPeers) isIdentifyOverdue(p peer.ID) (yes bool) {
	cp.withPeer(p, func(m *connectedPeer) { yes = !m.speaks && m.silentSince.IsZero() && time.Since(m.since) > time.Second })
	return yes
}

func (cp *connectedPeers) hasJoined(p peer.ID) (joined bool) {
	cp.withPeer(p, func(m *connectedPeer) { joined = m.joined })
	return joined
}

// settledConn returns the oldest connection to p, or nil if p has not settled or is about to leave.
func (cp *connectedPeers) settledConn(p peer.ID) (c network.Conn) {
	cp.withPeer(p, func(m *connectedPeer) {
		if m.settled && !m.dismissed {
			c = m.conns[0]
		}
	})
	return c
}

// remoteIP returns the IP address of the oldest connection to p, or the zero value if there is none.
func (cp *connectedPeers) remoteIP(p peer.ID) (ip netip.Addr) {
	cp.withPeer(p, func(m *connectedPeer) { ip = remoteIP(m.conns[0]) })
	return ip
}

// remoteIP returns the zero value if a connection has no IP address.
func remoteIP(c network.Conn) netip.Addr {
	ip, _ := ipOf(c.RemoteMultiaddr())
	return ip
}

// withPeer calls f with the entry of p, if p is connected.
func (cp *connectedPeers) withPeer(p peer.ID, f func(*connectedPeer)) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	if m := cp.peers[p]; m != nil {
		f(m)
	}
}

// lackingOurProtocol returns the connected peers that do not speak our protocol, each with the reason. It omits a peer
// until the given time has passed since we learned this.
func (cp *connectedPeers) lackingOurProtocol(patience time.Duration) map[peer.ID]error {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	all := map[peer.ID]error{}
	for p, m := range cp.peers {
		if !m.speaks && !m.silentSince.IsZero() && time.Since(m.silentSince) >= patience {
			all[p] = m.uselessReason()
		}
	}
	return all
}

// joinedPeers returns the peers that speak our protocol and have a slot, each with its oldest connection.
func (cp *connectedPeers) joinedPeers() map[peer.ID]peerConn {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	all := map[peer.ID]peerConn{}
	for p, m := range cp.peers {
		if m.joined {
			all[p] = peerConn{m.conns[0], m.since, m.signs}
		}
	}
	return all
}

type peerConn struct {
	conn  network.Conn
	since time.Time
	signs bool
}

// watchConnections starts to track connections and to notify the Handler of changes. It does not block.
func (n *Network) watchConnections() error {
	sub, err := n.host.EventBus().Subscribe([]any{
		new(event.EvtPeerIdentificationCompleted),
		new(event.EvtPeerIdentificationFailed),
	}, eventbus.BufSize(256))
	if err != nil {
		return err
	}
	n.host.Network().Notify(&network.NotifyBundle{ConnectedF: n.handleConnOpened, DisconnectedF: n.handleConnClosed})
	for _, c := range n.host.Network().Conns() { // connections that were opened before NewOn was called
		n.handleConnOpened(n.host.Network(), c)
		n.connected.recordProtocolUpdate(c.RemotePeer(), n.supportsSyncProtocol(c.RemotePeer()))
	}
	n.tasks.run(func() { n.readIdentifyEvents(sub) })
	n.tasks.run(n.deliverNotifications)
	return nil
}

func (n *Network) handleConnClosed(_ network.Network, c network.Conn) {
	p := c.RemotePeer()
	last, settled, useless := n.connected.removeConn(c)
	if useless != nil { // the peer left before we disconnected it for not speaking our protocol
		n.logUselessPeer(p, remoteIP(c), useless)
	}
	if last {
		n.dialer.recordClosedConn(c)
		n.addrBook.markSeen(outboundAddr(c))
		n.addrBook.scheduleRedial(p)
		n.dialer.scheduleRedial(p, settled)
	}
}

func (n *Network) readIdentifyEvents(sub event.Subscription) {
	defer sub.Close()
	for {
		select {
		case <-n.ctx.Done():
			return
		case e := <-sub.Out():
			n.handleIdentifyEvent(e)
		}
	}
}

// deliverNotifications calls the handler for each queued notification, one at a time.
func (n *Network) deliverNotifications() {
	for {
		select {
		case <-n.ctx.Done():
			return
		case <-n.connected.wakeUp:
		}
		for what, ok := n.connected.popNotification(); ok && n.ctx.Err() == nil; what, ok = n.connected.popNotification() {
			n.notifyHandler(what)
		}
	}
}

func (n *Network) notifyHandler(what notification) {
	p := node.Peer(what.peer)
	switch what.kind {
	case hasJoined:
		n.dialer.setUselessReason(what.peer, nil)
		n.dialer.recordClaimedAddrs(what.peer, n.host.Peerstore().Addrs(what.peer))
		n.logPeerChange("connected to a peer", what) // before the lines about its blocks
		n.handler.Joined(p)
		if n.cfg.Params != nil {
			n.tasks.run(func() { n.compareRules(what.peer) })
		}
	case hasSettled:
		n.rememberPeer(what.peer)
		n.handler.Settled(p)
	case hasLeft:
		n.addrBook.setDialBackAddrs(what.peer, nil)
		n.bans.forgetIP(what.peer)
		n.logPeerChange("a peer has left", what)
		n.handler.Left(p, false)
	case hasVanished:
		n.logPeerChange("lost a peer", what)
		n.handler.Left(p, true)
	case wasMissed:
		n.handler.Missed(p)
	case wasUpdated:
		n.dialer.recordClaimedAddrs(what.peer, n.host.Peerstore().Addrs(what.peer))
		n.updateDialBackAddrs(what.peer)
	}
}
