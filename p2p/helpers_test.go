package p2p

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/metrics"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/x/simlibp2p"
	"github.com/marcopolo/simnet"
	ma "github.com/multiformats/go-multiaddr"
	"go.uber.org/goleak"

	"cairn/chain"
	"cairn/node"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m,
		// The sweeper that measures traffic is global to the process and never ends.
		goleak.IgnoreTopFunction("github.com/libp2p/go-flow-metrics.(*sweeper).runActive"),
		goleak.IgnoreTopFunction("github.com/libp2p/go-flow-metrics.(*sweeper).run"),
		// libp2p waits some seconds for the answer of a router, whether or not the host is closed.
		goleak.IgnoreAnyFunction("github.com/libp2p/go-libp2p/p2p/net/nat/internal/nat.discoverNATs.func1"),
	)
}

// patience is the timeout for a message or an answer that a test waits for; it measures nothing.
const patience = 30 * time.Second

const (
	loopback     = "/ip4/127.0.0.1/tcp/0"
	loopbackQUIC = "/ip4/127.0.0.1/udp/0/quic-v1"
)

var (
	inBubble   = testproc.InBubble
	eventually = testproc.Until
)

var transports = map[string]string{"tcp": loopback, "quic": loopbackQUIC}

// heard is one message, with the peer that sent it.
type heard[T any] struct {
	from node.Peer
	what T
}

// testHandler is a Handler that passes payments, blocks, tips and peers to the test. By default it accepts all
// messages, and its answers are empty.
type testHandler struct {
	txs          chan heard[*chain.Tx]
	blocks       chan heard[*chain.CompactBlock]
	tips         chan heard[node.TipClaim]
	joined, left chan node.Peer
	settled      chan node.Peer
	missed       chan node.Peer

	mu          sync.Mutex
	disposition func(from node.Peer, memo string) node.Disposition // guarded by mu; of transactions
	answer      func(context.Context, node.Peer, node.Request) (node.Answer, error)
}

func newTestHandler() *testHandler {
	return &testHandler{
		txs:     make(chan heard[*chain.Tx], 256),
		blocks:  make(chan heard[*chain.CompactBlock], 256),
		tips:    make(chan heard[node.TipClaim], 256),
		joined:  make(chan node.Peer, 256),
		settled: make(chan node.Peer, 256),
		left:    make(chan node.Peer, 256),
		missed:  make(chan node.Peer, 4096),
	}
}

func (h *testHandler) judge(f func(from node.Peer, memo string) node.Disposition) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.disposition = f
}

func (h *testHandler) answers(f func(context.Context, node.Peer, node.Request) (node.Answer, error)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.answer = f
}

func (h *testHandler) GossipTx(_ context.Context, from node.Peer, tx *chain.Tx) node.Disposition {
	h.mu.Lock()
	disposition := h.disposition
	h.mu.Unlock()
	h.txs <- heard[*chain.Tx]{from, tx}
	if disposition == nil {
		return node.Accept
	}
	return disposition(from, string(tx.Memo))
}

func (h *testHandler) GossipBlock(_ context.Context, from node.Peer, b *chain.CompactBlock) node.Disposition {
	h.blocks <- heard[*chain.CompactBlock]{from, b}
	return node.Accept
}

func (h *testHandler) GossipTip(_ context.Context, from node.Peer, t node.TipClaim, _ []byte) node.Disposition {
	h.tips <- heard[node.TipClaim]{from, t}
	return node.Accept
}

func (h *testHandler) Answer(ctx context.Context, from node.Peer, q node.Request) (node.Answer, error) {
	h.mu.Lock()
	answer := h.answer
	h.mu.Unlock()
	if answer == nil {
		return node.Answer{}, nil
	}
	return answer(ctx, from, q)
}

func (h *testHandler) Joined(p node.Peer)       { h.joined <- p }
func (h *testHandler) Settled(p node.Peer)      { h.settled <- p }
func (h *testHandler) Left(p node.Peer, _ bool) { h.left <- p }
func (h *testHandler) Missed(p node.Peer)       { h.missed <- p }

func (*testHandler) GossipReport(context.Context, node.Peer, []byte) node.Disposition {
	return node.Accept
}

