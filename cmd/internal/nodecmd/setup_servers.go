package nodecmd

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
)

// resolveServers returns where the node accepts peers and clients, and how it finds peers.
func (r resolver) resolveServers(s noderun.Setup) (network noderun.Network, server noderun.RPC, err error) {
	f := r.flags
	server = noderun.RPC{Hosts: rpcHostNames(f.rpcHosts, r.log), User: f.rpcUser, Password: f.rpcPassword}
	if server.Listen, err = cmdutil.HostPort("rpc", f.rpc); err != nil {
		return network, server, err
	}
	if network, err = f.network(s.Params, s.Start.Role); err != nil {
		return network, server, err
	}
	peers := r.presentPeers(s)
	if at, err := inviterAddress(s.Start.Role); err == nil { // selectNetworkToJoin has refused a wrong one
		network.Inviter = at
		peers = append(peers, at)
	}
	if network.Peers, err = r.peerAddresses(s.Before, peers); err != nil {
		return network, server, err
	}
	// The chooser gets names instead of their addresses, because a named peer may only have borrowed this node's port.
	chooser := portChooser{self: s.Before, name: f.name, others: r.othersOf(s), peers: peers, background: f.background}
	peerPort, rpcPort := chooser.choose(s.Params)
	if len(network.Listen) == 0 {
		network.Port = peerPort
	}
	if server.Listen == "" {
		server.Port = rpcPort
	}
	return network, server, nil
}

// network returns the settings of the peer-to-peer network, without the peers and the default port.
func (nf nodeFlags) network(p *chain.Params, role localnode.Role) (n noderun.Network, err error) {
	n = noderun.Network{MaxPeers: nf.maxPeers, IsOpen: public(p) || role.InvitesOrJoins()}
	for _, value := range nf.listen {
		addrs, err := listenMultiaddrs(value)
		if err != nil {
			return n, err
		}
		n.Listen = append(n.Listen, addrs...)
	}
	switch nf.nat {
	case "auto":
		n.NAT = p.Name == "main"
	case "on", "off":
		n.NAT = nf.nat == "on"
	default:
		return n, fmt.Errorf("--nat %q: choose auto, on or off", nf.nat)
	}
	methods, err := discoveryMethods(p, role)
	n.LAN, n.DHT = slices.Contains(methods, localnode.DiscoverLAN), slices.Contains(methods, localnode.DiscoverDHT)
	return n, err
}

// discoveryMethods returns the values of --discover, or their default.
func discoveryMethods(p *chain.Params, role localnode.Role) ([]string, error) {
	const lan, dht, none = localnode.DiscoverLAN, localnode.DiscoverDHT, localnode.DiscoverNone
	for _, method := range role.Discover {
		if !slices.Contains([]string{lan, dht, none}, method) {
			return nil, fmt.Errorf("--discover %q: choose %s, %s or %s", method, lan, dht, none)
		}
		if method == none && len(role.Discover) > 1 {
			return nil, errors.New("--discover none cannot be combined with other values")
		}
	}
	switch {
	case len(role.Discover) > 0:
		return role.Discover, nil
	case public(p):
		return []string{lan, dht}, nil
	case role.InvitesOrJoins(): // nodes that have joined must still find each other after the inviter has stopped
		return []string{dht}, nil
	}
	return nil, nil
}

// listenMultiaddrs returns the multiaddresses for a value of --listen. A port stands for both TCP and QUIC.
func listenMultiaddrs(value string) ([]string, error) {
	if value == "" || strings.HasPrefix(value, "/") {
		return []string{value}, nil
	}
	addr, err := cmdutil.HostPort("listen", value)
	if err != nil {
		return nil, err
	}
	at, err := net.ResolveTCPAddr("tcp", addr)
	switch {
	case err != nil:
		return nil, cmdutil.Usagef("--listen %q: give an address of this machine: %w", value, err)
	case at.IP == nil:
		return noderun.TCPAndQUIC("/ip4/0.0.0.0", at.Port), nil
	case at.IP.To4() != nil:
		return noderun.TCPAndQUIC("/ip4/"+at.IP.String(), at.Port), nil
	}
	return noderun.TCPAndQUIC("/ip6/"+at.IP.String(), at.Port), nil
}
