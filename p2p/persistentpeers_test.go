package p2p

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"

	"cairn/node"
)

// refused is the cause that PersistentPeers names if nothing listens at an address.
var refused = dialCause(netip.MustParseAddr("127.0.0.1"), nil, syscall.ECONNREFUSED)

func TestPersistentPeersAreListedWhileDown(t *testing.T) {
	b := startPeer(t, dev())
	bare := b.addrWithoutID()
	const nobody = "/ip4/127.0.0.1/tcp/1"
	cfg := dev()
	cfg.Peers = []string{bare, nobody}
	log := captureLog(&cfg)
	a := startPeer(t, cfg)

	expect(t, a.joined, b.ID())
	eventually(t, "a knows who answered", func() bool {
		return slices.Equal(a.PersistentPeers(),
			[]PersistentPeer{{Addr: nobody, Unreached: refused, Refused: true, Failed: true}, {Addr: bare, Peer: b.ID(), Connected: true}})
	})
	if list := b.PersistentPeers(); len(list) != 0 {
		t.Errorf("b has persistent peers: %v", list)
	}

	expect(t, b.joined, a.ID()) // b says goodbye only to the peers that have joined it
	b.Close()
	eventually(t, "a has lost b", func() bool {
		return !slices.ContainsFunc(a.PersistentPeers(), func(w PersistentPeer) bool { return w.Connected })
	})
	eventually(t, "both events are logged", func() bool { // on a busy machine, the goodbye may time out
		return log.count("connected to a peer") == 1 && log.count("a peer has left")+log.count("lost a peer") == 1
	})
	if err := a.RemovePersistent(nobody); err != nil {
		t.Fatal(err)
	}
	if list := a.PersistentPeers(); len(list) != 1 || list[0].Addr != bare {
		t.Errorf("persistent peers are %v, want only %s", list, bare)
	}
}

func TestAddressBookPeersAreNotPersistent(t *testing.T) {
	b := startPeer(t, dev())
	cfg := dev()
	cfg.AddrBook = FileStorage(t.TempDir() + "/peers")
	first := startPeer(t, cfg)
	link(t, first, b)
	first.Close()
	second := startPeer(t, cfg)
	expect(t, second.joined, b.ID())
	if list := second.PersistentPeers(); len(list) != 0 {
		t.Errorf("a peer from the address book became persistent: %v", list)
	}
}

// A persistent peer given without an id may dial us before we reach it. PersistentPeers still reports its
// id, also after it has disconnected.
func TestInboundPersistentPeerIsMatchedByAddress(t *testing.T) {
	bare := freePort(t)
	a := awaitsPeerAt(t, bare)
	again := dev()
	again.Listen, again.Peers = []string{bare}, []string{a.Addrs()[0]}
	b := startPeer(t, again)
	expect(t, a.joined, b.ID())
	eventually(t, "a knows who it is", func() bool {
		return slices.Equal(a.PersistentPeers(), []PersistentPeer{{Addr: bare, Peer: b.ID(), Connected: true}})
	})
	b.Close()
	eventually(t, "a has lost it", func() bool {
		return slices.Equal(a.PersistentPeers(), []PersistentPeer{{Addr: bare, Peer: b.ID(), Unreached: refused, Refused: true, Failed: true}})
	})
}

// A peer that joins our gossip but does not answer requests is not reported as one of another network.
func TestGossipOnlyPeerIsNotReportedAsWrongNetwork(t *testing.T) {
	h := bare(t)
	cfg := eager()
	cfg.Peers = []string{hostAddr(h)}
	a := startPeer(t, cfg)
	gossips(t, h, a, pubsub.WithMessageSignaturePolicy(pubsub.StrictNoSign))
	eventually(t, "its gossip is heard", func() bool { return errors.Is(a.connected.lackingOurProtocol(0)[h.ID()], ErrNoSync) })
	a.connected.mu.Lock()
	a.connected.peers[h.ID()].silentSince = time.Now().Add(-2 * time.Hour)
	a.connected.mu.Unlock()
	eventually(t, "the reason is reported", func() bool { return errors.Is(a.PersistentPeers()[0].Trouble, ErrNoSync) })
}

// gossips makes a host join the gossip topic of transactions.
func gossips(t *testing.T, h host.Host, with testPeer, options ...pubsub.Option) *pubsub.Topic {
	t.Helper()
	ps, err := pubsub.NewGossipSub(t.Context(), h, options...)
	if err != nil {
		t.Fatal(err)
	}
	topic, err := ps.Join(topic(with.cfg.Genesis, "tx/1"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := topic.Subscribe(); err != nil {
		t.Fatal(err)
	}
	return topic
}

// A peer that signs its messages, which is gossipsub's default, is not banned. The log names the settings
// that it must change.
func TestSignedGossipDoesNotBanPeer(t *testing.T) {
	cfg := eager()
	log := captureLog(&cfg)
	a, h := startPeer(t, cfg), bare(t)
	h.SetStreamHandler(a.protocol, func(s network.Stream) { _ = s.Close() })
	topic := gossips(t, h, a)
	connect(t, h, a)
	expect(t, a.joined, node.Peer(h.ID()))
	for i := 0; !a.Peers()[0].Signs || log.count("StrictNoSign") == 0; i++ { // the warning follows the flag
		if err := topic.Publish(t.Context(), tx(fmt.Sprint("signed ", i)).Bytes(), pubsub.WithReadiness(pubsub.MinTopicSize(1))); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 20 {
		if err := topic.Publish(t.Context(), tx(fmt.Sprint("more ", i)).Bytes()); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := h.Network().NewStream(t.Context(), a.host.ID()); err != nil || len(a.Bans()) != 0 {
		t.Errorf("it was disconnected: %v, %+v", err, a.Bans())
	}
	if n := log.count("StrictNoSign"); n != 1 {
		t.Errorf("the setting is named %d times in the log", n)
	}
	if score := a.Peers()[0].Score; score < 0 {
		t.Errorf("its score is %v", score)
	}
}

// A peer with two addresses remains persistent when the user removes one of them.
func TestPeerStaysPersistentIfOneOfTwoAddressesIsRemoved(t *testing.T) {
	a, b := startPeer(t, eager()), startPeer(t, eager())
	full := b.Addrs()[0]
	bare, _, _ := strings.Cut(full, "/p2p/")
	port := bare[strings.LastIndex(bare, "/")+1:]
	name := "/dns4/localhost/tcp/" + port + "/p2p/" + Name(b.ID())
	for _, addr := range []string{full, name} {
		addPersistent(t, a, addr)
	}
	for _, addr := range []string{full, name} {
		if !a.gater.isPersistent(b.host.ID()) {
			t.Errorf("it is no longer persistent before %s is removed", addr)
		}
		if err := a.RemovePersistent(addr); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "it is an ordinary peer", func() bool { return !a.gater.isPersistent(b.host.ID()) })
}