func (*testHandler) GossipVotes(context.Context, node.Peer, []byte) node.Disposition {
	return node.Accept
}
func (*testHandler) Reports(context.Context) ([]byte, error)   { return nil, nil }
func (*testHandler) Offers(node.Peer, []byte) node.Disposition { return node.Accept }
func (*testHandler) Goodbye(node.TipClaim, []byte)             {}
func (*testHandler) SwitchingOff(node.Peer)                    {}
func (*testHandler) Banned(node.Peer, string, time.Duration)   {}

// testPeer is a Network with its Handler.
type testPeer struct {
	*Network
	*testHandler
}

// dev is a configuration whose timeouts outlast a pause of the process. Settle is shorter than patience, because a peer
// that was pruned from a gossip mesh settles only by that timeout.
func dev() Config {
	p := chain.Dev()
	pace := Pace{First: patience, Settle: patience / 3, Stranger: time.Hour}
	return Config{Genesis: p.GenesisID(), MaxBlock: p.MaxBlock, Listen: []string{loopback}, Agent: "cairn/test", Pace: pace}
}

func startPeer(t *testing.T, cfg Config) testPeer {
	t.Helper()
	e := newTestHandler()
	return testPeer{startNetwork(t, cfg, e), e}
}

// startNetwork starts a Network, with a new key unless cfg has one.
func startNetwork(t *testing.T, cfg Config, h Handler) *Network {
	t.Helper()
	if cfg.Key == nil {
		cfg.Key = newKey(t)
	}
	n, err := New(t.Context(), cfg, h)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)
	return n
}

func (p testPeer) addrWithoutID() string { return p.host.Addrs()[0].String() }

