package daemon_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/metrics"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/x/simlibp2p"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/p2p"
)

const (
	relayDelay = 10 * time.Millisecond // one way
	mbit       = simlibp2p.OneMbps
	burstSize  = 300
)

// relayNet is a virtual network that measures how soon blocks and payments arrive, and what that costs.
type relayNet struct {
	*virtual
	coins []chain.Coin // confirmed and unspent; all belong to key 0

	rate          func(i int) int  // bits per second of a node's links
	mute          func(i int) bool // whether a node neither accepts nor relays gossiped payments
	periodicPolls bool

	tap   wiretap
	bytes byteCounter
	polls atomic.Int64 // number of requests for a mempool
	drops atomic.Int64 // number of times that a node has lost a peer
}

func newRelayNet(t *testing.T, p *chain.Params, seed uint64) *relayNet {
	v := newVirtual(t, p)
	v.r = rand.New(rand.NewPCG(seed, 0))
	v.slow.Store(int64(relayDelay - linkDelay))
	return &relayNet{
		virtual: v,
		rate:    func(int) int { return linkRate },
		mute:    func(int) bool { return false },
		tap:     wiretap{grafts: map[graft]int{}},
	}
}

// slowFirst returns the rates of a network whose first node has the given one.
func slowFirst(rate int) func(int) int {
	return func(i int) int {
		if i == 0 {
			return rate
		}
		return linkRate
	}
}

// byteCounter counts the bytes that all nodes receive on streams.
type byteCounter struct {
	metrics.Reporter
	atomic.Int64
}

func (c *byteCounter) LogRecvMessage(size int64)                      { c.Add(size) }
func (*byteCounter) LogSentMessage(int64)                             {}
func (*byteCounter) LogSentMessageStream(int64, protocol.ID, peer.ID) {}
func (*byteCounter) LogRecvMessageStream(int64, protocol.ID, peer.ID) {}

// observedHandler sits between a network and its node.
type observedHandler struct {
	*daemon.Daemon
	in   *relayNet
	mute bool
}

func (h observedHandler) GossipTx(ctx context.Context, from node.Peer, tx *chain.Tx) node.Disposition {
	if h.mute {
		return node.Ignore
	}
	return h.Daemon.GossipTx(ctx, from, tx)
}

func (h observedHandler) Answer(ctx context.Context, from node.Peer, q node.Request) (node.Answer, error) {
	if q.Want == node.WantPool {
		h.in.polls.Add(1)
	}
	return h.Daemon.Answer(ctx, from, q)
}

func (h observedHandler) Left(p node.Peer, vanished bool) {
	h.in.drops.Add(1)
	h.Daemon.Left(p, vanished)
}

// A shape says which of the earlier nodes a new one dials.
type shape struct {
	name   string
	dials  func(i, earlier int) bool
	dht    bool // whether the nodes also find each other
	campus bool // whether they share a public address range, in which a node chooses fewer peers than on a local network
	isTree bool // whether each message has only one path

	// addsLater reports whether one node adds another once all have filled their meshes. It is nil for most shapes.
	addsLater func(i, j int) bool
}

func dialsFirst(_, earlier int) bool { return earlier == 0 }

var (
	starShape   = shape{name: "star", dials: dialsFirst, isTree: true}
	lineShape   = shape{name: "line", dials: func(i, j int) bool { return j == i-1 }, isTree: true}
	twoServers  = shape{name: "two servers", dials: func(_, j int) bool { return j < 2 }}
	tenServers  = shape{name: "ten servers", dials: func(i, j int) bool { return i >= 10 && j < 10 }}
	twoRooms    = shape{name: "two rooms", dials: func(i, j int) bool { return j == 0 || i%2 == j%2 }}
	fullMesh    = shape{name: "full mesh", dials: func(int, int) bool { return true }}
	class       = shape{name: "class", dials: dialsFirst, dht: true}
	campusClass = shape{name: "campus class", dials: dialsFirst, dht: true, campus: true}
	largeLab    = shape{name: "lab", dials: func(i, j int) bool { return slices.Contains([]int{1, i, i / 2, i / 4}, i-j) }}
)

