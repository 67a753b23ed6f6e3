package p2p

import (
	"slices"
	"testing"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/record"
	ma "github.com/multiformats/go-multiaddr"
)

// Other peers cannot make us dial: neither a peer that suggests others when it prunes us from its mesh
// (gossipsub's peer exchange), nor a part of libp2p that was given an address. A peer dialled that way
// would count as one that we chose.
func TestPeersCannotTriggerDials(t *testing.T) {
	a, liar, other := startPeer(t, eager()), bare(t), bare(t)
	came := make(chan struct{}, 9)
	other.Network().Notify(&network.NotifyBundle{ConnectedF: func(network.Network, network.Conn) { came <- struct{}{} }})
	connect(t, liar, a)
	s := openTo(t, liar, a.host.ID(), pubsub.GossipSubID_v11)
	about := field(1, []byte(other.ID()), field(2, signed(t, other)))
	prune := field(3, field(4, field(1, []byte(topic(a.cfg.Genesis, "tip/1")), field(2, about))))
	then := field(2, field(2, tx("after it").Bytes(), field(4, []byte(topic(a.cfg.Genesis, "tx/1")))))
	for _, rpc := range [][]byte{prune, then} {
		if _, err := s.Write(framed(rpc)); err != nil {
			t.Fatal(err)
		}
	}
	next(t, a.txs) // gossip is read in order
	if err := a.host.Connect(t.Context(), infoOf(other)); err == nil {
		t.Error("libp2p may dial without allowDial")
	}
	expectNone(t, came)
	if err := a.Connect(t.Context(), hostAddr(other)); err != nil {
		t.Errorf("a cannot dial: %v", err)
	}
	next(t, came)
}

// field encodes a field of bytes in a protobuf message, followed by the rest.
func field(number byte, value []byte, rest ...[]byte) []byte {
	return slices.Concat([]byte{number<<3 | 2}, framed(value), slices.Concat(rest...))
}

// signed returns a host's signed peer record, with its addresses.
func signed(t *testing.T, h host.Host) []byte {
	t.Helper()
	envelope, err := record.Seal(peer.PeerRecordFromAddrInfo(infoOf(h)), h.Peerstore().PrivKey(h.ID()))
	if err != nil {
		t.Fatal(err)
	}
	raw, err := envelope.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// libp2p may dial only the address that we are dialling, whatever other peers report about that peer.
// For a DNS name, it may dial any address.
func TestOnlyRequestedAddressIsDialled(t *testing.T) {
	g := newConnGater()
	here, there := multiaddr("203.0.113.7"), multiaddr("192.168.1.1")
	if g.InterceptPeerDial("p") || g.InterceptAddrDial("p", here) {
		t.Error("dialling is allowed before allowDial")
	}
	done := g.allowDial(allowedDial{id: "p", addr: here})
	again := g.allowDial(allowedDial{id: "p", addr: here})
	if !g.InterceptPeerDial("p") || !g.InterceptAddrDial("p", here) || g.InterceptAddrDial("p", there) || g.InterceptPeerDial("q") {
		t.Error("more, or less, than the allowed address may be dialled")
	}
	done()
	if !g.InterceptAddrDial("p", here) {
		t.Error("the end of one dial disallowed another")
	}
	again()
	if g.InterceptPeerDial("p") || len(g.allowedDials) != 0 {
		t.Error("dialling is still allowed at the end")
	}
	defer g.allowDial(allowedDial{id: "p", addr: ma.StringCast("/dns4/example.org/tcp/1")})()
	if !g.InterceptAddrDial("p", here) {
		t.Error("the address of a DNS name may not be dialled")
	}
}