func newKey(t *testing.T) crypto.PrivKey {
	t.Helper()
	key, err := NewKey()
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// newIdentity returns a new key and its peer id.
func newIdentity(t *testing.T) (crypto.PrivKey, peer.ID) {
	t.Helper()
	key := newKey(t)
	id, err := peer.IDFromPrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return key, id
}

// linkedPair starts two peers, of which a has dialled b.
func linkedPair(t *testing.T, cfg Config) (a, b testPeer) {
	t.Helper()
	a, b = startPeer(t, cfg), startPeer(t, cfg)
	link(t, a, b)
	return a, b
}

func addPersistent(t *testing.T, p testPeer, addr string) {
	t.Helper()
	if err := p.AddPersistent(addr); err != nil {
		t.Fatal(err)
	}
}

func dialHost(t *testing.T, from testPeer, to host.Host) {
	t.Helper()
	if err := from.Connect(t.Context(), hostAddr(to)); err != nil {
		t.Fatal(err)
	}
}

// expectRefused dials a peer that must not admit the dialler. The connection may open before that peer closes it.
func expectRefused(t *testing.T, from, to testPeer) {
	t.Helper()
	if from.Connect(t.Context(), to.Addrs()[0]) == nil {
		eventually(t, "the connection is closed", func() bool { return !from.connected.isConnected(to.host.ID()) })
	}
	expectNone(t, to.joined)
}

func publishTx(t *testing.T, from testPeer, memo string) {
	t.Helper()
	if err := from.PublishTx(tx(memo)); err != nil {
		t.Fatal(err)
	}
}

// expectTx waits for the next transaction, which must have this memo.
func expectTx(t *testing.T, at testPeer, memo string) {
	t.Helper()
	if got := next(t, at.txs).what.Memo; string(got) != memo {
		t.Fatalf("heard %q, want %q", got, memo)
	}
}

// link makes b a persistent peer of a and waits until each receives the other's gossip.
func link(t *testing.T, a, b testPeer) {
	t.Helper()
	if err := a.AddPersistent(b.Addrs()[0]); err != nil && !errors.Is(err, ErrPersistent) {
		t.Fatal(err)
	}
	a.dialer.retryNow()
	awaitGossip(t, a, b)
}

// ban makes a refuse connections of b.
func ban(t *testing.T, a, b testPeer) {
	t.Helper()
	if err := a.Ban(Name(b.ID()), time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
}

// awaitGossip waits until two connecting peers receive each other's gossip.
func awaitGossip(t *testing.T, a, b testPeer) {
	t.Helper()
	expect(t, a.joined, b.ID())
	expect(t, b.joined, a.ID())
	expect(t, a.settled, b.ID())
	expect(t, b.settled, a.ID())
}

// next waits for a value.
func next[T any](t *testing.T, from <-chan T) T {
	t.Helper()
	select {
	case v := <-from:
		return v
	case <-time.After(patience):
		t.Fatalf("timeout while waiting for a %T", *new(T))
		panic("unreachable")
	}
}

func expect[T comparable](t *testing.T, from <-chan T, want T) {
	t.Helper()
	if got := next(t, from); got != want {
		t.Fatalf("got %v, want %v", got, want)
	}
}

// expectNone fails if there is a value.
func expectNone[T any](t *testing.T, from <-chan T) {
	t.Helper()
	select {
	case v := <-from:
		t.Fatalf("unexpected %+v", v)
	default:
	}
}

// bare is a plain libp2p host without limits, which does not speak our protocol.
func bare(t *testing.T, listen ...string) host.Host {
	t.Helper()
	if len(listen) == 0 {
		listen = []string{loopback}
	}
	return startHost(t, libp2p.ListenAddrStrings(listen...))
}

// startHost is like bare, but takes any options.
func startHost(t *testing.T, options ...libp2p.Option) host.Host {
	t.Helper()
	options = append(options, libp2p.ResourceManager(&network.NullResourceManager{}), libp2p.DisableRelay(), libp2p.DisableMetrics())
	h, err := libp2p.New(options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.Close() })
	return h
}

// simulatedPair returns two connected peers in a simulated network with this latency and in virtual time.
func simulatedPair(t *testing.T, latency time.Duration) (a, b testPeer) {
	t.Helper()
	space := &simnet.Simnet{LatencyFunc: simnet.StaticLatency(latency)}
	a = startSimulatedPeer(t, space, "/ip4/1.0.0.1/udp/8000/quic-v1")
	b = startSimulatedPeer(t, space, "/ip4/1.0.0.2/udp/8000/quic-v1")
	space.Start()
	t.Cleanup(func() {
		a.Close()
		b.Close()
		space.Close()
	})
	link(t, a, b)
	return a, b
}

// startSimulatedPeer starts a peer in a simulated network.
func startSimulatedPeer(t *testing.T, space *simnet.Simnet, addr string) testPeer {
	t.Helper()
	link := simnet.LinkSettings{BitsPerSecond: 20 * simlibp2p.OneMbps}
	reads := &readCharger{}
	h, err := libp2p.New(
		libp2p.ListenAddrs(ma.StringCast(addr)),
		libp2p.BandwidthReporter(reads),
		libp2p.DisableIdentifyAddressDiscovery(),
		libp2p.ResourceManager(&network.NullResourceManager{}),
		libp2p.DisableMetrics(),
		simlibp2p.QUICSimnet(space, simnet.NodeBiDiLinkSettings{Downlink: link, Uplink: link}),
	)
	if err != nil {
		t.Fatal(err)
	}
	cfg, e := dev(), newTestHandler()
	cfg.Listen = nil
	n, err := NewOn(t.Context(), cfg, h, e)
	if err != nil {
		t.Fatal(err)
	}
	charge := n.throttleRead
	reads.charge.Store(&charge)
	return testPeer{n, e}
}

// readCharger charges for received data like bandwidthReporter, but counts nothing: libp2p's counter
// starts a goroutine for the whole process, which must not be in virtual time.
type readCharger struct {
	metrics.Reporter
	charge atomic.Pointer[func(protocol.ID, peer.ID, int)]
}

func (*readCharger) LogSentMessage(int64)                             {}
func (*readCharger) LogRecvMessage(int64)                             {}
func (*readCharger) LogSentMessageStream(int64, protocol.ID, peer.ID) {}
func (c *readCharger) LogRecvMessageStream(n int64, of protocol.ID, from peer.ID) {
	if charge := c.charge.Load(); charge != nil {
		(*charge)(of, from, int(n))
	}
}

func hostAddr(h host.Host) string { return fullAddr(h.Addrs()[0], h.ID()) }

func infoOf(h host.Host) peer.AddrInfo { return peer.AddrInfo{ID: h.ID(), Addrs: h.Addrs()} }

func tx(memo string) *chain.Tx {
	return &chain.Tx{
		Inputs:  []chain.Input{{Value: 2}},
		Outputs: []chain.Output{{Value: 1}},
		Memo:    []byte(memo),
	}
}

func mustFail(t *testing.T, err error, words ...string) {
	t.Helper()
	if err == nil {
		t.Fatalf("no error, expected one about %q", words)
	}
	for _, w := range words {
		if !strings.Contains(err.Error(), w) {
			t.Errorf("error %q does not mention %q", err, w)
		}
	}
}
