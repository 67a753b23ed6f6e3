package nodecmd

import "cairn/cmd/internal/noderun"

// resolveServers adds the addresses of the peers, and the ports that the user has left open, to the settings.
func (r resolver) resolveServers(s noderun.Setup) (network noderun.Network, server noderun.RPC, err error) {
	network, server = s.Network, s.RPC
	server.Hosts = rpcHostNames(r.settings.rpcHosts, r.log)
	peers := r.presentPeers(s)
	if at, err := inviterAddress(s.Start.Role); err == nil { // selectNetworkToJoin has refused a wrong one
		network.Inviter = at
		peers = append(peers, at)
	}
	if network.Peers, err = r.peerAddresses(s.Before, peers); err != nil {
		return network, server, err
	}
	// The chooser gets names instead of their addresses, because a named peer may only have borrowed this node's port.
	chooser := portChooser{self: s.Before, name: s.Start.Name, others: r.othersOf(s), peers: peers, background: r.mode.background}
	peerPort, rpcPort := chooser.choose(s.Params)
	if len(network.Listen) == 0 {
		network.Port = peerPort
	}
	if server.Listen == "" {
		server.Port = rpcPort
	}
	return network, server, nil
}
