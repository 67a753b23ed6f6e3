package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/walletview"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/store"
	"cairn/wallet"
)

// announceRemoval decides whether a node's wallet is deleted with it, and tells the user what would be lost.
// others are the user's other nodes, and remaining those of them that the command does not delete.
func announceRemoval(env *cmdutil.Env, n localnode.Node, others, remaining localnode.Nodes) removedNode {
	r := removedNode{Name: n.Name, Dir: n.Dir, Wallet: n.Wallet, node: n}
	say := func(format string, args ...any) {
		fmt.Fprintln(env.Err, terminal.Printable(fmt.Sprintf(format, args...)))
	}
	say("%v is in %s", n, belowHome(n.Dir))
	if target.Exists(filepath.Join(n.Dir, datadir.ValidatorKey)) {
		say("  its validator's key will be deleted, and cannot be restored")
	}
	w, err := wallet.Open(n.Wallet)
	switch {
	case errors.Is(err, wallet.ErrMissing):
		say("  it has no wallet")
		return r
	case err != nil:
		say("  its wallet is kept, because it cannot be read: %v", err)
		return r
	}
	if held, err := largestHolding(env, n, w, others); err == nil {
		r.Balance = &held.total
		say("  its wallet holds %v CRN at block %d of %v", held.total.Text(), held.height, held.on)
		if len(held.unread) > 0 {
			warning := fmt.Sprintf("it may hold more: the chain of %v could not be read, and may be longer", held.unread)
			r.Warnings = append(r.Warnings, warning)
			say("  warning: %s", warning)
		}
	} else {
		say("  the balance of its wallet is unknown: %v", err)
	}
	if reason := reasonToKeep(n, w, remaining); reason != "" {
		say("  the wallet is kept, because %s", reason)
		return r
	}
	r.deletesWallet = true
	say("  the wallet will be deleted, with its keys")
	return r
}

// reasonToKeep returns why a node's wallet must outlast it, or "".
func reasonToKeep(n localnode.Node, w *wallet.Wallet, others localnode.Nodes) string {
	sharing := slices.IndexFunc(others, func(other localnode.Node) bool { return localnode.SameFile(other.Wallet, n.Wallet) })
	linked, notLink := os.Readlink(n.Wallet)
	switch {
	case public(&chain.Params{Name: w.Network()}), n.Params != nil && w.Network() != n.Params.Name:
		return "it belongs to network " + w.Network()
	case notLink == nil:
		return "it is a link to " + belowHome(linked)
	case !n.Is(filepath.Dir(n.Wallet)):
		return "it is outside the node's folder: " + belowHome(n.Wallet)
	case sharing >= 0:
		return fmt.Sprintf("%v uses it too", others[sharing])
	}
	return ""
}

// holding is the value of a wallet's confirmed coins on the chain of one node.
type holding struct {
	total  rpc.Amount
	height uint64
	on     localnode.Node
	unread localnode.Nodes // other nodes, on whose chains the wallet may hold more
}

// largestHolding reads the chain of a stopped node, and those of the others, because the wallet may have been paid
// since its node stopped.
func largestHolding(env *cmdutil.Env, n localnode.Node, w *wallet.Wallet, others localnode.Nodes) (holding, error) {
	if n.Params == nil {
		return holding{}, errors.New("the node's network is not recorded")
	}
	if w.Network() != n.Params.Name {
		return holding{}, errors.New("the node is on another network")
	}
	addresses, err := w.Addresses(int(w.Gap()))
	if err != nil {
		return holding{}, err
	}
	largest, err := holdingOnDisk(env, n, addresses)
	readable, unread := chainsToCompare(n, others.On(n.Params))
	for _, other := range readable {
		switch held, failed := readHolding(env, other, w, addresses); {
		case failed != nil:
			unread = append(unread, other)
		case err != nil, held.total > largest.total:
			largest, err = held, nil
		}
	}
	largest.unread = unread
	return largest, err
}

// chainsToCompare returns the nodes that may know of more payments than n. A killed node's folder is never opened,
// because the node may run on another computer.
func chainsToCompare(n localnode.Node, others localnode.Nodes) (readable, unread localnode.Nodes) {
	own, _ := n.ReadChain()
	tips := map[chain.Hash]bool{}
	for _, other := range others.Where(hasChain) {
		note, isKnown := other.ReadChain()
		isExact := isKnown && note.Stopped
		switch {
		case other.IsRunning():
			readable = append(readable, other)
		case isExact && note.Work.Cmp(own.Work) <= 0: // its chain cannot replace that of n
		case isExact && tips[note.Tip]: // another node has the same chain
		case other.WasKilled():
			unread = append(unread, other)
		default:
			readable, tips[note.Tip] = append(readable, other), true
		}
	}
	return readable, unread
}

func readHolding(env *cmdutil.Env, n localnode.Node, w *wallet.Wallet, addresses []chain.Address) (holding, error) {
	if n.IsRunning() {
		return askHolding(env, n, w, addresses)
	}
	return holdingOnDisk(env, n, addresses)
}

func holdingOnDisk(env *cmdutil.Env, n localnode.Node, addresses []chain.Address) (holding, error) {
	held := holding{on: n}
	if !hasChain(n) {
		return held, errors.New("the node has no chain")
	}
	err := withStore(storeConfig(env, n.Params, n.Dir), func(s *store.Badger) error {
		tip, err := s.Tip()
		held.height = tip.State.Height
		for _, a := range addresses {
			if err != nil {
				break
			}
			err = s.EachOwned(a, func(c chain.Coin) bool {
				held.total += rpc.Amount(c.Value)
				return true
			})
		}
		return err
	})
	return held, err
}

// holdingTimeout limits the reading of a wallet from a node that has answered. Millions of rewards take seconds.
const holdingTimeout = time.Minute

func askHolding(env *cmdutil.Env, n localnode.Node, w *wallet.Wallet, addresses []chain.Address) (holding, error) {
	client, _, err := target.DialNode(n)
	if err != nil {
		return holding{}, err
	}
	probe, cancelProbe := context.WithTimeout(env.Context(), nodeclient.NodeTimeout)
	defer cancelProbe()
	if _, err := nodeclient.Call[rpc.Status](probe, client, "getstatus"); err != nil {
		return holding{}, err
	}
	ctx, cancel := context.WithTimeout(env.Context(), holdingTimeout)
	defer cancel()
	total, height, err := walletview.ChainValue(ctx, client, w, addresses)
	return holding{total: total, height: height, on: n}, err
}
