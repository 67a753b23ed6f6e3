package p2p

import (
	"net/netip"
	"slices"

	ma "github.com/multiformats/go-multiaddr"
)

// netGroup returns the address range that one owner is likely to control: the first 16 bits of an IPv4 address, or
// the first 32 bits of an IPv6 address. It returns "" for local addresses, because many nodes share their ranges.
func netGroup(addr ma.Multiaddr) string {
	a, ok := ipOf(addr)
	if !ok {
		host, _ := ma.SplitFirst(addr) // the address contains a DNS name instead of an IP address
		return host.Value()
	}
	if isLocal(a) {
		return ""
	}
	bits := 16
	if a.Is6() {
		bits = 32
	}
	prefix, _ := a.Prefix(bits)
	return prefix.String()
}

// isLocal reports whether an IP address is a loopback, private or link-local address.
func isLocal(a netip.Addr) bool {
	holds := func(p netip.Prefix) bool { return p.Contains(a) }
	return slices.ContainsFunc(localNets4, holds) || slices.ContainsFunc(localNets6, holds)
}

// credible reports whether to accept an IP address that a peer reported. A private address is accepted only if the
// peer's own address, teller, is in the same private range: otherwise a remote peer could make us scan the user's
// local network. If teller is nil, mDNS found the address.
func credible(a netip.Addr, teller ma.Multiaddr) bool {
	if !isLocal(a) {
		return a.IsGlobalUnicast() && !slices.ContainsFunc(unroutable4, func(p netip.Prefix) bool { return p.Contains(a) })
	}
	if teller == nil {
		return true
	}
	from, ok := ipOf(teller)
	shared := func(p netip.Prefix) bool { return p.Contains(a) && p.Contains(from) }
	return ok && (slices.ContainsFunc(localNets4, shared) || slices.ContainsFunc(localNets6, shared))
}

// unroutable4 lists IPv4 ranges that are reserved or refer to this machine (RFC 6890).
var unroutable4 = prefixes("0.0.0.0/8", "240.0.0.0/4")