// bothWays is a full mesh in which every node has dialled half of the others. If a node has dialled fewer than two
// members, gossipsub grafts a peer that it has dialled. In the other shapes, that alone can reunite the meshes after a
// heal.
var bothWays = shape{
	name:      "full mesh, dialled both ways",
	dials:     func(i, j int) bool { return i%2 == j%2 },
	addsLater: func(i, j int) bool { return i%2 != j%2 && i < j },
}

// lateRooms consists of two full meshes, whose last nodes are linked later.
func lateRooms(size int) shape {
	border := size / 2
	return shape{
		name:      "late rooms",
		dials:     func(i, j int) bool { return (i < border) == (j < border) },
		addsLater: func(i, j int) bool { return i == size-1 && j == border-1 },
	}
}

// lateHubs consists of two stars, whose hubs are linked later. Each hub is the last node of its star, and dials the
// others, so gossipsub has no reason to graft the link.
func lateHubs(size int) shape {
	border := size / 2
	return shape{
		name:      "late hubs",
		dials:     func(i, j int) bool { return i == border-1 || (i == size-1 && j >= border) },
		isTree:    true,
		addsLater: func(i, j int) bool { return i == size-1 && j == border-1 },
	}
}

// add starts the next node of a shape.
func (n *relayNet) add(s shape) *testNode {
	i := len(n.nodes)
	var peers []*testNode
	for j, earlier := range n.nodes {
		if s.dials(i, j) {
			peers = append(peers, earlier)
		}
	}
	return n.join(func(cfg daemon.Config) daemon.Config {
		cfg.Network.DHT = s.dht
		if !s.campus {
			cfg.Network.Listen = []string{fmt.Sprintf("/ip4/10.0.0.%d/udp/8000/quic-v1", i+1)}
		}
		cfg.Open = func(ctx context.Context, c p2p.Config, h p2p.Handler) (*p2p.Network, error) {
			on, err := n.newHost(c, n.rate(i), libp2p.BandwidthReporter(&n.bytes))
			if err != nil {
				return nil, err
			}
			return p2p.NewOn(ctx, c, tappedHost{on, &n.tap}, observedHandler{h.(*daemon.Daemon), n, n.mute(i)})
		}
		if !n.periodicPolls {
			cfg = cfg.WithoutPeriodicPolls()
		}
		return dialling(peers...)(cfg)
	})
}

// build lets the nodes join in turn, each with a block that has the given number of coins. It returns 3 s after the
// last has joined, or with the DHT once all have looked for peers, and claimed their tips again. It then adds the late
// links, and waits until that block has crossed them.
func (n *relayNet) build(s shape, size, coins int) {
	funds := chaintest.Funds(n.p, 0)
	out := chain.Output{Value: funds.Value / chain.Amount(coins+1), To: chaintest.Address(0)}
	tx := chaintest.Pay(n.p, funds, chaintest.Key(0), 0, slices.Repeat([]chain.Output{out}, coins)...)
	n.coins = chaintest.Outs(tx, 1)[:coins]
	n.surprise(n.add(s), []*chain.Tx{tx})
	for len(n.nodes) < size {
		time.Sleep(time.Duration(n.r.IntN(600)) * time.Millisecond)
		n.add(s)
	}
	time.Sleep(3 * time.Second)
	if s.dht {
		time.Sleep(20 * time.Second)
	}
	if s.addsLater != nil {
		n.addLateLinks(s)
	}
}

func (n *relayNet) addLateLinks(s shape) {
	for i, from := range n.nodes {
		for j, to := range n.nodes {
			if s.addsLater(i, j) {
				n.addLink(from, to)
			}
		}
	}
	n.awaitStateOf(n.nodes[0], 10*time.Second, "the block crosses the late links")
}

