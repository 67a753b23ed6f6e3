package p2p

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/node"
)

// UserBansOn returns the targets of the user's bans that keep a peer out, as Unban accepts them. A ban of a subnet
// applies if it contains one of the given addresses, or another known one of the peer.
func (n *Network) UserBansOn(p node.Peer, addrs []string) (targets []string) {
	n.bans.mu.Lock()
	n.bans.removeExpired()
	byID, nets := n.bans.peers[peer.ID(p)], maps.Clone(n.bans.nets)
	n.bans.mu.Unlock()
	if byID.Who != "" && byID.Why == "" {
		targets = append(targets, byID.Who)
	}
	if len(nets) == 0 {
		return targets
	}
	ips := n.knownIPs()[peer.ID(p)]
	for _, text := range addrs {
		addr, _, _ := parseAddr(text) // an invalid one is nil, and has the zero IP address
		ip, _ := ipOf(addr)
		ips = append(ips, ip)
	}
	for _, net := range slices.SortedFunc(maps.Keys(nets), netip.Prefix.Compare) {
		if slices.ContainsFunc(ips, net.Contains) {
			targets = append(targets, nets[net].Who)
		}
	}
	return targets
}

// BannedByUser returns the peers that the user's bans keep out, by their ids or by a known address.
func (n *Network) BannedByUser() map[node.Peer]bool {
	banned := map[node.Peer]bool{}
	n.bans.mu.Lock()
	n.bans.removeExpired()
	for p, ban := range n.bans.peers {
		if ban.Why == "" {
			banned[node.Peer(p)] = true
		}
	}
	nets := slices.Collect(maps.Keys(n.bans.nets))
	n.bans.mu.Unlock()
	if len(nets) == 0 {
		return banned
	}
	for p, ips := range n.knownIPs() {
		if slices.ContainsFunc(nets, func(net netip.Prefix) bool { return slices.ContainsFunc(ips, net.Contains) }) {
			banned[node.Peer(p)] = true
		}
	}
	return banned
}

// knownIPs returns the addresses of the peers that are in the address book, or that have been connected.
func (n *Network) knownIPs() map[peer.ID][]netip.Addr {
	ips := map[peer.ID][]netip.Addr{}
	for _, e := range n.addrBook.list() {
		ip, _ := ipOf(e.addr) // no subnet contains the zero address
		ips[e.id] = append(ips[e.id], ip)
	}
	n.bans.mu.Lock()
	defer n.bans.mu.Unlock()
	for p, ip := range n.bans.lastIPs {
		ips[p] = append(ips[p], ip)
	}
	return ips
}

// recordIP remembers the address from which a peer is connected. If there is no room, it forgets that of a peer which
// the user has not banned.
func (b *banList) recordIP(p peer.ID, addr ma.Multiaddr) {
	ip, ok := ipOf(addr)
	if !ok {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.lastIPs, p)
	for other := range b.lastIPs {
		if len(b.lastIPs) < maxBans {
			break
		}
		if !b.isBannedByUser(other) {
			delete(b.lastIPs, other)
		}
	}
	if len(b.lastIPs) < maxBans {
		b.lastIPs[p] = ip
	}
}

// forgetIP forgets the address of a peer that has left for good, so that a later ban does not make it count again.
func (b *banList) forgetIP(p peer.ID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.isBannedByUser(p) {
		delete(b.lastIPs, p)
	}
}

// isBannedByUser reports whether the user has banned a peer, or its last address. The caller must hold mu.
func (b *banList) isBannedByUser(p peer.ID) bool {
	for net := range b.nets {
		if net.Contains(b.lastIPs[p]) {
			return true
		}
	}
	return b.peers[p].Who != "" && b.peers[p].Why == ""
}

// savedBan is an entry in the saved list of bans.
type savedBan struct {
	Ban
	LastIPs map[string]netip.Addr `json:"last_ips,omitempty"` // of the peers that a user's ban keeps out, by their ids
}

// toSave returns the current bans, with the addresses of their peers. After a restart, nothing else shows which peer a
// banned address belongs to, because the node refuses it before it has sent its id.
func (b *banList) toSave() (saved []savedBan) {
	b.mu.Lock()
	lastIPs := maps.Clone(b.lastIPs)
	b.mu.Unlock()
	for _, ban := range b.list() {
		s := savedBan{ban, map[string]netip.Addr{}}
		id, net, _ := parseBanTarget(ban.Who) // add has checked it
		for p, ip := range lastIPs {
			if ban.Why == "" && (p == id || net.Contains(ip)) {
				s.LastIPs[p.String()] = ip
			}
		}
		saved = append(saved, s)
	}
	return saved
}

// restoreIPs adds the addresses of a savedBan.
func (b *banList) restoreIPs(ips map[string]netip.Addr) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for name, ip := range ips {
		if p, err := peer.Decode(name); err == nil && len(b.lastIPs) < maxBans {
			b.lastIPs[p] = ip
		}
	}
}
