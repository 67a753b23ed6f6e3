package cmdutil

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strconv"
	"strings"
	"syscall"

	"cairn/internal/oserr"
)

// CheckHostPort returns an error if the value of a flag does not have the form HOST:PORT. It accepts an empty value.
func CheckHostPort(flag, value string) error {
	if value == "" {
		return nil
	}
	if _, rest, url := strings.Cut(value, "://"); url {
		return Usagef("--%s %q is a URL: give only HOST:PORT, like %s", flag, value, strings.TrimRight(rest, "/"))
	}
	_, port, err := net.SplitHostPort(value)
	if err != nil {
		return Usagef("--%s %q: expected HOST:PORT, like 127.0.0.1:%d", flag, value, examplePort)
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || fmt.Sprint(n) != port {
		return Usagef("--%s %q: a port is a number from 0 to 65535", flag, value)
	}
	return nil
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
