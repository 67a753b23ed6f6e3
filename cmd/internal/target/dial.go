package target

import (
	"path/filepath"
	"strings"

	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/internal/smallfile"
	"cairn/rpc"
)

// Dial returns an RPC client for the node.
func (t Target) Dial() (*rpc.Client, error) {
	if t.HasTypedNetwork() {
		if _, err := t.Params(); err != nil { // this fails if the data directory belongs to another network
			return nil, err
		}
	}
	addr, auth, err := t.Endpoint()
	if err != nil {
		return nil, err
	}
	node := rpc.Dial(addr, auth)
	node.Advise(t.UnreachableAdvice)
	node.AdviseOnHangUp(t.serverAdvice)
	node.ExplainDenial(func() error { return t.strangerError(addr) })
	return node, nil
}

// DialNode returns a client for a running node and its RPC address, whichever node the command's flags select.
func DialNode(n localnode.Node) (client *rpc.Client, addr string, err error) {
	raw, err := smallfile.Read(filepath.Join(n.Dir, datadir.RPCAddr))
	if err != nil {
		return nil, "", err
	}
	addr = ConnectableAddress(strings.TrimSpace(string(raw)))
	return rpc.Dial(addr, rpc.Cookie(filepath.Join(n.Dir, datadir.Cookie))), addr, nil
}
