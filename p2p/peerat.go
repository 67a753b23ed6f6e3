package p2p

import (
	"context"
	"net"
	"slices"

	"github.com/libp2p/go-libp2p/core/network"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"cairn/node"
)

// PeerAt returns the connected peer that Connect would reach at an address, whichever side has dialled. It returns ""
// if there is none.
func (n *Network) PeerAt(ctx context.Context, text string) (found node.Peer) {
	addr, id, err := parseAddr(text)
	if err != nil {
		return ""
	}
	addrs := withIPAddresses(ctx, addr)
	for p, s := range n.connected.joinedPeers() {
		remote, listens := s.conn.RemoteMultiaddr(), n.host.Peerstore().Addrs(p)
		isClaimed := func(a ma.Multiaddr) bool { return isAtRemoteIP(s.conn, a) && slices.ContainsFunc(listens, a.Equal) }
		switch {
		case id != "" && id != p:
		case id == p, slices.ContainsFunc(addrs, remote.Equal):
			return node.Peer(p)
		case slices.ContainsFunc(addrs, isClaimed):
			found = node.Peer(p)
		}
	}
	return found
}

// isAtRemoteIP reports whether an address is at the IP address of a connection's peer. A peer can claim any address,
// so only these count.
func isAtRemoteIP(c network.Conn, addr ma.Multiaddr) bool {
	return addr[0].Equal(&c.RemoteMultiaddr()[0])
}

// withIPAddresses replaces the DNS name in an address, if it has one, with each of its IP addresses.
func withIPAddresses(ctx context.Context, addr ma.Multiaddr) (list []ma.Multiaddr) {
	if !slices.Contains([]int{ma.P_DNS, ma.P_DNS4, ma.P_DNS6}, addr[0].Code()) {
		return []ma.Multiaddr{addr}
	}
	ips, _ := net.DefaultResolver.LookupIP(ctx, "ip", addr[0].Value()) // no peer is at an unknown name
	for _, ip := range ips {
		if host, err := manet.FromIP(ip); err == nil {
			list = append(list, slices.Concat(host, addr[1:]))
		}
	}
	return list
}
