package noderun

import (
	"net"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
)

// Nodes also listen on regtest's former ports, unless the user sets the addresses.
func TestNodeAlsoListensOnLegacyRegtestPorts(t *testing.T) {
	typed := Setup{Params: chain.Regtest(), RPC: RPC{Listen: "127.0.0.1:0"}, Network: Network{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}}
	for _, c := range []struct {
		Setup
		rpc   []string
		peers int
	}{
		{Setup{Params: chain.Regtest()}, []string{"[::1]:32422", "127.0.0.1:39422"}, 2},
		{Setup{Params: chain.Dev()}, []string{"[::1]:29422"}, 0},
		{typed, nil, 0},
	} {
		if cfg := c.P2PConfig(); len(cfg.IfFree) != c.peers || c.peers > 0 && cfg.IfFree[0] != "/ip4/127.0.0.1/tcp/39421" {
			t.Errorf("%s: peers may use %q", c.Params.Name, cfg.IfFree)
		}
		if got := c.rpcConfig(c.Params.Ports.RPC).IfFree; !slices.Equal(got, c.rpc) {
			t.Errorf("%s: callers may use %q, want %q", c.Params.Name, got, c.rpc)
		}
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
