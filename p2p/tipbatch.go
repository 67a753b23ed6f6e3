package p2p

import (
	"context"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/node"
)

// In a large network, most of the cost of a tip claim is that it wakes every node several times. Claims that are not
// urgent therefore have a topic of their own, without a mesh. A node collects them, and sends them to each peer in one
// packet. Each message consists of a prefix and a signed claim.

const (
	batchedTopic = "tip/2"
	heldUnit     = 100 * time.Millisecond

	holdEach = 2 * time.Second // maximum time for which one relay holds a claim
	holdAll  = 4 * time.Second // maximum time for which all relays together hold a claim on purpose
	maxHeld  = 8 * time.Second // a claim that was held for longer, for example by a suspended relay, is dropped
)

// tipPrefix precedes a signed claim. It is not signed, so a relay must not be able to do harm with it.
type tipPrefix struct {
	relay  bool          // whether the receiver should relay the claim; only the author may refuse
	held   time.Duration // for how long relays have held the claim
	served []shortPeer   // peers to which the author itself sends the claim; only the author may list any
}

// shortPeer contains the last bytes of a peer id.
type shortPeer [8]byte

func shorten(p peer.ID) (short shortPeer) {
	copy(short[:], p[max(len(p)-len(short), 0):])
	return short
}

func (p tipPrefix) encode() []byte {
	served := p.served[:min(len(p.served), math.MaxUint8)]
	b := []byte{0, byte(p.held.Round(heldUnit) / heldUnit), byte(len(served))}
	if p.relay {
		b[0] = 1
	}
	for _, short := range served {
		b = append(b, short[:]...)
	}
	return b
}

// splitTip splits a message into its prefix and its claim. The claim is empty if the prefix is incomplete.
func splitTip(data []byte) (p tipPrefix, signed []byte) {
	const fixed, each = 3, len(shortPeer{})
	if len(data) < fixed || len(data) < fixed+each*int(data[2]) {
		return p, nil
	}
	end := fixed + each*int(data[2])
	p = tipPrefix{relay: data[0] != 0, held: min(time.Duration(data[1])*heldUnit, maxHeld)}
	for short := range slices.Chunk(data[fixed:end], each) {
		p.served = append(p.served, shortPeer(short))
	}
	return p, data[end:]
}

func isBatchedTip(m *pb.Message) bool { return strings.HasSuffix(m.GetTopic(), batchedTopic) }

// queuedTip is a claim that waits for the next batch.
type queuedTip struct {
	prefix  tipPrefix // its field held does not include the time since arrived
	signed  []byte
	counter uint64
	arrived time.Time
	due     time.Time
	holders []shortPeer // peers that do not need it from us
}

// tipQueue contains the newest unsent claim of each author. tipClaimLimits bounds the number of authors.
type tipQueue struct {
	changed chan struct{} // receives an element when due has changed

	mu     sync.Mutex
	claims map[node.Peer]*queuedTip // guarded by mu
	due    time.Time                // when the next batch must be sent; guarded by mu
}

func newTipQueue() *tipQueue {
	return &tipQueue{changed: make(chan struct{}, 1), claims: map[node.Peer]*queuedTip{}}
}

func (q *tipQueue) add(author node.Peer, c *queuedTip) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.claims) == 0 || c.due.Before(q.due) {
		q.due = c.due
		signal(q.changed)
	}
	old := q.claims[author]
	if old == nil || old.counter < c.counter {
		c.prefix.relay = c.prefix.relay || old != nil && old.prefix.relay
		q.claims[author] = c
	}
}

// noteDuplicate records that a peer has sent a message again, and so does not need it.
func (q *tipQueue) noteDuplicate(from peer.ID, data []byte) {
	_, signed := splitTip(data)
	t, _, err := readTip(signed)
	if err != nil {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	c := q.claims[t.Peer]
	if c != nil && c.counter == t.Counter && !slices.Contains(c.holders, shorten(from)) {
		c.holders = append(c.holders, shorten(from))
	}
}

func (q *tipQueue) untilDue() time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	return time.Until(q.due)
}

func (q *tipQueue) takeAll() map[node.Peer]*queuedTip {
	q.mu.Lock()
	defer q.mu.Unlock()
	claims := q.claims
	q.claims = map[node.Peer]*queuedTip{}
	return claims
}

