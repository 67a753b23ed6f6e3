package p2p

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/chain"
	"cairn/node"
	"cairn/test/testenv"
)

// eager is a configuration that redials quickly.
func eager() Config {
	cfg := dev()
	cfg.Pace.Retry = 10 * time.Millisecond
	cfg.Pace.Near = 50 * time.Millisecond
	return cfg
}

func to(cfg Config, others ...testPeer) Config {
	for _, o := range others {
		cfg.Peers = append(cfg.Peers, o.Addrs()[0])
	}
	return cfg
}

func TestConnectedPeersAreListedWithTheirDetails(t *testing.T) {
	b := startPeer(t, dev())
	a := startPeer(t, to(dev(), b))
	awaitGossip(t, a, b)
	out, in := a.Peers(), b.Peers()
	if len(out) != 1 || len(in) != 1 {
		t.Fatalf("a sees %d peers, b %d", len(out), len(in))
	}
	if out[0].Peer != b.ID() || out[0].Inbound || out[0].Addr != b.Addrs()[0] || out[0].Agent != "cairn/test" {
		t.Errorf("a sees %+v", out[0])
	}
	if in[0].Peer != a.ID() || !in[0].Inbound || !strings.HasSuffix(in[0].Addr, Name(a.ID())) {
		t.Errorf("b sees %+v", in[0])
	}
	eventually(t, "latency and traffic are known", func() bool {
		p := a.Peers()[0]
		return p.Latency > 0 && p.In > 0 && p.Out > 0
	})
	expectNone(t, a.joined) // once, however many connections there are
}

func TestTCPAddressCanBeDialledWithoutPeerID(t *testing.T) {
	b := startPeer(t, dev())
	where := b.addrWithoutID()
	cfg := dev()
	cfg.Peers = []string{where}
	a := startPeer(t, cfg)
	expect(t, a.joined, b.ID())

	cfg.Peers = []string{"/ip4/127.0.0.1/udp/1/quic-v1"}
	cfg.Key = newKey(t)
	_, err := New(t.Context(), cfg, newTestHandler())
	mustFail(t, err, "udp/1", "add /p2p/ID")
	mustFail(t, a.Connect(t.Context(), "127.0.0.1"), "write it like 192.0.2.1:29421")
	mustFail(t, a.Connect(t.Context(), "/p2p/"+Name(b.ID())), "no address")
}

func TestDiallingOwnAddressReturnsError(t *testing.T) {
	a := startPeer(t, dev())
	for _, addr := range []string{a.Addrs()[0], a.addrWithoutID()} {
		mustFail(t, a.Connect(t.Context(), addr), "this node itself")
	}
}

// A name that leads to this node is dialled again, because it may lead to another node later.
func TestDNSNameResolvingToSelfIsDialledAgain(t *testing.T) {
	a := startPeer(t, dev())
	port := strings.Split(a.Addrs()[0], "/")[4]
	addPersistent(t, a, "localhost:"+port)
	eventually(t, "the node has dialled itself", a.dialer.hasFailed)
	if list := a.PersistentPeers(); len(list) != 0 {
		t.Errorf("the node is a peer of its own: %v", list)
	}
}

// A copied data folder includes the identity. The log says why such a node finds no peer.
func TestDuplicateIdentityIsLogged(t *testing.T) {
	cfg := dev()
	cfg.Key = newKey(t)
	first := startPeer(t, cfg)
	log := captureLog(&cfg)
	cfg.Peers = []string{first.addrWithoutID()}
	startPeer(t, cfg)
	eventually(t, "the copy is logged", func() bool { return log.count("delete node.key") > 0 })
}

func TestPeerWithOtherGenesisNeverJoins(t *testing.T) {
	other := dev()
	other.Genesis = chain.Regtest().GenesisID()
	other.Pace.Stranger = time.Millisecond
	b := startPeer(t, other)
	cfg := dev()
	cfg.Pace.Stranger = time.Millisecond
	a := startPeer(t, to(cfg, b))
	eventually(t, "a has met b", func() bool { return errors.Is(a.PersistentPeers()[0].Trouble, ErrOtherNetwork) })
	eventually(t, "a disconnects b", func() bool { return !a.connected.isConnected(peer.ID(b.ID())) })
	expectNone(t, a.joined)
	expectNone(t, b.joined)
	expectNone(t, a.left)
}

