package noderun

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"cairn/internal/datadir"
	"cairn/p2p"
)

// P2PConfig returns the configuration of the peer-to-peer network, without the node's key and logger.
func (s Setup) P2PConfig() p2p.Config {
	n := s.Network
	cfg := p2p.Config{
		Listen: n.Listen, Peers: n.Peers, MaxPeers: n.MaxPeers, LAN: n.LAN, DHT: n.DHT, NAT: n.NAT, Agent: s.userAgent(),
		AddrBook: p2p.FileStorage(filepath.Join(s.Dir, datadir.Peers)), Bans: p2p.FileStorage(filepath.Join(s.Dir, datadir.Bans)),
		HideIPs: n.IsPublic,
	}
	if !s.InLab { // a lab gives all its nodes one network file
		cfg.Params = s.Params
	}
	if len(cfg.Listen) == 0 {
		cfg.Listen, cfg.IfFree = n.AddressesAt(s.Params.Ports.P2P)
	}
	return cfg
}

// userAgent returns the user agent that the node sends to its peers. It consists of the program and its version,
// followed by the node's name in parentheses, as in BIP14.
func (s Setup) userAgent() string {
	if s.Start.Name == "" {
		return "cairn/" + s.Version
	}
	return "cairn/" + s.Version + "(" + s.Start.Name + ")"
}

// AddressesAt returns two lists of addresses at which the node accepts peers on a port. It needs those in the first
// list, and skips those in the second one if they are in use.
func (n Network) AddressesAt(port int) (listen, ifFree []string) {
	if n.IsOpen {
		return TCPAndQUIC("/ip4/0.0.0.0", port), TCPAndQUIC("/ip6/::", port)
	}
	return TCPAndQUIC("/ip4/127.0.0.1", port), nil
}

// TCPAndQUIC returns the two multiaddresses of a port. ip is their beginning, such as /ip4/127.0.0.1.
func TCPAndQUIC(ip string, port int) []string {
	return []string{fmt.Sprintf("%s/tcp/%d", ip, port), fmt.Sprintf("%s/udp/%d/quic-v1", ip, port)}
}

// openNetwork implements daemon.Config.Open.
func (p *process) openNetwork(ctx context.Context, cfg p2p.Config, h p2p.Handler) (network *p2p.Network, err error) {
	if len(p.Network.Listen) > 0 {
		return p2p.New(ctx, cfg, h)
	}
	p.peerPort, err = p.Network.Port.Listen(func(port int) (err error) {
		cfg.Listen, cfg.IfFree = p.Network.AddressesAt(port)
		if !hasUDP() {
			cfg.Listen = slices.DeleteFunc(cfg.Listen, func(addr string) bool { return strings.Contains(addr, "/udp/") })
		}
		network, err = p2p.New(ctx, cfg, h)
		return err
	})
	return network, err
}

// hasUDP reports whether the system can open a UDP socket, which Wine 8 cannot. TCP is enough for a node.
func hasUDP() bool {
	c, err := net.ListenPacket("udp4", "127.0.0.1:0")
	return err == nil && c.Close() == nil
}
