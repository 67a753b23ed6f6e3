package p2p

import "testing"

func TestPeerAddressesAreParsedIntoMultiaddrs(t *testing.T) {
	for text, want := range map[string]string{
		"192.0.2.1:29421": "/ip4/192.0.2.1/tcp/29421", "[2001:db8::1]:7": "/ip6/2001:db8::1/tcp/7",
		"node1.example:29421": "/dns/node1.example/tcp/29421", "/ip4/192.0.2.1/tcp/1": "/ip4/192.0.2.1/tcp/1",
		"192.0.2.1": "", "192.0.2.1:port": "", ":29421": "", "": "", "/ip4/192.0.2.1/udp/1/quic-v1": "",
	} {
		addr, _, err := parseAddr(text)
		if (err == nil) != (want != "") || err == nil && addr.String() != want {
			t.Errorf("%q: %v, %v; want %s", text, addr, err, want)
		}
	}
}