// A peer may start to speak our protocol after it was identified.
func TestPeerJoinsAfterLateProtocolSupport(t *testing.T) {
	cfg := dev()
	cfg.Pace.Settle = time.Millisecond
	a, h := startPeer(t, cfg), bare(t)
	dialHost(t, a, h)
	eventually(t, "h is known not to speak it", func() bool { return len(a.connected.lackingOurProtocol(0)) == 1 })
	h.SetStreamHandler(a.protocol, func(s network.Stream) { _ = s.Close() })
	expect(t, a.joined, node.Peer(h.ID()))
}

// A host that speaks our protocol is a peer at once and answers requests, even if it never joins the
// gossip. But only a peer that settled is added to the address book, and redialled soon when it is lost.
func TestHostWithoutGossipIsAcceptedAsPeer(t *testing.T) {
	cfg := eager()
	cfg.Pace.Settle = time.Hour
	a, h := startPeer(t, cfg), bare(t)
	h.SetStreamHandler(a.protocol, say(framed((&node.Answer{}).Append(nil, node.WantPool)), true))
	addr, him := hostAddr(h), node.Peer(h.ID())
	wait := func() (wait time.Duration) {
		a.dialer.forEachTarget(func(t *target) { wait = a.cfg.Pace.redialDelay(t.failures) })
		return wait
	}
	addPersistent(t, a, addr)
	for before := wait(); wait() < cfg.Pace.Near; before = wait() {
		expect(t, a.joined, him)
		if _, err := a.Ask(t.Context(), him, poolRequest, nil); err != nil {
			t.Fatal(err)
		}
		if n := len(a.Peers()); n != 1 {
			t.Errorf("%d peers", n)
		}
		_ = h.Network().ClosePeer(a.host.ID())
		expect(t, a.left, him)
		eventually(t, "the backoff grows", func() bool { return wait() > before })
	}
	expectNone(t, a.settled)
	if all := a.addrBook.list(); len(all) != 0 {
		t.Errorf("in the address book: %+v", all)
	}
}

// A refused peer never joins, whatever it speaks and however soon it is identified.
func TestRefusedPeerNeverJoins(t *testing.T) {
	r := newConnectedPeers(time.Hour)
	heard := func(want ...notificationKind) {
		t.Helper()
		for _, w := range want {
			if got, ok := r.popNotification(); !ok || got.kind != w {
				t.Errorf("heard %+v %v, want %v", got, ok, w)
			}
		}
		if got, ok := r.popNotification(); ok {
			t.Errorf("heard %+v", got)
		}
	}
	refused, welcome := &oneWay{from: "203.0.113.7"}, &oneWay{from: "198.51.100.7"}
	r.recordIdentifyResult(refused, true)
	r.recordOpenedConn(refused, false)
	for i := range topicCount {
		r.recordMeshJoin("p", fmt.Sprint(i))
	}
	heard()
	r.recordOpenedConn(welcome, true)
	heard(hasJoined, hasSettled)
	r.removeConn(refused)
	r.recordMeshJoin("p", "again")
	r.recordProtocolUpdate("p", true)
	heard()
	r.removeConn(welcome)
	heard(hasVanished)
	r.recordOpenedConn(welcome, true)
	r.recordIdentifyResult(welcome, true)
	heard(hasJoined)
	for i := range topicCount {
		heard()
		r.recordMeshJoin("p", fmt.Sprint(i))
	}
	heard(hasSettled)
}

func TestPeersReconnectAfterPartition(t *testing.T) {
	for name, listen := range transports {
		t.Run(name, func(t *testing.T) { cutAndHeal(t, listen) })
	}
}

