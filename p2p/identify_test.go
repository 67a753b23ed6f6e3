package p2p

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	identifypb "github.com/libp2p/go-libp2p/p2p/protocol/identify/pb"
	"github.com/libp2p/go-msgio/pbio"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/node"
)

// failFirstIdentify makes a host reset the first request for its description, and answer later ones. It returns the
// counter of the requests.
func failFirstIdentify(h host.Host, description *identifypb.Identify) *atomic.Int32 {
	asked := new(atomic.Int32)
	h.SetStreamHandler(identify.ID, func(s network.Stream) {
		if asked.Add(1) == 1 {
			_ = s.Reset()
			return
		}
		defer s.Close()
		_ = pbio.NewDelimitedWriter(s).WriteMsg(description)
	})
	return asked
}

// No answer is not a negative answer.
func TestPeerJoinsAlthoughIdentifyFails(t *testing.T) {
	a, h := startPeer(t, eager()), bare(t)
	asked := failFirstIdentify(h, &identifypb.Identify{Protocols: []string{string(a.protocol)}, AgentVersion: new("slow")})
	addPersistent(t, a, hostAddr(h))
	expect(t, a.joined, node.Peer(h.ID()))
	if peers, named := a.Peers(), a.PersistentPeers(); peers[0].Agent != "slow" || !named[0].Connected || asked.Load() != 2 {
		t.Errorf("after %d requests: %+v, %+v", asked.Load(), peers, named)
	}
}

// On a busy computer, the second request can be answered before libp2p reports the connection.
func TestIdentifyAgainRecordsPeerWhoseConnectionIsNotReportedYet(t *testing.T) {
	a, h := startPeer(t, eager()), bare(t)
	h.SetStreamHandler(identify.ID, func(s network.Stream) {
		defer s.Close()
		_ = pbio.NewDelimitedWriter(s).WriteMsg(&identifypb.Identify{Protocols: []string{string(a.protocol)}})
	})
	addPersistent(t, a, hostAddr(h))
	expect(t, a.joined, node.Peer(h.ID()))
	c := a.host.Network().ConnsToPeer(h.ID())[0]
	a.connected.removeConn(c)

	a.identifyAgain(h.ID())
	speaks := false
	a.connected.withPeer(h.ID(), func(m *connectedPeer) { speaks = m.speaks })
	if !speaks {
		t.Fatal("the answer is lost")
	}
	a.handleConnOpened(a.host.Network(), c)
	expect(t, a.joined, node.Peer(h.ID()))
}

// awaitsPeerAt starts a peer that has failed to reach a persistent peer without an id, and does not dial it again.
func awaitsPeerAt(t *testing.T, addr string) testPeer {
	t.Helper()
	cfg := dev()
	cfg.Peers, cfg.Pace.Retry, cfg.Pace.Near = []string{addr}, time.Hour, time.Hour
	a := startPeer(t, cfg)
	eventually(t, "a fails to reach it", a.dialer.hasFailed)
	return a
}

// libp2p updates a node's description in the background, so a node that has just started may first list no address.
func TestPersistentPeerIsMatchedByAddressThatItListsLater(t *testing.T) {
	addr := freePort(t)
	a, h := awaitsPeerAt(t, addr), startHost(t, libp2p.NoListenAddrs)
	h.SetStreamHandler(a.protocol, func(s network.Stream) { _ = s.Close() })
	connect(t, h, a)
	expect(t, a.joined, node.Peer(h.ID()))

	if err := h.Network().Listen(ma.StringCast(addr)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a knows who it is", func() bool {
		return slices.Equal(a.PersistentPeers(), []PersistentPeer{{Addr: addr, Peer: node.Peer(h.ID()), Connected: true}})
	})
}

func TestInboundPeerIsDialledBackAtAddressThatItListsLater(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		dialler, b := simulatedPair(t, time.Millisecond)
		later := ma.StringCast("/ip4/1.0.0.1/udp/8001/quic-v1")
		s, err := dialler.host.NewStream(t.Context(), b.host.ID(), identify.IDPush)
		if err != nil {
			t.Fatal(err)
		}
		if err := pbio.NewDelimitedWriter(s).WriteMsg(&identifypb.Identify{
			Protocols: protocol.ConvertToStrings(dialler.host.Mux().Protocols()), ListenAddrs: [][]byte{later.Bytes()},
		}); err != nil {
			t.Fatal(err)
		}
		_ = s.Close()
		time.Sleep(time.Second) // in virtual time
		synctest.Wait()
		if known := b.Known(); len(known) != 1 || known[0].Addr != fullAddr(later, dialler.host.ID()) {
			t.Errorf("the address book is %v, want only %s", known, later)
		}
	})
}

func TestIdentifyAgainRecordsOnlyAddressesAtPeersOwnIP(t *testing.T) {
	addr := freePort(t)
	a, h := awaitsPeerAt(t, addr), bare(t)
	own, foreign := ma.StringCast(addr), ma.StringCast("/ip4/127.0.0.2/tcp/1")
	failFirstIdentify(h, &identifypb.Identify{
		Protocols: []string{string(a.protocol)}, ListenAddrs: [][]byte{nil, []byte("malformed"), foreign.Bytes(), own.Bytes()},
	})
	connect(t, h, a)
	expect(t, a.joined, node.Peer(h.ID()))
	if got := a.PersistentPeers()[0].Peer; got != node.Peer(h.ID()) {
		t.Errorf("the peer at %s is %q, want %s", addr, got, h.ID())
	}
	if got := a.host.Peerstore().Addrs(h.ID()); len(got) != 1 || !got[0].Equal(own) {
		t.Errorf("its addresses are %v, want only %s", got, own)
	}
}
