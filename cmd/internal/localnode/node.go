package localnode

import (
	"cmp"
	"fmt"
	"net/netip"
	"path/filepath"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
)

// Kind says where a node's data directory is.
type Kind int

// The kinds of nodes.
const (
	Elsewhere Kind = iota // in a --data-dir of the user's choice
	Usual                 // in ~/.cairn/NETWORK
	Named                 // in ~/.cairn/nodes/NAME
	InLab                 // in the folder of a lab
)

// Node is one of this user's nodes, which need not be running.
type Node struct {
	Kind   Kind
	Name   string        // "" if neither its --name nor its folder's name is a valid name
	Dir    string        // absolute path of the data directory
	Params *chain.Params // nil if the directory has no usable record of its network
	Wallet string        // path of the wallet, which need not exist
	Last   Start         // empty if the record is missing or damaged

	place string // set by List if another node has the same name: words that tell this one apart
}

// At returns the node of a data directory, which need not exist yet. It does not recognise the nodes of labs.
func At(dir string) Node {
	if abs, err := filepath.Abs(dir); err == nil {
		dir = abs
	}
	n := Node{Dir: dir}
	n.Params, _ = RecordedNetwork(dir) // a start of the node reports damaged files
	n.Last, _ = ReadStart(dir)
	n.Wallet = cmp.Or(n.Last.Wallet, datadir.Wallet)
	if !filepath.IsAbs(n.Wallet) {
		n.Wallet = filepath.Join(dir, n.Wallet)
	}
	n.Kind = n.kind()
	n.Name = n.NameWith(n.Last.Name)
	return n
}

func (n Node) kind() Kind {
	root, err := Root()
	parent, folder := filepath.Dir(n.Dir), filepath.Base(n.Dir)
	switch {
	case err != nil:
		return Elsewhere
	case SameFile(parent, filepath.Join(root, namedFolder)) && IsName(folder):
		return Named
	case SameFile(parent, root) && (n.Params == nil || n.Params.Name == folder):
		return Usual
	}
	return Elsewhere
}

// NameWith returns the name that the node has if it runs with the given value of --name, which may be "".
func (n Node) NameWith(flag string) string {
	switch folder := filepath.Base(n.Dir); {
	case n.Kind != Named && IsName(flag):
		return flag
	case n.Kind == Usual:
		return Home
	case IsName(folder):
		return folder
	}
	return ""
}

// String returns the node's name for messages. It tells apart the nodes of List that share a name.
func (n Node) String() string {
	if n.place != "" {
		return n.Name + " " + n.place
	}
	return n.Label()
}

// Label is like String, but ignores other nodes. Every network has a home, so a user with named networks is told which.
func (n Node) Label() string {
	if n.Name == Home && n.Params != nil && len(NetworkNames()) > 0 {
		return Home + " on " + n.Params.Name
	}
	return cmp.Or(n.Name, "the node in "+n.Dir)
}

// Is reports whether dir is the node's data directory.
func (n Node) Is(dir string) bool { return SameFile(n.Dir, dir) }

// HasDatabase reports whether the node has a chain.
func (n Node) HasDatabase() bool {
	has := func(name string) bool { return exists(filepath.Join(n.Dir, name)) }
	isBeingRebuilt := has("chain.new") && has("store.json") // a killed reindex may have renamed only the old database
	return has("chain") || isBeingRebuilt
}

// IsRunning reports whether a process holds the node's data directory. It may still be starting.
func (n Node) IsRunning() bool {
	_, held := dirlock.Holder(n.Dir)
	return held
}

// PeerAddress returns the address at which the node last accepted peers, in a form that --peer and addnode accept. It
// includes the node's id if that is known, so that another node on the same port is not mistaken for it.
func (n Node) PeerAddress() (string, error) {
	at, err := netip.ParseAddrPort(n.Last.PeerAddr)
	switch {
	case err == nil && at.Addr().Is4():
		return fmt.Sprintf("/ip4/%s/tcp/%d/p2p/%s", at.Addr(), at.Port(), n.Last.PeerID), nil
	case err == nil:
		return fmt.Sprintf("/ip6/%s/tcp/%d/p2p/%s", at.Addr(), at.Port(), n.Last.PeerID), nil
	case n.Last.PeerPort != 0:
		return fmt.Sprint("/ip4/127.0.0.1/tcp/", n.Last.PeerPort), nil
	}
	return "", fmt.Errorf("%v has not recorded where it accepts peers: restart it, or give its HOST:PORT", n)
}
