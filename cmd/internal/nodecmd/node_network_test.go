package nodecmd

import (
	"slices"
	"strings"
	"testing"

	"cairn/chain"
)

// By default, only nodes of public networks search for peers.
func TestPeerDiscoveryDefaultsToOnOnlyForPublicNetworks(t *testing.T) {
	for name, want := range map[string]struct{ public, nat bool }{
		"main": {true, true}, "test": {true, false}, "dev": {}, "regtest": {},
	} {
		p, err := chain.Network(name)
		if err != nil {
			t.Fatal(err)
		}
		cfg, err := nodeOptions{nat: "auto"}.p2pConfig(p, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		open := strings.HasPrefix(cfg.Listen[0], "/ip4/0.0.0.0/")
		open6 := len(cfg.IfFree) == 2 && strings.HasPrefix(cfg.IfFree[0], "/ip6/::/tcp/") && strings.HasPrefix(cfg.IfFree[1], "/ip6/::/udp/")
		if cfg.LAN != want.public || open != want.public || open6 != want.public || cfg.DHT != want.public || cfg.NAT != want.nat {
			t.Errorf("%s: %+v", name, cfg)
		}
		for said, want := range map[string][2]bool{"lan": {true, false}, "dht": {false, true}, "dht,lan": {true, true}, "none": {}} {
			cfg, err := nodeOptions{nat: "off", discover: strings.Split(said, ",")}.p2pConfig(p, t.TempDir())
			if got := [2]bool{cfg.LAN, cfg.DHT}; err != nil || got != want || cfg.NAT {
				t.Errorf("%s --discover %s: %v %v", name, said, got, err)
			}
		}
	}
	for said, words := range map[string]string{"moon": "choose lan", "none,lan": "cannot be combined"} {
		_, err := nodeOptions{nat: "auto", discover: strings.Split(said, ",")}.p2pConfig(chain.Dev(), t.TempDir())
		if err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("--discover %s: %v", said, err)
		}
	}
	if _, err := (nodeOptions{nat: "perhaps"}).p2pConfig(chain.Dev(), t.TempDir()); err == nil ||
		!strings.Contains(err.Error(), "choose auto") {
		t.Errorf("--nat perhaps: %v", err)
	}
}

// Nodes also listen on regtest's former ports, unless the user sets the addresses.
func TestNodeAlsoListensOnLegacyRegtestPorts(t *testing.T) {
	typed := nodeOptions{nat: "off", rpc: "127.0.0.1:0", listen: []string{"/ip4/127.0.0.1/tcp/0"}}
	for _, c := range []struct {
		o     nodeOptions
		p     *chain.Params
		rpc   []string
		peers int
	}{
		{nodeOptions{nat: "off"}, chain.Regtest(), []string{"[::1]:32422", "127.0.0.1:39422"}, 2},
		{nodeOptions{nat: "off"}, chain.Dev(), []string{"[::1]:29422"}, 0},
		{typed, chain.Regtest(), nil, 0},
	} {
		c.o.logs = &logs{}
		cfg, err := c.o.p2pConfig(c.p, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		if len(cfg.IfFree) != c.peers || c.peers > 0 && cfg.IfFree[0] != "/ip4/127.0.0.1/tcp/39421" {
			t.Errorf("%s: peers may use %q", c.p.Name, cfg.IfFree)
		}
		if got := c.o.rpcConfig(c.p, c.p.Ports.RPC, t.TempDir()).IfFree; !slices.Equal(got, c.rpc) {
			t.Errorf("%s: callers may use %q, want %q", c.p.Name, got, c.rpc)
		}
	}
}
