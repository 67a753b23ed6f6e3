package p2p

import (
	"slices"
	"testing"
	"time"

	ma "github.com/multiformats/go-multiaddr"

	"cairn/chain"
	"cairn/node"
)

// Three nodes know only b. Each learns the addresses of the others from b, and dials them. A node of
// another genesis with the same peer learns nothing.
func TestDHTDiscoversPeers(t *testing.T) {
	cfg := eager()
	cfg.DHT = true
	cfg.Pace.DHTSearch = 400 * time.Millisecond
	b := startPeer(t, cfg)
	others := []testPeer{startPeer(t, to(cfg, b)), startPeer(t, to(cfg, b)), startPeer(t, to(cfg, b))}
	elsewhere := to(cfg, b)
	elsewhere.Genesis = chain.Regtest().GenesisID()
	stranger := startPeer(t, elsewhere)
	for i, one := range others {
		for _, other := range others[i+1:] {
			eventually(t, "they have met", func() bool { return meets(one, other) && meets(other, one) })
		}
	}
	if list := stranger.addrBook.list(); len(list) != 0 {
		t.Errorf("a node of another genesis learned %+v", list)
	}
}

func meets(a, b testPeer) bool {
	return slices.ContainsFunc(a.Peers(), func(p PeerInfo) bool { return p.Peer == node.Peer(b.host.ID()) })
}

func TestDHTAddressFilterPrefersPublicAddressesAndCapsCount(t *testing.T) {
	near, far := ma.StringCast("/ip4/127.0.0.1/tcp/1"), ma.StringCast("/ip4/203.0.113.7/tcp/1")
	if got := usefulAddrs([]ma.Multiaddr{near, far}); len(got) != 1 || !got[0].Equal(far) {
		t.Errorf("of both: %v", got)
	}
	if got := usefulAddrs([]ma.Multiaddr{near, ma.StringCast("/ip6/2001:db8::7/tcp/1")}); len(got) != 2 {
		t.Errorf("of a private IPv4 and a public IPv6 address: %v", got)
	}
	if got := usefulAddrs([]ma.Multiaddr{near}); len(got) != 1 {
		t.Errorf("of one nearby: %v", got)
	}
	if got := usefulAddrs(slices.Repeat([]ma.Multiaddr{far}, 100)); len(got) != maxAddrsEach {
		t.Errorf("of a hundred: %d", len(got))
	}
}
