package noderun

import (
	"net"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
)

func TestRegtestNodeOpensOnlyItsTwoPorts(t *testing.T) {
	s := Setup{Params: chain.Regtest()}
	peers, callers := s.P2PConfig(), s.rpcConfig(s.Params.Ports.RPC)
	got := slices.Concat(peers.Listen, peers.IfFree, []string{callers.Listen}, callers.IfFree)
	want := []string{"/ip4/127.0.0.1/tcp/32421", "/ip4/127.0.0.1/udp/32421/quic-v1", "127.0.0.1:32422", "[::1]:32422"}
	if !slices.Equal(got, want) {
		t.Errorf("it listens on %q, want %q", got, want)
	}
}

func TestNodeAddsNoAddressToThoseOfTheUser(t *testing.T) {
	s := Setup{Params: chain.Regtest(), RPC: RPC{Listen: "127.0.0.1:0"}, Network: Network{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}}
	if added := slices.Concat(s.P2PConfig().IfFree, s.rpcConfig(s.Params.Ports.RPC).IfFree); len(added) > 0 {
		t.Errorf("it also listens on %q", added)
	}
}

func TestPortSkipsCandidateThatAnswers(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	port := Port{candidates: []int{l.Addr().(*net.TCPAddr).Port, 0}, DialFirst: true}
	if taken, err := port.Listen(func(int) error { return nil }); err != nil || taken != 0 {
		t.Errorf("port %d: %v", taken, err)
	}
}

func TestStartRecordKeepsTheDirectorysOwnPort(t *testing.T) {
	for name, c := range map[string]struct {
		port            Port
		recorded, taken int
		want            uint16
	}{
		"first start":           {NewPort([]int{29421, 29431}, 0), 0, 29431, 29431},
		"own port is in use":    {NewPort([]int{29421, 29431}, 29421), 29421, 29431, 29421},
		"own port was given up": {NewPort([]int{29431}, 0), 29421, 29431, 29431},
		"the user has chosen":   {Port{}, 29441, 0, 29441},
	} {
		s := Setup{Before: localnode.Node{Last: localnode.Start{PeerPort: uint16(c.recorded)}}, Network: Network{Port: c.port}}
		got := s.startRecord("id", Started{PeerPort: c.taken, PeerAddrs: []string{"/ip4/192.0.2.1/tcp/7", "/ip4/127.0.0.1/tcp/7"}})
		if got.PeerPort != c.want || got.PeerAddr != "127.0.0.1:7" {
			t.Errorf("%s: recorded %+v", name, got)
		}
	}
}
