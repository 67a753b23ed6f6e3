package cmdutil

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"regexp"
	"strconv"
	"strings"
	"syscall"

	"cairn/internal/oserr"
)

// HostPort returns the value of a flag as HOST:PORT, or "" if it is empty. All flags that take an address accept the
// same forms: PORT, which is on loopback; HOST:PORT; and a multiaddress such as /ip4/HOST/tcp/PORT.
func HostPort(flag, value string) (string, error) {
	addr := strings.TrimSpace(value)
	if addr == "" {
		return "", nil
	}
	if _, rest, url := strings.Cut(addr, "://"); url {
		return "", Usagef("--%s %q is a URL: give only HOST:PORT, like %s", flag, value, strings.TrimRight(rest, "/"))
	}
	if part := tcpMultiaddr.FindStringSubmatch(addr); part != nil {
		addr = net.JoinHostPort(part[1], part[2])
	} else if strings.Trim(addr, "0123456789") == "" {
		addr = "127.0.0.1:" + addr
	}
	_, port, err := net.SplitHostPort(addr)
	if err != nil || strings.Contains(addr, "/") {
		return "", Usagef("--%s %q: expected HOST:PORT, like 127.0.0.1:%d, or only the port", flag, value, examplePort)
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || fmt.Sprint(n) != port {
		return "", Usagef("--%s %q: a port is a number from 0 to 65535", flag, value)
	}
	return addr, nil
}

var tcpMultiaddr = regexp.MustCompile(`^/(?:ip4|ip6|dns[46]?)/([^/]+)/tcp/([^/]+)$`)

// PeerAddress is like HostPort for the address of a peer, but leaves multiaddresses and invalid values unchanged.
// Package p2p knows further kinds of multiaddresses, and reports invalid ones.
func PeerAddress(value string) string {
	if addr, err := HostPort("peer", value); err == nil && !strings.Contains(value, "/") {
		return ConnectableAddress(addr)
	}
	return value
}

// examplePort is used in error messages that explain the form HOST:PORT. It is the RPC port of the default network.
const examplePort = 29422

// AdviseOnListenError adds advice to the error if the program cannot listen on an address. The advice mentions the
// given flag, which sets this address.
func AdviseOnListenError(err error, flag string) error {
	advice := ""
	switch {
	case oserr.Is(err, syscall.EADDRINUSE):
		advice = "another program, perhaps a node, uses that port: stop it, or choose another port with " + flag
	case oserr.Is(err, syscall.EADDRNOTAVAIL):
		advice = "this machine does not have that address: choose one of its own with " + flag
	case (errors.Is(err, fs.ErrPermission) || oserr.Is(err, syscall.EACCES)) && isListenError(err):
		advice = "the system reserves that port: choose one above 1023 with " + flag
	default:
		return err
	}
	return fmt.Errorf("%w: %s", err, advice)
}

// isListenError reports whether err means that the program cannot listen on an address.
func isListenError(err error) bool {
	op := (*net.OpError)(nil)
	return errors.As(err, &op) && op.Op == "listen"
}