func cutAndHeal(t *testing.T, listen string) {
	cfg := eager()
	cfg.Listen = []string{listen}
	b := startPeer(t, cfg)
	a := startPeer(t, to(cfg, b))
	awaitGossip(t, a, b)
	for range 2 {
		a.SetActive(false)
		expect(t, a.left, b.ID())
		expect(t, b.left, a.ID())
		if err := a.Connect(t.Context(), b.Addrs()[0]); !errors.Is(err, ErrInactive) {
			t.Errorf("got %v, want ErrInactive", err)
		}
		expectRefused(t, b, a)
		a.SetActive(true)
		awaitGossip(t, a, b)
	}
}

func TestBannedPeersCannotConnect(t *testing.T) {
	b := startPeer(t, eager())
	a := startPeer(t, to(eager(), b))
	awaitGossip(t, a, b)
	ban(t, b, a)
	expect(t, a.left, b.ID())
	expect(t, b.left, a.ID())
	if err := b.Connect(t.Context(), a.Addrs()[0]); !errors.Is(err, ErrBanned) {
		t.Errorf("got %v, want ErrBanned", err)
	}
	// a keeps dialling in vain. Other peers are accepted.
	c := startPeer(t, to(eager(), b))
	awaitGossip(t, b, c)
	expectNone(t, b.joined)
	if err := b.Unban(Name(a.ID())); err != nil {
		t.Fatal(err)
	}
	awaitGossip(t, b, a)
}

func TestDisconnectForgetsTheAddress(t *testing.T) {
	b := startPeer(t, eager())
	a := startPeer(t, to(eager(), b))
	awaitGossip(t, a, b)
	where := b.addrWithoutID()
	for _, who := range []string{b.Addrs()[0], Name(b.ID()), where} {
		if err := a.Disconnect(who); err != nil {
			t.Fatal(err)
		}
		expect(t, a.left, b.ID())
		expect(t, b.left, a.ID())
		a.dialer.forEachTarget(func(still *target) { t.Errorf("%v is still dialled", still.addr) })
		if err := a.Disconnect(who); !errors.Is(err, ErrGone) {
			t.Errorf("got %v, want ErrGone", err)
		}
		link(t, a, b)
	}
	mustFail(t, a.Disconnect("nobody"), "nobody", "neither")
}

func TestListeningOnPortInUseReturnsError(t *testing.T) {
	for name, held := range transports {
		t.Run(name, func(t *testing.T) {
			cfg := dev()
			cfg.Listen = []string{held}
			a := startPeer(t, cfg)
			taken := a.addrWithoutID()
			cfg.Key = newKey(t)
			cfg.Listen = []string{taken}
			_, err := New(t.Context(), cfg, newTestHandler())
			mustFail(t, err, taken, "in use")
		})
	}
}

