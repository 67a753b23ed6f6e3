package noderun

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/daemon"
)

// relistInterval is the time after which a namedPayee lists the nodes although no change was announced.
const relistInterval = time.Minute

// namedPayee pays the block rewards to the address that a name means now, as a payment by name would. While the name
// cannot be paid, the node's own wallet receives them. It is safe for concurrent use.
//
// A template only checks whether the name's wallet files have changed. The nodes are listed in the background, because
// that reads files of each of them.
type namedPayee struct {
	setup Setup
	own   func() (daemon.Payee, bool)
	log   *slog.Logger

	mu      sync.Mutex             // guards the fields below
	nodes   localnode.Nodes        // those whose names count
	wallets map[string]os.FileInfo // the name's wallet files at the last lookup, by path; nil for a missing one
	address chain.Address          // result of the last lookup
	err     error                  // why that lookup has found no address
}

func newNamedPayee(s Setup, own func() (daemon.Payee, bool), log *slog.Logger) *namedPayee {
	n := &namedPayee{setup: s, own: own, log: log, address: *s.Mining.To}
	n.listNodes()
	return n
}

// current implements daemon.Config.Payee.
func (n *namedPayee) current() (daemon.Payee, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.hasChangedWallet() {
		n.lookUp()
	}
	if n.err != nil {
		return n.own()
	}
	return daemon.Payee{Address: n.address}, true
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
	n.setResult(n.nodes.Address(p, name))
}

// setResult stores the result of a lookup, and logs a change. The caller must hold mu.
func (n *namedPayee) setResult(address chain.Address, err error) {
	switch name := n.setup.Mining.ToName; {
	case err != nil && n.err == nil:
		n.log.Warn("the rewards go to the node's own wallet instead of "+name, "err", err)
	case err == nil && (n.err != nil || address != n.address):
		n.log.Info("the rewards go to "+name, "address", n.setup.Params.FormatAddress(address))
	}
	n.address, n.err = address, err
}

// listNodes reads the records of the user's nodes, and looks up the name among them.
func (n *namedPayee) listNodes() {
	nodes := localnode.Nodes{n.setup.Node()}
	if !n.setup.InLab {
		nodes = append(nodes, localnode.List().On(n.setup.Params).Except(n.setup.Dir)...)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.nodes = nodes
	n.lookUp()
}

// follow keeps the name up to date until the returned function is called. The node must have recorded its start.
func (n *namedPayee) follow(ctx context.Context, d *daemon.Daemon) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var following sync.WaitGroup
	wasRemembered := localnode.RemembersPayee(n.setup.Dir)
	following.Go(func() {
		var revision string
		var listed time.Time
		ticks := time.Tick(listInterval)
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticks:
			}
			if now := localnode.Revision(); now != revision || time.Since(listed) >= relistInterval {
				revision, listed = now, time.Now()
				n.refresh(wasRemembered)
			}
			d.PayoutAddress() // makes the miner drop a template for an earlier address
		}
	})
	return func() {
		cancel()
		following.Wait()
	}
}

// refresh lists the nodes again. Deleting a node removes its name from this node's record, and a later node with that
// name must then not get the rewards.
func (n *namedPayee) refresh(wasRemembered bool) {
	if !wasRemembered || localnode.RemembersPayee(n.setup.Dir) {
		n.listNodes()
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.wallets = nil
	n.setResult(chain.Address{}, errors.New("that node was deleted"))
}
