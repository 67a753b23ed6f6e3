package p2p

import (
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/metrics"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"golang.org/x/time/rate"
)

// Traffic holds numbers of bytes received and sent since the node started.
type Traffic struct{ In, Out int64 }

// bandwidthReporter counts the bytes on streams, by peer and by protocol. libp2p's own counter is used only for
// protocols, because it never forgets a peer (TrimIdle in go-flow-metrics v0.3.0 removes nothing).
type bandwidthReporter struct {
	*metrics.BandwidthCounter

	// charges a peer for received data, and blocks until the data may be processed; nil if there is no rate limit
	charge atomic.Pointer[func(of protocol.ID, from peer.ID, bytes int)]

	mu    sync.Mutex
	peers map[peer.ID]peerTraffic // guarded by mu; traffic of the connected peers
	all   Traffic                 // guarded by mu; total traffic, including that of disconnected peers
}

// peerTraffic holds the traffic with one peer, and when bytes were last received and sent.
type peerTraffic struct {
	Traffic
	lastIn, lastOut time.Time
}

func newBandwidthReporter() *bandwidthReporter {
	return &bandwidthReporter{BandwidthCounter: metrics.NewBandwidthCounter(), peers: map[peer.ID]peerTraffic{}}
}

const anyone = peer.ID("")

// LogSentMessageStream implements metrics.Reporter.
func (r *bandwidthReporter) LogSentMessageStream(size int64, of protocol.ID, to peer.ID) {
	r.BandwidthCounter.LogSentMessageStream(size, of, anyone)
	r.add(to, Traffic{Out: size})
}

// LogRecvMessageStream implements metrics.Reporter. libp2p calls it after reading data and before processing it, so
// it can delay the processing by blocking.
func (r *bandwidthReporter) LogRecvMessageStream(size int64, of protocol.ID, from peer.ID) {
	r.BandwidthCounter.LogRecvMessageStream(size, of, anyone)
	r.add(from, Traffic{In: size})
	if charge := r.charge.Load(); charge != nil {
		(*charge)(of, from, int(size))
	}
}

func (r *bandwidthReporter) add(p peer.ID, more Traffic) {
	r.mu.Lock()
	defer r.mu.Unlock()
	t, now := r.peers[p], time.Now()
	t.Traffic = Traffic{t.In + more.In, t.Out + more.Out}
	if more.In > 0 {
		t.lastIn = now
	}
	if more.Out > 0 {
		t.lastOut = now
	}
	r.peers[p] = t
	r.all = Traffic{r.all.In + more.In, r.all.Out + more.Out}
}

func (r *bandwidthReporter) trafficOf(p peer.ID) peerTraffic {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.peers[p]
}

// retainOnly retains only the counters of connected peers.
func (r *bandwidthReporter) retainOnly(here func(peer.ID) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.peers, func(p peer.ID, _ peerTraffic) bool { return !here(p) })
}

// Traffic returns the number of bytes on all streams since the start, including streams to peers that have
// disconnected. It returns zeros if NewOn was used.
func (n *Network) Traffic() Traffic {
	n.traffic.mu.Lock()
	defer n.traffic.mu.Unlock()
	return n.traffic.all
}

// ByProtocol returns the number of bytes on all streams, keyed by protocol id. It returns an empty map if NewOn was
// used.
func (n *Network) ByProtocol() map[string]Traffic {
	all := map[string]Traffic{}
	for name, s := range n.traffic.GetBandwidthByProtocol() {
		all[string(name)] = Traffic{s.TotalIn, s.TotalOut}
	}
	return all
}

// ByTopic returns the number of payload bytes in gossip messages, including duplicates. The keys are tx, block, tip
// and, on a network with validators, votes.
func (n *Network) ByTopic() map[string]Traffic {
	n.tracer.mu.Lock()
	defer n.tracer.mu.Unlock()
	return maps.Clone(n.tracer.bytes)
}

// gossipTracer counts the bytes of gossip messages, and tracks which peers sent messages that were dropped.
type gossipTracer struct {
	connected  *connectedPeers
	tips       *tipQueue
	meshes     meshes
	topicNames map[string]string // maps the full name of a topic to tx, block, tip or votes
	log        *slog.Logger
	signers    *rate.Limiter // limits the warnings of signed messages, which each new connection can cause

	mu    sync.Mutex
	bytes map[string]Traffic // guarded by mu; the key is tx, block, tip or votes
}

func newGossipTracer(r *connectedPeers, names []string, log *slog.Logger) *gossipTracer {
	t := &gossipTracer{connected: r, topicNames: map[string]string{}, log: log, bytes: map[string]Traffic{}}
	t.signers = rate.NewLimiter(rate.Every(peerLineEvery), peerLineBurst)
	for i, what := range []string{"tx", "block", "tip", "votes"}[:len(names)] {
		t.topicNames[names[i]] = what
		t.bytes[what] = Traffic{}
	}
	return t
}

// RecvRPC implements pubsub.RawTracer.
func (t *gossipTracer) RecvRPC(r *pubsub.RPC) {
	t.countTopicTraffic(r, func(s *Traffic, n int64) { s.In += n })
}

// SendRPC implements pubsub.RawTracer.
func (t *gossipTracer) SendRPC(r *pubsub.RPC, _ peer.ID) {
	t.countTopicTraffic(r, func(s *Traffic, n int64) { s.Out += n })
}

// RejectMessage implements pubsub.RawTracer. If transactions were dropped because too many messages arrived at once,
// it notifies the Handler, since gossip does not send them again. If a message was dropped because it is signed,
// RejectMessage logs a warning: our protocol has no signed messages.
func (t *gossipTracer) RejectMessage(m *pubsub.Message, why string) {
	from := m.ReceivedFrom
	switch why {
	case pubsub.RejectValidationQueueFull, pubsub.RejectValidationThrottled:
		if t.topicNames[m.GetTopic()] == "tx" {
			t.connected.notifyMissedTxs(from)
		}
	case pubsub.RejectUnexpectedSignature, pubsub.RejectUnexpectedAuthInfo:
		if t.connected.markSignsGossip(from) && t.signers.Allow() {
			t.log.Warn("a peer signs its gossip messages, so all nodes drop them: it must set "+SigningCure, "peer", from)
		}
	}
}

// SigningCure names the gossipsub options that disable signatures. Peers with gossipsub's defaults sign their
// messages, and must set these options.
const SigningCure = "gossipsub's WithMessageSignaturePolicy(StrictNoSign) and WithNoAuthor()"

func (t *gossipTracer) countTopicTraffic(r *pubsub.RPC, add func(*Traffic, int64)) {
	for _, m := range r.GetPublish() {
		what, ours := t.topicNames[m.GetTopic()]
		if !ours {
			continue // skip messages on unknown topics, which any peer can send
		}
		t.mu.Lock()
		s := t.bytes[what]
		add(&s, int64(len(m.GetData())))
		t.bytes[what] = s
		t.mu.Unlock()
	}
}