// listenTCP opens a port at which no peer answers.
func listenTCP(t *testing.T) (net.Listener, ma.Multiaddr) {
	t.Helper()
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l, ma.StringCast(fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", l.Addr().(*net.TCPAddr).Port))
}

// freePort returns a TCP address at which nothing listens. An accepted connection stays open there until the test ends,
// so that the system does not assign the port to another socket.
func freePort(t *testing.T) string {
	t.Helper()
	l, addr := listenTCP(t)
	defer l.Close()
	for _, open := range []func() (net.Conn, error){func() (net.Conn, error) { return net.Dial("tcp4", l.Addr().String()) }, l.Accept} {
		c, err := open()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
	}
	return addr.String()
}

func TestNodeReconnectsAfterPeerRestarts(t *testing.T) {
	key := newKey(t)
	cfg := eager()
	cfg.Key = key
	cfg.Listen = []string{freePort(t)}
	b := startPeer(t, cfg)
	a := startPeer(t, to(eager(), b))
	expect(t, a.joined, b.ID())
	b.Close()
	expect(t, a.left, b.ID())
	eventually(t, "a fails to redial", a.dialer.hasFailed)
	again := startPeer(t, cfg)
	awaitGossip(t, a, again)
}

// closingGater closes its host's network while a dial chooses its addresses.
type closingGater struct {
	connmgr.ConnectionGater
	network io.Closer
}

func (*closingGater) InterceptPeerDial(peer.ID) bool { return true }

func (g *closingGater) InterceptAddrDial(peer.ID, ma.Multiaddr) bool { return g.network.Close() == nil }

func TestConnectNowFailsIfHostClosesDuringDial(t *testing.T) {
	gater := new(closingGater)
	h, other := startHost(t, libp2p.ConnectionGater(gater), libp2p.NoListenAddrs), bare(t)
	gater.network = h.Network()
	if err := connectNow(t.Context(), h, peer.AddrInfo{ID: other.ID(), Addrs: other.Addrs()}); err == nil {
		t.Error("a closed host has connected")
	}
}

// By itself, libp2p would refuse to dial again for five seconds, and longer each time.
func TestRedialBypassesLibp2pDialBackoff(t *testing.T) {
	a := startPeer(t, dev())
	dead := freePort(t) + "/p2p/" + bare(t).ID().String()
	for range 3 {
		err := a.Connect(t.Context(), dead)
		if err == nil || errors.Is(err, swarm.ErrDialBackoff) || strings.Contains(err.Error(), swarm.ErrDialBackoff.Error()) {
			t.Errorf("got %v", err)
		}
	}
}

// A host passed to NewOn does not have our connection gater.
func TestPeersAreRefusedEvenOnHostWithoutConnectionGater(t *testing.T) {
	h := bare(t)
	e := newTestHandler()
	cfg := dev()
	cfg.Listen = nil
	n, err := NewOn(t.Context(), cfg, h, e)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	b := startPeer(t, dev())
	ban(t, testPeer{n, e}, b)
	_ = b.Connect(t.Context(), n.Addrs()[0]) // it may open for a moment
	eventually(t, "it is closed", func() bool { return !b.connected.isConnected(h.ID()) && !n.connected.isConnected(b.host.ID()) })
	expectNone(t, e.joined)
}

// An address without an id stands for any peer that answers there, even if it is another one than
// before.
func TestRedialAcceptsNewPeerAtSameAddress(t *testing.T) {
	cfg := eager()
	cfg.Listen = []string{freePort(t)}
	b := startPeer(t, cfg)
	mine := eager()
	mine.Peers = cfg.Listen
	a := startPeer(t, mine)
	expect(t, a.joined, b.ID())
	b.Close()
	expect(t, a.left, b.ID())
	c := startPeer(t, cfg)
	expect(t, a.joined, c.ID())
}

func TestMaxPeersIsEnforced(t *testing.T) {
	cfg := dev()
	cfg.MaxPeers = 2
	hub := startPeer(t, cfg)
	first, second, third := startPeer(t, dev()), startPeer(t, dev()), startPeer(t, dev())
	link(t, first, hub)
	link(t, second, hub)
	expectRefused(t, third, hub)
	if n := len(hub.Peers()); n != 2 {
		t.Errorf("the hub has %d peers", n)
	}
	// A peer that the hub dials gets a slot: the inbound peer that connected last is evicted.
	link(t, hub, third)
	expect(t, hub.left, second.ID())
	eventually(t, "the hub has two peers again", func() bool { return len(hub.Peers()) == 2 })
}

func TestSavedPeersAreRedialledAfterRestart(t *testing.T) {
	b := startPeer(t, eager())
	cfg := eager()
	cfg.Key = newKey(t)
	cfg.AddrBook = FileStorage(filepath.Join(t.TempDir(), "peers.json"))
	a := startPeer(t, cfg)
	link(t, a, b)
	a.Close()
	expect(t, b.left, a.ID())
	again := startPeer(t, cfg) // no address is configured
	awaitGossip(t, again, b)
	if err := again.Disconnect(Name(b.ID())); err != nil {
		t.Fatal(err)
	}
	again.Close()
	raw, err := cfg.AddrBook.Load()
	if err != nil || strings.Contains(string(raw), Name(b.ID())) {
		t.Errorf("b is still in the address book: %s %v", raw, err)
	}
}

// In virtual time, because there the test can wait until all goroutines are blocked.
func TestCloseWaitsForTheHandler(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, b := simulatedPair(t, time.Millisecond)
		asked, hold := make(chan struct{}), make(chan struct{})
		b.answers(func(ctx context.Context, _ node.Peer, _ node.Request) (node.Answer, error) {
			close(asked)
			<-hold
			return node.Answer{}, ctx.Err()
		})
		done, closed := make(chan error, 1), make(chan struct{}, 2)
		go func() {
			_, err := a.Ask(t.Context(), b.ID(), poolRequest, nil)
			done <- err
		}()
		next(t, asked)
		for range 2 { // twice is fine
			go func() {
				b.Close()
				closed <- struct{}{}
			}()
		}
		mustFail(t, next(t, done))
		synctest.Wait()
		expectNone(t, closed)
		close(hold)
		next(t, closed)
		next(t, closed)
	})
}

