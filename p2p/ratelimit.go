package p2p

import (
	"context"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"golang.org/x/time/rate"

	"cairn/node"
)

// Rate limiting. Each peer has a token bucket, which holds the processor time that the peer may use on this node. A
// request waits until the bucket contains enough. Gossip is dropped while the bucket is empty. Other data that libp2p
// itself processes (pings, look-ups, streams with unknown protocols) is read more slowly. Memory is limited by
// libp2p's resource manager (host.go).

// Costs in microseconds of processor time on one core.
const (
	costSignature = 50 // cost of verifying a signature
	costGossip    = 3  // cost of one read from a gossip stream; low, because a message takes about three reads, and honest peers send many
	costRead      = 20 // cost of one read from another stream that libp2p itself processes, including the answer
	costLookup    = 100
	gossipFamily  = "/meshsub/"
)

type rateLimits struct {
	mu sync.Mutex
	of map[peer.ID]*rateLimit // rate limit of each peer; guarded by mu
}

// rateLimit limits the processor time that one peer can use, and the number of our requests to it.
type rateLimit struct {
	bucket   *rate.Limiter // token bucket; a token is a microsecond of processor time
	requests chan struct{} // semaphore: contains one element for each unanswered request that we sent to the peer
}

func newRateLimits() *rateLimits { return &rateLimits{of: map[peer.ID]*rateLimit{}} }

func (l *rateLimits) get(p peer.ID) *rateLimit {
	l.mu.Lock()
	defer l.mu.Unlock()
	one := l.of[p]
	if one == nil {
		one = &rateLimit{rate.NewLimiter(costRate, costBurst), make(chan struct{}, maxAsksEach)}
		l.of[p] = one
	}
	return one
}

// retainOnly retains the rate limits of connected peers. It deletes those of other peers once their buckets are full
// again, so that a peer cannot reset its limit by reconnecting.
func (l *rateLimits) retainOnly(connected func(peer.ID) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.of, func(p peer.ID, one *rateLimit) bool {
		return !connected(p) && one.bucket.Tokens() >= costBurst
	})
}

// take removes the cost from the bucket, which may become overdrawn. If the bucket is already empty, take returns
// false and removes nothing.
func (l *rateLimit) take(cost int) bool {
	if l.bucket.Tokens() <= 0 {
		return false
	}
	l.bucket.ReserveN(time.Now(), min(cost, costBurst))
	return true
}

// refund puts tokens back into the bucket, by reserving a negative number of them. The bucket never contains more
// than its burst size.
func (l *rateLimit) refund(cost int) { l.bucket.ReserveN(time.Now(), -cost) }

// wait blocks until the bucket contains enough tokens for the cost, and removes them.
func (l *rateLimit) wait(ctx context.Context, cost int) error {
	return l.bucket.WaitN(ctx, min(cost, costBurst))
}

// Charge deducts the cost of verifying the given number of signatures from the rate limit of p. Call it before doing
// work that p causes. If it returns false, p has used up its limit, and the work must not be done. If the work proves
// useful, call Refund. Useless work is not a fault, because honest peers cause some too.
func (n *Network) Charge(p node.Peer, signatures int) bool {
	return n.limits.get(peer.ID(p)).take(signatures * costSignature)
}

// Refund gives back what Charge deducted from the rate limit of p, because the work proved useful.
func (n *Network) Refund(p node.Peer, signatures int) {
	n.limits.get(peer.ID(p)).refund(signatures * costSignature)
}

// throttleRead blocks until we may process data that a peer sent on a stream of libp2p's own protocols. Requests in our
// own protocol are charged according to their content instead.
func (n *Network) throttleRead(of protocol.ID, from peer.ID, bytes int) {
	cost := costRead
	switch {
	case of == n.protocol, of == n.withReceipts:
		return
	case of == dhtProtocol(n.cfg.Genesis):
		cost = costLookup
	case strings.HasPrefix(string(of), gossipFamily):
		cost = costGossip
	}
	_ = n.limits.get(from).wait(n.ctx, cost*(1+bytes/bytesPerRead)) // fails only while the network is closing
}

// requestCost returns the cost of answering q in microseconds, without the cost that depends on the size of the
// answer.
func requestCost(q node.Request) int {
	switch q.Want {
	case node.WantHello:
		return 500
	case node.WantHeaders:
		return 6000
	case node.WantPool:
		return 5000
	case node.WantBodies:
		return 40 + 10*len(q.IDs)
	case node.WantTxs:
		return 200 + len(q.Index)
	case node.WantPoolTxs:
		return 200 + len(q.IDs)
	}
	return 200
}
