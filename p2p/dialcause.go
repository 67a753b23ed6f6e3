package p2p

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"

	ma "github.com/multiformats/go-multiaddr"
	"github.com/multiformats/go-multistream"

	"cairn/internal/oserr"
)

// dialError is the error for a peer that could not be dialled. It names the likely cause, because the system only
// reports a timeout.
type dialError struct {
	addr  ma.Multiaddr
	cause string // likely cause; empty if unknown
	err   error
}

func (e *dialError) Error() string {
	switch e.cause {
	case "":
		return fmt.Sprintf("%s %v: %v", e.addr, ErrUnreached, e.err)
	case causeFull: // this cause is certain
		return fmt.Sprintf("%s %v: %s", e.addr, ErrUnreached, e.cause)
	}
	return fmt.Sprintf("%s %v: %s (%v)", e.addr, ErrUnreached, e.cause, e.err)
}

func (e *dialError) Unwrap() []error { return []error{ErrUnreached, e.err} }

// LikelyCause returns the likely cause of a failed dial, or "" if it is unknown.
func LikelyCause(err error) string {
	if failed, ok := errors.AsType[*dialError](err); ok {
		return failed.cause
	}
	return ""
}

// Likely causes of a failed dial.
const (
	causeRefused = "no node accepts peers there: the port is wrong or not forwarded, or the node has stopped, " +
		"or accepts only peers on its own computer"
	causeNoHost   = "the host name was not found: check its spelling, and that this computer is online"
	causeNoPeer   = "a program answers there, but not as a peer: the port may be that of a node's RPC"
	causeSlowLink = "the link is very slow or loses packets, or the node there is paused" // the handshake does not finish
	causeFull     = "the node there is full: its user must restart it with a higher --max-peers"
	causeClosed   = "the node there closed the connection: it may be full (its user can raise --max-peers)"
)

var errOtherProtocol = errors.New("the answer is in another protocol")

// greetingChecker fails a read if the first byte is not that of libp2p's greeting. That tells another program from a
// node that closes the connection, because it is switched off.
type greetingChecker struct {
	net.Conn
	checked bool
}

func (c *greetingChecker) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n == 0 || c.checked {
		return n, err
	}
	c.checked = true
	if int(b[0]) != len(multistream.ProtocolID+"\n") { // the greeting begins with its length
		_ = c.Close() // or the next read would wait for the rest of a message
		return 0, errOtherProtocol
	}
	return n, err
}

// explainDial adds the likely cause to an error that occurred when we dialled the given address.
func explainDial(addr ma.Multiaddr, err error) error {
	failed := &dialError{addr: addr, err: err}
	if _, ok := errors.AsType[*net.DNSError](err); ok {
		failed.cause = causeNoHost
	} else if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		if to, ok := op.Addr.(*net.TCPAddr); ok {
			own, _ := net.InterfaceAddrs() // ignore an error, because some causes can be named without these addresses
			failed.cause = dialCause(to.AddrPort().Addr().Unmap(), subnets(own), err)
		}
	} else if isRefusalByFullPeer(err) {
		failed.cause = causeFull
	} else if errors.Is(err, errOtherProtocol) {
		failed.cause = causeNoPeer
	} else if plainTCP(addr) && (errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)) {
		failed.cause = causeSlowLink
	}
	return failed
}

// dialCause returns the likely reason why the computer at ip did not accept a connection. The parameter own lists the
// subnets of this computer.
func dialCause(ip netip.Addr, own []netip.Prefix, err error) string {
	near := func(p netip.Prefix) bool { return p.Contains(ip) }
	switch {
	case oserr.Is(err, syscall.ECONNREFUSED):
		return causeRefused
	case isLocal(ip) && !slices.ContainsFunc(own, near):
		return fmt.Sprintf("this computer is on another network (%s): connect both computers to the same Wi-Fi", subnetList(own))
	default:
		return "that computer is off or behind another router, its firewall blocks the port, or the Wi-Fi isolates its clients"
	}
}

func subnets(addrs []net.Addr) (list []netip.Prefix) {
	for _, a := range addrs {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			list = append(list, p.Masked())
		}
	}
	return list
}

// subnetList describes the IPv4 subnets that this computer shares with others.
func subnetList(own []netip.Prefix) string {
	var texts []string
	for _, p := range own {
		if p.Addr().Is4() && !p.Addr().IsLoopback() {
			texts = append(texts, p.String())
		}
	}
	return cmp.Or(strings.Join(texts, ", "), "none")
}