// SendTip signs a claim about our tip, and sends it to all peers at once. If relay is true, it reaches all other nodes
// within a few seconds. In a large network, this costs far less than PublishTip. SendTip never blocks.
func (n *Network) SendTip(t node.TipClaim, relay bool) error {
	signed, err := n.signOwnTip(t)
	if err != nil {
		return err
	}
	prefix, now := tipPrefix{relay: relay}, time.Now()
	if relay {
		for _, p := range n.connected.responsivePeers() {
			prefix.served = append(prefix.served, shorten(p))
		}
	}
	n.tipQueue.add(n.ID(), &queuedTip{prefix: prefix, signed: signed, counter: t.Counter, arrived: now, due: now})
	return nil
}

// validateAndQueueTip validates a claim, and queues it for the next batch. It never returns node.Accept, because
// gossipsub must not relay the message.
func (n *Network) validateAndQueueTip(ctx context.Context, from peer.ID, data []byte) (node.Disposition, error) {
	arrived := time.Now()
	prefix, signed := splitTip(data)
	t, disposition, err := n.decodeAndValidateTip(ctx, from, signed, prefix)
	if disposition != node.Accept {
		return disposition, err
	}
	n.Refund(node.Peer(from), 1)
	if t.Peer != node.Peer(from) {
		prefix.relay, prefix.served = true, nil
	}
	if prefix.relay {
		n.tipQueue.add(t.Peer, &queuedTip{
			prefix: tipPrefix{relay: true, held: prefix.held}, signed: signed, counter: t.Counter,
			arrived: arrived, due: arrived.Add(min(holdEach, holdAll-prefix.held)),
			holders: append(prefix.served, shorten(from), shorten(peer.ID(t.Peer))),
		})
	}
	return node.Ignore, nil
}

// sendTipBatches sends all queued claims whenever one of them is due, until the network closes.
func (n *Network) sendTipBatches() {
	var due <-chan time.Time
	for {
		select {
		case <-n.ctx.Done():
			return
		case <-n.tipQueue.changed:
			due = time.After(n.tipQueue.untilDue())
		case <-due:
			n.sendPackets(n.buildTipPackets(n.tipQueue.takeAll()))
		}
	}
}

// buildTipPackets returns a packet for each peer that lacks some of the claims. A peer that does not know the topic for
// batches gets them as ordinary gossip.
func (n *Network) buildTipPackets(claims map[node.Peer]*queuedTip) map[peer.ID]*pubsub.RPC {
	packets := map[peer.ID]*pubsub.RPC{}
	peers, batching := n.gossip.tip.ListPeers(), n.gossip.batchedTip.ListPeers()
	for _, c := range claims {
		c.prefix.held += time.Since(c.arrived)
		if c.prefix.held > maxHeld {
			continue
		}
		plain := &pb.Message{Topic: new(n.gossip.tip.String()), Data: c.signed}
		batched := &pb.Message{Topic: new(n.gossip.batchedTip.String()), Data: append(c.prefix.encode(), c.signed...)}
		for _, p := range peers {
			if slices.Contains(c.holders, shorten(p)) {
				continue
			}
			if packets[p] == nil {
				packets[p] = new(pubsub.RPC)
			}
			m := plain
			if slices.Contains(batching, p) {
				m = batched
			}
			packets[p].Publish = append(packets[p].Publish, m)
		}
	}
	return packets
}

// sendPackets sends packets on gossipsub's streams, so that claims still prove that gossip arrives from this node. It
// waits until gossipsub has taken them: after a shutdown, PublishBatch would block forever on a second batch.
func (n *Network) sendPackets(packets map[peer.ID]*pubsub.RPC) {
	if len(packets) == 0 || n.ctx.Err() != nil {
		return
	}
	s := fixedSchedule{packets, make(chan struct{})}
	_ = n.gossip.ps.PublishBatch(new(pubsub.MessageBatch), func(o *pubsub.BatchPublishOptions) error { // fails only for other routers
		o.Strategy = s
		return nil
	})
	select {
	case <-s.taken:
	case <-n.ctx.Done():
	}
}

// fixedSchedule is a pubsub.RPCScheduler that returns prepared packets.
type fixedSchedule struct {
	packets map[peer.ID]*pubsub.RPC
	taken   chan struct{}
}

func (fixedSchedule) AddRPC(peer.ID, string, *pubsub.RPC) {}

func (s fixedSchedule) All() iter.Seq2[peer.ID, *pubsub.RPC] {
	close(s.taken)
	return maps.All(s.packets)
}
