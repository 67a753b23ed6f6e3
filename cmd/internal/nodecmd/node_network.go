package nodecmd

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/p2p"
)

// Values of --discover: methods of finding more peers.
const (
	discoverLAN  = "lan"
	discoverDHT  = "dht"
	discoverNone = "none"
)

// p2pConfig returns the configuration of the peer-to-peer network that the flags specify. The caller must add the
// node's key.
func (o nodeOptions) p2pConfig(p *chain.Params, dir string) (p2p.Config, error) {
	cfg := p2p.Config{
		Listen: o.listen, Peers: o.peers, MaxPeers: o.maxPeers,
		Agent:    o.userAgent(),
		AddrBook: p2p.FileStorage(filepath.Join(dir, cmdutil.PeersFile)), Bans: p2p.FileStorage(filepath.Join(dir, cmdutil.BansFile)),
	}
	if len(cfg.Listen) == 0 {
		cfg.Listen, cfg.IfFree = defaultListen(p, o.invitesOrJoins())
	}
	switch o.nat {
	case "auto":
		cfg.NAT = p.Name == "main"
	case "on", "off":
		cfg.NAT = o.nat == "on"
	default:
		return cfg, fmt.Errorf("--nat %q: choose auto, on or off", o.nat)
	}
	return cfg, cmp.Or(o.setDiscovery(p, &cfg), cfg.Check())
}

// invitesOrJoins reports whether the node invites nodes on other computers, or joins one.
func (o nodeOptions) invitesOrJoins() bool { return o.invite || o.join != "" }

// public reports whether a network is meant for the internet. On other networks, nodes by default listen only on
// loopback, and do not search for peers.
func public(p *chain.Params) bool { return p.Name == "main" || p.Name == "test" }

// defaultListen returns two lists of addresses at which the node listens by default. The node does not start if an
// address in the first list is in use, but it skips such addresses in the second list. If open is set, peers on other
// computers can connect even if the network is not public.
func defaultListen(p *chain.Params, open bool) (listen, ifFree []string) {
	if open || public(p) {
		return tcpAndQUIC("/ip4/0.0.0.0", p.Ports), tcpAndQUIC("/ip6/::", p.Ports)
	}
	const loopback = "/ip4/127.0.0.1"
	if former, ok := p.FormerPorts(); ok {
		ifFree = tcpAndQUIC(loopback, former)
	}
	return tcpAndQUIC(loopback, p.Ports), ifFree
}

func tcpAndQUIC(ip string, at chain.Ports) []string {
	return []string{fmt.Sprintf("%s/tcp/%d", ip, at.P2P), fmt.Sprintf("%s/udp/%d/quic-v1", ip, at.P2P)}
}

func (o nodeOptions) setDiscovery(p *chain.Params, cfg *p2p.Config) error {
	places := o.discover
	switch {
	case len(places) > 0:
	case public(p):
		places = []string{discoverLAN, discoverDHT}
	case o.invitesOrJoins(): // use the DHT, so that nodes that have joined still find each other after the inviting node has stopped
		places = []string{discoverDHT}
	}
	for _, place := range places {
		switch place {
		case discoverLAN:
			cfg.LAN = true
		case discoverDHT:
			cfg.DHT = true
		case discoverNone:
			if len(places) > 1 {
				return errors.New("--discover none cannot be combined with other values")
			}
		default:
			return fmt.Errorf("--discover %q: choose %s, %s or %s", place, discoverLAN, discoverDHT, discoverNone)
		}
	}
	return nil
}
