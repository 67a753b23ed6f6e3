package target

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"cairn/cmd/internal/flagname"
	"cairn/internal/hostport"
)

// HostPort returns the value of a flag as HOST:PORT, or "" if it is empty. All flags that take an address accept the
// same forms: PORT, which is on loopback; HOST:PORT; and a multiaddress such as /ip4/HOST/tcp/PORT.
func HostPort(flag, value string) (string, error) {
	addr := strings.TrimSpace(value)
	if addr == "" {
		return "", nil
	}
	if _, rest, url := strings.Cut(addr, "://"); url {
		return "", Usagef("%w %q is a URL: give only HOST:PORT, like %s", flagname.Wrong(flag), value, strings.TrimRight(rest, "/"))
	}
	if m, _ := hostport.Parse(addr); m.IsPlainTCP() && m.Rest == "" {
		addr = m.HostPort()
	} else if strings.Trim(addr, "0123456789") == "" {
		addr = "127.0.0.1:" + addr
	}
	_, port, err := net.SplitHostPort(addr)
	if err != nil || strings.Contains(addr, "/") {
		return "", Usagef("%w %q: expected HOST:PORT, like 127.0.0.1:%d, or only the port", flagname.Wrong(flag), value, examplePort)
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || fmt.Sprint(n) != port {
		return "", Usagef("%w %q: a port is a number from 0 to 65535", flagname.Wrong(flag), value)
	}
	return addr, nil
}

// examplePort is used in error messages that explain the form HOST:PORT. It is the RPC port of the default network.
const examplePort = 29422

// ConnectableAddress returns addr in a form to which clients can connect. It replaces an unspecified IP address, such
// as 0.0.0.0, with the loopback address.
func ConnectableAddress(addr string) string {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return addr
	}
	ip, err := netip.ParseAddr(host)
	switch {
	case host == "", err == nil && ip == netip.IPv4Unspecified(), ip.IsUnspecified() && !hasIPv6Loopback():
		return net.JoinHostPort("127.0.0.1", port)
	case err == nil && ip.IsUnspecified():
		return net.JoinHostPort("::1", port)
	}
	return addr
}

// hasIPv6Loopback reports whether ::1 exists. In many containers it does not, although servers report [::].
func hasIPv6Loopback() bool {
	l, err := net.Listen("tcp", "[::1]:0")
	return err == nil && l.Close() == nil
}
