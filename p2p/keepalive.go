package p2p

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
	manet "github.com/multiformats/go-multiaddr/net"
	"github.com/multiformats/go-multistream"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// A connection can stay open although it no longer works: a router has forgotten it, an address has changed, or
// gossipsub has stopped sending to the peer. This file detects such connections. The remedy is always the same: all
// connections to the peer are closed, which resets libp2p's state on both sides, and both sides redial.

// Reasons to replace the connections to a peer.
var (
	errSilent      = errors.New("nothing arrives from it")
	errSuperseded  = errors.New("one of its connections is dead, although another works")
	errGossipStuck = errors.New("gossipsub no longer sends to it")
)

// maxGossipMisses is the number of consecutive checks in which a subscribed peer may be unknown to gossipsub.
const maxGossipMisses = 2

func duration(ms chain.Time) time.Duration { return time.Duration(ms) * time.Millisecond }

// health contains the evidence that the connections to a peer work.
type health struct {
	answered     map[network.Conn]time.Time // for each connection, when it opened or last answered a ping
	newest       time.Time                  // when the newest connection opened
	roundTrips   [2]time.Duration           // durations of the last two pings; 0 until the first is answered
	subscribed   bool                       // whether the peer has subscribed to tip claims
	gossipMisses int
}

// roundTrip returns the shorter one of the last two measurements, because a single ping may have been retransmitted.
func (h *health) roundTrip() time.Duration { return min(h.roundTrips[0], h.roundTrips[1]) }

// roundTripForTimeouts returns the round trip on which timeouts are based. Until the first ping is answered, that is
// the time for which it has been on its way.
func (h *health) roundTripForTimeouts() chain.Time {
	return chain.Time(cmp.Or(h.roundTrip(), time.Since(h.newest)).Milliseconds())
}

func (h *health) recordPingAnswer(c network.Conn, took time.Duration) {
	if _, open := h.answered[c]; !open {
		return
	}
	took = max(took, 1) // coarse clocks measure 0
	if h.roundTrip() == 0 {
		h.roundTrips[1] = took
	}
	h.answered[c], h.roundTrips = time.Now(), [2]time.Duration{h.roundTrips[1], took}
}

// check returns why the connections must be replaced, or nil. The parameter received is the time at which any data
// last arrived from the peer, which proves as much as a ping that is queued behind it. The parameter gossips says
// whether gossipsub sends to the peer.
func (h *health) check(received time.Time, gossips bool) error {
	limit := duration(timeouts.Silence(h.roundTripForTimeouts()))
	shortest, longest, local := age(h.newest), time.Duration(0), false
	for c, answered := range h.answered {
		if answered.Before(h.newest) && age(answered) > limit {
			return errSuperseded
		}
		shortest, longest = min(shortest, age(answered)), max(longest, age(answered))
		local = manet.IsIPLoopback(c.RemoteMultiaddr())
	}
	if longest-shortest > limit {
		return errSuperseded
	}
	if local {
		limit = duration(timeouts.LocalSilence())
	}
	h.gossipMisses++
	if gossips || !h.subscribed {
		h.gossipMisses = 0
	}
	switch {
	case min(shortest, age(received)) > limit:
		return errSilent
	case h.gossipMisses > maxGossipMisses:
		return errGossipStuck
	}
	return nil
}

// age returns the time since t. It also reads the wall clock, because the monotonic clock stops while the computer
// sleeps.
func age(t time.Time) time.Duration { return max(time.Since(t), time.Since(t.Round(0))) }

// responsivePeers returns the peers that have answered the latest ping, and receive our gossip.
func (cp *connectedPeers) responsivePeers() (list []peer.ID) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	for p, m := range cp.peers {
		answers := func(c network.Conn) bool { return age(m.health.answered[c]) <= duration(timeouts.Ping)+time.Second }
		if m.settled && m.health.subscribed && m.health.gossipMisses == 0 && slices.ContainsFunc(m.conns, answers) {
			list = append(list, p)
		}
	}
	return list
}

// RoundTrip returns the measured round trip to a connected peer, or 0 if it is not known.
func (n *Network) RoundTrip(p node.Peer) (measured time.Duration) {
	n.connected.withPeer(peer.ID(p), func(m *connectedPeer) { measured = m.health.roundTrip() })
	return measured
}

// replyTimeout returns the timeout for the first byte of a request from p, or of its answer. Pace.First applies to
// fast links.
func (n *Network) replyTimeout(p peer.ID) time.Duration {
	timeout := timeouts.ShortestReply
	n.connected.withPeer(p, func(m *connectedPeer) { timeout = timeouts.Reply(m.health.roundTripForTimeouts()) })
	return n.cfg.Pace.First + duration(timeout-timeouts.ShortestReply)
}

// Reconnect closes the connections to a peer, so that they are dialled again. Call it if they seem not to work.
func (n *Network) Reconnect(p node.Peer) { n.closePeer(peer.ID(p)) }

// reconnectBrokenPeers reconnects to the peers whose connections do not work.
func (n *Network) reconnectBrokenPeers() {
	gossiping := n.gossip.tip.ListPeers()
	for _, p := range n.host.Network().Peers() {
		received := n.traffic.trafficOf(p).lastIn
		var broken error
		n.connected.withPeer(p, func(m *connectedPeer) { broken = m.health.check(received, !m.joined || slices.Contains(gossiping, p)) })
		if broken != nil {
			n.log.Debug("reconnecting to a peer", "peer", p, "why", broken)
			n.closePeer(p)
		}
	}
}

// recordTipSubscription records whether a peer wants tip claims. gossipsub forgets this when its own stream to the peer
// ends, even if the subscription arrived on a newer connection, and the peer never repeats it.
func (n *Network) recordTipSubscription(from peer.ID, packet *pubsub.RPC) {
	for _, s := range packet.GetSubscriptions() {
		if n.tracer.topicNames[s.GetTopicid()] == "tip" {
			n.connected.withPeer(from, func(m *connectedPeer) { m.health.subscribed = s.GetSubscribe() })
		}
	}
}

// keepPinging pings the peer on one connection until that is closed.
func (n *Network) keepPinging(c network.Conn) {
	ticker := time.NewTicker(duration(timeouts.Ping))
	defer ticker.Stop()
	for !c.IsClosed() {
		sent := time.Now()
		if err := n.ping(c); err == nil {
			took := time.Since(sent)
			n.host.Peerstore().RecordLatency(c.RemotePeer(), took)
			n.connected.withPeer(c.RemotePeer(), func(m *connectedPeer) { m.health.recordPingAnswer(c, took) })
		}
		select {
		case <-n.ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// ping sends one ping and waits for the answer. Unlike libp2p's client, it lets the caller choose the connection.
func (n *Network) ping(c network.Conn) error {
	ctx, cancel := context.WithTimeout(n.ctx, duration(timeouts.Reply(timeouts.LongestRoundTrip)))
	defer cancel()
	s, err := openOn(ctx, c, ping.ID)
	if err != nil {
		return err
	}
	data := make([]byte, ping.PingSize)
	if _, err = s.Write(data); err == nil {
		_, err = io.ReadFull(s, data)
	}
	if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) { // a refusal is also an answer
		return nil
	}
	return err
}

// openOn opens a stream on the given connection, without waiting for the peer's consent. The stream is reset when ctx
// ends.
func openOn(ctx context.Context, c network.Conn, id protocol.ID) (io.ReadWriter, error) {
	s, err := c.NewStream(ctx)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = s.Reset() })
	return multistream.NewMSSelect(s, id), s.SetProtocol(id)
}