// addLink connects two nodes as cairn peers add does.
func (n *relayNet) addLink(from, to *testNode) {
	n.Helper()
	if err := from.Backend.Network.AddNode(to.addr()); err != nil {
		n.Fatal(err)
	}
}

func (n *relayNet) anyNode() *testNode { return n.nodes[n.r.IntN(len(n.nodes))] }

func (n *relayNet) spend(coin chain.Coin) *chain.Tx {
	return chaintest.Pay(n.p, coin, chaintest.Key(0), 1000, chain.Output{Value: coin.Value - 11_000, To: chaintest.Address(0)})
}

// chains returns chains of payments, in which each payment spends the one before it.
func (n *relayNet) chains(count, length int) (txs []*chain.Tx) {
	for _, coin := range n.coins[:count] {
		for range length {
			tx := n.spend(coin)
			txs = append(txs, tx)
			coin = chaintest.Outs(tx, 0)[0]
		}
	}
	n.coins = n.coins[count:]
	return txs
}

func (tn *testNode) submitEach(txs []*chain.Tx) {
	tn.t.Helper()
	for _, tx := range txs {
		tn.submit(tx)
	}
}

// await waits until the condition has held on each node that is not mute.
func (n *relayNet) await(limit time.Duration, what string, holds func(*testNode) bool) time.Duration {
	n.Helper()
	next := 0
	return n.within(limit, what, func() bool {
		for next < len(n.nodes) && (n.mute(next) || holds(n.nodes[next])) {
			next++
		}
		return next == len(n.nodes)
	})
}

// awaitStateOf waits until all nodes have the tip of the given one, and as many waiting payments.
func (n *relayNet) awaitStateOf(source *testNode, limit time.Duration, what string) time.Duration {
	n.Helper()
	tip, waiting := source.tip(), source.Node.PoolInfo().Count
	return n.await(limit, what, func(p *testNode) bool { return p.Node.PoolInfo().Count == waiting && p.tip() == tip })
}

func (n *relayNet) pay(at *testNode, txs []*chain.Tx, limit time.Duration) time.Duration {
	n.Helper()
	began := time.Now()
	at.submitEach(txs)
	n.awaitStateOf(at, limit-time.Since(began), fmt.Sprintf("%d payments arrive", len(txs)))
	return time.Since(began)
}

func (n *relayNet) mine(at *testNode, limit time.Duration) time.Duration {
	n.Helper()
	id := at.generate(1)[0]
	return n.await(limit, "a block arrives", func(p *testNode) bool { return p.tip().ID == id })
}

// copiesSent sends payments of equal size, and returns how many copies of one each node has sent by gossip.
func (n *relayNet) copiesSent(at *testNode, txs []*chain.Tx, limit time.Duration) (each []float64, mean float64) {
	n.Helper()
	sent := func(p *testNode) float64 {
		return float64(p.Daemon.Network().ByTopic()["tx"].Out) / float64(len(txs)*txs[0].Size())
	}
	for _, p := range n.nodes {
		each = append(each, sent(p))
	}
	n.pay(at, txs, limit)
	time.Sleep(time.Second) // for the copies that follow offers
	for i, p := range n.nodes {
		each[i] = sent(p) - each[i]
		mean += each[i] / float64(len(each))
	}
	return each, mean
}

func (n *relayNet) wantNoDrops() {
	n.Helper()
	if drops := n.drops.Load(); drops > 0 {
		n.Errorf("nodes have lost an honest peer %d times", drops)
	}
	for _, p := range n.nodes {
		p.wantNoBlame()
	}
}

// wantAtMost logs a measurement, and checks it.
func (n *relayNet) wantAtMost(what string, got, limit float64) {
	n.Helper()
	n.Logf("%s: %.1f", what, got)
	if got > limit {
		n.Errorf("%s: want at most %.1f", what, limit)
	}
}
