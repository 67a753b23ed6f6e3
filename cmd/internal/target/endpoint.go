package target

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/internal/smallfile"
	"cairn/rpc"
)

// Endpoint returns the node's RPC address, and the credentials: by default, the cookie in the data directory.
func (t Target) Endpoint() (addr string, auth rpc.Auth, err error) {
	dir, err := t.Dir()
	if err != nil {
		return "", auth, err
	}
	switch {
	case t.User.Value != "":
		auth = rpc.Password(t.User.Value, t.Password.Value)
	case t.Password.IsTyped() && t.Password.Value != "":
		return "", auth, Usagef("--rpc-password needs --rpc-user: add that, or omit the password to use the node's cookie")
	case t.Cookie.Value != "":
		auth = rpc.Cookie(t.Cookie.Value)
	default:
		auth = rpc.Cookie(filepath.Join(dir, datadir.Cookie))
	}
	addr, err = t.address(dir)
	return addr, auth, err
}

// address returns --rpc, or the address that a running node has announced, or the network's port on this machine.
func (t Target) address(dir string) (string, error) {
	given, err := HostPort(t.RPC.Flag, t.RPC.Value)
	if err != nil {
		return "", err
	}
	if given != "" && (t.namesAddress() || t.choosesAddress()) {
		return ConnectableAddress(given), nil
	}
	announced, err := AnnouncedAddress(dir)
	switch {
	case err == nil:
		return announced, nil
	case errors.Is(err, rpc.ErrNoNode):
		return "", t.noNodeIn(dir)
	case !errors.Is(err, fs.ErrNotExist):
		return "", err
	case given != "":
		return ConnectableAddress(given), nil
	case t.DataDir.Value != "":
		return "", t.noNodeIn(dir)
	}
	p, err := t.Params()
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("127.0.0.1:%d", p.Ports.RPC), nil
}

// namesAddress reports whether --rpc selects the node. In the config file, it is only the default for a node that has
// not announced its address.
func (t Target) namesAddress() bool { return t.RPC.Value != "" && t.RPC.From != FromFile }

// AnnouncedAddress returns the RPC address that a running node keeps in its data directory. If the directory's lock is
// free, the file was left by a crash, or was copied and leads to the original's node: the error is then rpc.ErrNoNode.
func AnnouncedAddress(dir string) (string, error) {
	raw, err := smallfile.Read(filepath.Join(dir, datadir.RPCAddr))
	if err != nil {
		return "", err
	}
	if _, err := smallfile.Read(filepath.Join(dir, dirlock.File)); err == nil {
		if _, held := dirlock.Holder(dir); !held {
			return "", rpc.ErrNoNode
		}
	}
	return ConnectableAddress(strings.TrimSpace(string(raw))), nil
}
