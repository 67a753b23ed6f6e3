package p2p

import (
	"fmt"
	"net"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/discovery/mdns"
)

func searching() Config {
	cfg := eager()
	cfg.LAN = true
	return cfg
}

// The peers also stop at the end of the test, which a search that has failed to begin must not prevent.
func TestLANDiscoveryWorksWithoutIPv6(t *testing.T) {
	if !inOwnNetwork(t, syscall.IFF_MULTICAST) {
		return
	}
	// While this socket has the port, mDNS cannot listen on IPv6. If it cannot be opened, there is no IPv6 anyway.
	if taken, err := net.ListenPacket("udp6", "[::]:5353"); err == nil {
		defer taken.Close()
	}
	cfg := searching()
	log := captureLog(&cfg)
	awaitGossip(t, startPeer(t, cfg), startPeer(t, cfg))
	if log.count("cannot look for peers") != 0 {
		t.Error("the missing family was logged as a failure")
	}
}

// A finder notes whether libp2p's service has found a peer.
type finder struct {
	wanted peer.ID
	found  atomic.Bool
}

func (f *finder) HandlePeerFound(p peer.AddrInfo) {
	if p.ID == f.wanted && len(p.Addrs) > 0 {
		f.found.Store(true)
	}
}

// Other implementations may use the service of libp2p.
func TestLANDiscoveryMeetsServiceOfLibp2p(t *testing.T) {
	if !inOwnNetwork(t, syscall.IFF_MULTICAST) {
		return
	}
	probe, err := net.ListenPacket("udp6", "[::1]:0")
	if err != nil {
		t.Skip("libp2p's service needs IPv6: ", err)
	}
	defer probe.Close()
	ours, theirs := startPeer(t, searching()), startPeer(t, eager())
	f := &finder{wanted: ours.host.ID()}
	service := mdns.NewMdnsService(theirs.host, lanService(theirs.cfg.Genesis), f)
	if err := service.Start(); err != nil {
		t.Fatal(err)
	}
	defer service.Close()
	awaitGossip(t, ours, theirs) // only our node dials
	eventually(t, "libp2p's service finds our node", f.found.Load)
}

func TestAddLANAddrsSkipsOwnAndInvalidAddressesAndLimitsTheRest(t *testing.T) {
	if !inOwnNetwork(t, 0) {
		return
	}
	a, other := startPeer(t, eager()), startPeer(t, eager()).host.ID()
	addr := func(port int, id peer.ID) string { return fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/p2p/%s", port, id) }
	a.addLANAddrs([]string{"", "dnsaddr=", "dnsaddr=/ip4/127.0.0.1/tcp/1", addr(1, other), lanAddrPrefix + addr(1, a.host.ID())})
	if got := a.addrBook.list(); len(got) != 0 {
		t.Errorf("the address book has %v", got)
	}
	var many []string
	for port := range 2 * maxAddrsEach {
		many = append(many, lanAddrPrefix+addr(port+1, other))
	}
	a.addLANAddrs(many)
	if got := len(a.addrBook.list()); got != maxAddrsEach {
		t.Errorf("the address book has %d addresses", got)
	}
}
