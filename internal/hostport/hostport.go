// Package hostport reads the host and the port in a multiaddress, and recognises loopback. It works on text, so that
// pure packages and light commands need neither package net nor libp2p.
package hostport

import (
	"net/netip"
	"regexp"
	"strings"
)

// Multiaddr is a multiaddress that begins with a host and a port, such as /ip4/192.0.2.1/tcp/29421/p2p/ID.
type Multiaddr struct {
	Kind, Host      string // Kind is ip4, ip6 or a kind of DNS name, such as dns
	Transport, Port string // Transport is tcp or udp
	Rest            string // such as "quic-v1/p2p/ID"; may be empty
}

var multiaddr = regexp.MustCompile(`^/(ip[46]|dns[46]?)/([^/]+)/(tcp|udp)/([^/]+)(?:/(.+))?$`)

// Parse splits a multiaddress. It checks neither the host nor the port.
func Parse(text string) (m Multiaddr, ok bool) {
	part := multiaddr.FindStringSubmatch(text)
	if part == nil {
		return m, false
	}
	return Multiaddr{Kind: part[1], Host: part[2], Transport: part[3], Port: part[4], Rest: part[5]}, true
}

// HostPort returns HOST:PORT, with an IPv6 address in brackets.
func (m Multiaddr) HostPort() string {
	if strings.Contains(m.Host, ":") {
		return "[" + m.Host + "]:" + m.Port
	}
	return m.Host + ":" + m.Port
}

// IsPlainTCP reports whether HostPort says all about the address, apart from a peer's id.
func (m Multiaddr) IsPlainTCP() bool {
	return m.Transport == "tcp" && (m.Rest == "" || strings.HasPrefix(m.Rest, "p2p/"))
}

// IsLoopback reports whether a multiaddress or HOST:PORT is on loopback, so that only this computer can reach it.
func IsLoopback(address string) bool { return ipOf(address).IsLoopback() }

// IsLocalhost reports whether the host of a multiaddress or HOST:PORT is localhost, or one of the two addresses of
// that name. Any other address on loopback, such as 127.0.0.2, may have another server on the same port.
func IsLocalhost(address string) bool {
	ip := ipOf(address)
	return ip == localhost || ip == netip.IPv6Loopback()
}

var localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// ipOf returns the IP address in a multiaddress or HOST:PORT. For any name but localhost, it returns the zero Addr.
func ipOf(address string) netip.Addr {
	host := hostOf(address)
	if host == "localhost" {
		return localhost
	}
	ip, _ := netip.ParseAddr(host)
	return ip.Unmap()
}

// hostOf returns the host of a multiaddress or HOST:PORT, or "" if there is no port.
func hostOf(address string) string {
	if m, ok := Parse(address); ok {
		return m.Host
	}
	host := address[:max(0, strings.LastIndex(address, ":"))]
	return strings.Trim(host, "[]")
}
