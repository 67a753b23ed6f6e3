package hostport

import (
	"net"
	"testing"
)

func TestParseFindsHostAndPort(t *testing.T) {
	for text, want := range map[string]struct {
		hostPort   string
		isPlainTCP bool
	}{
		"/ip4/192.0.2.1/tcp/1":                {"192.0.2.1:1", true},
		"/ip6/2001:db8::1/tcp/1/p2p/ID":       {"[2001:db8::1]:1", true},
		"/dns4/example.org/tcp/1/ws":          {"example.org:1", false},
		"/ip4/192.0.2.1/udp/1/quic-v1/p2p/ID": {"192.0.2.1:1", false},
	} {
		if m, ok := Parse(text); !ok || m.HostPort() != want.hostPort || m.IsPlainTCP() != want.isPlainTCP {
			t.Errorf("%s: %+v", text, m)
		}
	}
	for _, text := range []string{"", "192.0.2.1:1", "/ip4/192.0.2.1", "/ip4/192.0.2.1/tcp/", "/p2p/ID", "/unix/a/tcp/1"} {
		if m, ok := Parse(text); ok {
			t.Errorf("%q: %+v", text, m)
		}
	}
}

func TestIsLoopbackAcceptsEverySpelling(t *testing.T) {
	for want, hosts := range map[bool][]string{
		true: {"localhost", "127.0.0.1", "127.255.0.9", "::1", "0:0:0:0:0:0:0:1", "0::0001", "::ffff:127.0.0.1", "::ffff:7f00:1"},
		false: {
			"localhost.example.org", "127.0.0.1.example.org", "127.0.0.01", "127.0.0.256", "127.1", "", "0.0.0.0", "128.0.0.1", "10.127.0.1",
			"::", "::10", "::1:1", "1::1", ":::1", "0:0:1", "::ffff:192.0.2.1",
		},
	} {
		for _, host := range hosts {
			for _, address := range []string{net.JoinHostPort(host, "1"), "/dns/" + host + "/udp/1/quic-v1"} {
				if IsLoopback(address) != want {
					t.Errorf("%s: want %v", address, want)
				}
			}
		}
	}
}

func TestIsLocalhostOmitsTheRestOfLoopback(t *testing.T) {
	for address, want := range map[string]bool{
		"localhost:1": true, "127.0.0.1:1": true, "[::1]:1": true, "/ip6/::1/tcp/1": true, "127.0.0.2:1": false, ":1": false, "": false,
		"[0::0001]:1": true, "[::ffff:7f00:1]:1": true, "[::ffff:7f00:2]:1": false,
	} {
		if IsLocalhost(address) != want {
			t.Errorf("%q: want %v", address, want)
		}
	}
}