func TestInvalidConfigIsRejected(t *testing.T) {
	for name, bend := range map[string]func(*Config){
		"MaxBlock":       func(c *Config) { c.MaxBlock = 0 },
		"MaxPeers":       func(c *Config) { c.MaxPeers = -1 },
		"Key":            func(c *Config) { c.Key = nil },
		"listen address": func(c *Config) { c.Listen = []string{"localhost"} },
		"peer address":   func(c *Config) { c.Peers = []string{"localhost"} },
	} {
		cfg := dev()
		cfg.Key = newKey(t)
		bend(&cfg)
		_, err := New(t.Context(), cfg, newTestHandler())
		mustFail(t, err, name)
	}
}

// Two real networks run in virtual time, with a round trip of half a second.
func TestPeersCommunicateOverSimulatedLinkInVirtualTime(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		const latency = 250 * time.Millisecond
		began := time.Now()
		a, b := simulatedPair(t, latency)
		publishTx(t, a, "far")
		expectTx(t, b, "far")
		asked := time.Now()
		if _, err := a.Ask(t.Context(), b.ID(), poolRequest, nil); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(asked); took < 2*latency {
			t.Errorf("an answer took %v, but the latency is %v", took, 2*latency)
		}
		t.Logf("%v of virtual time", time.Since(began))
	})
}

// A node that is restarted ten times in a row is accepted by its peer each time. The peer's gossip mesh
// is full, so it tells new peers to wait a minute before they ask again. A new process does not know
// that, and it is not a fault.
func TestRestartedPeerIsNotPenalised(t *testing.T) {
	testenv.SkipIfShort(t)
	eagerly := eager()
	eagerly.Pace.Settle = 10 * time.Millisecond
	hub := startPeer(t, eagerly)
	for range 12 {
		startPeer(t, to(eagerly, hub))
	}
	hub.judge(func(node.Peer, string) node.Disposition { return node.Ignore }) // so the node gains no score
	eventually(t, "the mesh is full", func() bool { return hub.connected.meshed("tx") == 12 })
	cfg := to(eagerly, hub)
	cfg.Key = newKey(t)
	for i := range 10 {
		a := startPeer(t, cfg)
		eventually(t, "it asked to join the mesh", func() bool { return a.connected.meshed("tx") == 1 })
		memo := fmt.Sprint("after restart ", i)
		publishTx(t, a, memo)
		expectTx(t, hub, memo)
		a.Close()
		expect(t, hub.left, a.ID())
	}
	if bans := hub.Bans(); len(bans) != 0 {
		t.Errorf("banned: %+v", bans)
	}
}

// meshed returns the number of peers in our mesh of a topic.
func (cp *connectedPeers) meshed(topic string) (n int) {
	cp.mu.Lock()
	defer cp.mu.Unlock()
	for _, m := range cp.peers {
		for name := range m.meshes {
			if strings.Contains(name, "/"+topic+"/") {
				n++
			}
		}
	}
	return n
}

// hasFailed reports whether the last dial of a persistent peer failed.
func (d *dialer) hasFailed() bool { return d.hasTarget(func(t *target) bool { return t.failed }) }
