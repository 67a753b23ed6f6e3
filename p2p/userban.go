package p2p

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/node"
)

// UserBanOn returns the target of the user's ban that keeps a peer out, as Unban accepts it, or "" if there is none. A
// ban of a subnet applies if it contains one of the given addresses, or one of the peer's in the address book.
func (n *Network) UserBanOn(p node.Peer, addrs []string) string {
	n.bans.mu.Lock()
	n.bans.removeExpired()
	byID, nets := n.bans.peers[peer.ID(p)], maps.Clone(n.bans.nets)
	n.bans.mu.Unlock()
	if byID.Who != "" && byID.Why == "" {
		return byID.Who
	}
	if len(nets) == 0 {
		return ""
	}
	ips := n.knownIPs(peer.ID(p), addrs)
	for _, net := range slices.SortedFunc(maps.Keys(nets), netip.Prefix.Compare) {
		if slices.ContainsFunc(ips, net.Contains) {
			return nets[net].Who
		}
	}
	return ""
}

func (n *Network) knownIPs(p peer.ID, addrs []string) (ips []netip.Addr) {
	add := func(addr ma.Multiaddr) {
		if ip, ok := ipOf(addr); ok {
			ips = append(ips, ip)
		}
	}
	for _, text := range addrs {
		if addr, _, err := parseAddr(text); err == nil {
			add(addr)
		}
	}
	for _, e := range n.addrBook.list() {
		if e.id == p {
			add(e.addr)
		}
	}
	return ips
}
