package noderun

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/daemon"
)

// namedPayee pays the block rewards to the address that a name means now, as a payment by name would. While the name
// has no wallet, nobody else gets them, because that wallet may only be on an unplugged disk. Once the user has deleted
// the node with that name, the node's own wallet does. It is safe for concurrent use.
//
// A template only checks whether the name's wallet files have changed. The nodes are listed by followNames, because
// that reads files of each of them.
type namedPayee struct {
	setup Setup
	own   func() (daemon.Payee, error)
	log   *slog.Logger

	mu      sync.Mutex             // guards the fields below
	nodes   localnode.Nodes        // those whose names count
	wallets map[string]os.FileInfo // the name's wallet files at the last lookup, by path; nil for a missing one
	address chain.Address          // result of the last lookup
	err     error                  // why that lookup has found no address
}

var errPayeeDeleted = errors.New("that node was deleted, and this one has no wallet: run `cairn wallet create`")

func newNamedPayee(s Setup, own func() (daemon.Payee, error), log *slog.Logger) *namedPayee {
	n := &namedPayee{setup: s, own: own, log: log, address: *s.Mining.To}
	n.refresh(s.otherNodes(), false)
	return n
}

// current implements daemon.Config.Payee.
func (n *namedPayee) current() (daemon.Payee, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.hasChangedWallet() {
		n.lookUp()
	}
	if errors.Is(n.err, errPayeeDeleted) {
		if own, err := n.own(); err == nil {
			return own, nil
		}
	}
	return daemon.Payee{Address: n.address}, n.err
}

// hasChangedWallet reports whether the last lookup is out of date. The caller must hold mu.
func (n *namedPayee) hasChangedWallet() bool {
	for path, before := range n.wallets {
		if now, _ := os.Stat(path); !isSameVersion(now, before) {
			return true
		}
	}
	return false
}

// lookUp resolves the name. The caller must hold mu.
func (n *namedPayee) lookUp() {
	p, name := n.setup.Params, n.setup.Mining.ToName
	n.wallets = map[string]os.FileInfo{}
	for _, path := range n.nodes.WalletsOf(p, name) { // before reading them, so that a change in between is noticed
		n.wallets[path], _ = os.Stat(path) // Address reports the error
	}
	if !n.nodes.On(p).HasPayee(name) {
		n.setResult(chain.Address{}, fmt.Errorf("no node or label is called %s any more: restart the node with another --mine-to", name))
		return
	}
	n.setResult(n.nodes.Address(p, name))
}

// setResult stores the result of a lookup, and logs a change. The caller must hold mu.
func (n *namedPayee) setResult(address chain.Address, err error) {
	switch name := n.setup.Mining.ToName; {
	case errors.Is(err, errPayeeDeleted) && !errors.Is(n.err, errPayeeDeleted):
		n.log.Warn(name + " was deleted, so the rewards go to the node's own wallet, if it has one")
	case err != nil && n.err == nil:
		n.log.Warn("the node mines no rewards until "+name+" has a wallet", "err", err)
	case err == nil && (n.err != nil || address != n.address):
		n.log.Info("the rewards go to "+name, "address", n.setup.Params.FormatAddress(address))
	}
	n.address, n.err = address, err
}

// refresh looks up the name among this node and the given ones. wasRemembered says whether this node's record had the
// name at the start: deleting a node removes it there, and a later node with that name must then not get the rewards.
func (n *namedPayee) refresh(others localnode.Nodes, wasRemembered bool) {
	isDeleted := wasRemembered && !localnode.RemembersPayee(n.setup.Dir)
	n.mu.Lock()
	defer n.mu.Unlock()
	if isDeleted {
		n.wallets = nil
		n.setResult(chain.Address{}, errPayeeDeleted)
		return
	}
	n.nodes = append(localnode.Nodes{n.setup.Node()}, others...)
	n.lookUp()
}
