package target

import (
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
	case t.RPC.IsTyped() && !servesAt(n, t.RPC) && !prefersPort(n, t.RPC):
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

// prefersPort reports whether --rpc has the port that a stopped node will try first, even if it last used another.
func prefersPort(n localnode.Node, rpc Setting) bool {
	n.Last = localnode.Start{RPCPort: n.Last.RPCPort}
	return servesAt(n, rpc)
}

// isCookieOf also recognises the cookie of a stopped node, which does not exist.
func isCookieOf(n localnode.Node, path string) bool {
	return localnode.SameFile(path, filepath.Join(n.Dir, datadir.Cookie)) || filepath.Base(path) == datadir.Cookie && n.Is(filepath.Dir(path))
}
