package target

import (
	"fmt"
	"net/netip"
	"path/filepath"

	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
)

// findNamed returns the node that --node names. A --data-dir on the command line decides between nodes of that name.
func (t Target) findNamed() (localnode.Node, error) {
	if !t.DataDir.IsTyped() {
		return t.Find(t.Name.Value)
	}
	n, err := t.Node()
	if err != nil || !n.HasName(t.Name.Value) {
		return n, t.conflict(t.DataDir)
	}
	return n, nil
}

// checkAgreement returns an error if a flag on the command line means another node than n. Programs append their own
// flags to the commands that a node suggests, which contain --node.
func (t Target) checkAgreement(n localnode.Node) error {
	switch {
	case t.RPC.IsTyped() && !servesAt(n, t.RPC):
		return t.conflict(t.RPC)
	case t.Cookie.IsTyped() && !isCookieOf(n, t.Cookie.Value):
		return t.conflict(t.Cookie)
	case !t.HasTypedNetwork():
		return nil
	}
	p, err := t.NamedNetwork()
	switch {
	case err == nil && n.IsOn(p):
		return nil
	case t.Network.IsTyped():
		return t.conflict(t.Network)
	}
	return t.conflict(t.NetworkFile)
}

func (t Target) conflict(s Setting) error {
	return Usagef("--node %s and --%s conflict: use only one of them", t.Name.Value, s.Flag)
}

// servesAt reports whether --rpc is a node's address: the one that it has announced, or for a stopped node, its last.
func servesAt(n localnode.Node, rpc Setting) bool {
	given, err := HostPort(rpc.Flag, rpc.Value)
	if err != nil {
		return false
	}
	own, err := AnnouncedAddress(n.Dir)
	if err != nil {
		own = fmt.Sprint("127.0.0.1:", n.Last.RPCPort)
	}
	if at, err := netip.ParseAddrPort(own); err == nil && at.Addr().IsLoopback() && given == fmt.Sprint("localhost:", at.Port()) {
		return true
	}
	return ConnectableAddress(given) == own
}

// isCookieOf also recognises the cookie of a stopped node, which does not exist.
func isCookieOf(n localnode.Node, path string) bool {
	return localnode.SameFile(path, filepath.Join(n.Dir, datadir.Cookie)) || filepath.Base(path) == datadir.Cookie && n.Is(filepath.Dir(path))
}
