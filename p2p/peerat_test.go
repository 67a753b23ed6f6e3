package p2p

import (
	"strings"
	"testing"
)

func TestPeerAtAcceptsTheAddressesOfConnect(t *testing.T) {
	a, b := linkedPair(t, dev())
	for from, to := range map[testPeer]testPeer{a: b, b: a} {
		port := strings.TrimPrefix(to.addrWithoutID(), "/ip4/127.0.0.1/tcp/")
		for _, addr := range []string{to.Addrs()[0], to.addrWithoutID(), "127.0.0.1:" + port, "localhost:" + port} {
			eventually(t, "the peer is found at "+addr, func() bool { return from.PeerAt(t.Context(), addr) == to.ID() })
		}
		for _, addr := range []string{from.addrWithoutID(), to.addrWithoutID() + "/p2p/" + Name(from.ID()), "ben"} {
			if p := from.PeerAt(t.Context(), addr); p != "" {
				t.Errorf("%s leads to %s", addr, Name(p))
			}
		}
	}
}
