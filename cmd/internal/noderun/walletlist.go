package noderun

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/neighbourhood"
	"cairn/rpc"
	"cairn/wallet"
)

// maxWallets limits the wallets whose balances a node reports. It equals the number of nodes in the largest lab.
const maxWallets = 64

// NodeWallet is the wallet of one of the user's nodes.
type NodeWallet struct {
	Owner  string
	Wallet *wallet.Wallet // it must not be modified
	Err    error          // why the wallet cannot be used
	Purse  *chain.Address // from which a lab pays for the node; nil outside a lab
}

// balanceReader returns the function that answers getwalletbalances, or nil if the host reads no balances.
func (p *process) balanceReader() rpc.BalanceReader {
	if p.ReadBalances == nil {
		return nil
	}
	files := &walletFiles{network: p.Params.Name}
	return func(ctx context.Context, since *uint64) (*rpc.WalletBalances, error) {
		return p.ReadBalances(ctx, files.open(p.walletPaths()), since)
	}
}

// walletFiles opens wallets, and reads only the files that have changed since the last call. It is safe for concurrent
// use.
type walletFiles struct {
	network string

	mu     sync.Mutex
	byPath map[string]*userWallet // guarded by mu
}

func (f *walletFiles) open(paths []walletPath) (wallets []NodeWallet) {
	f.mu.Lock()
	defer f.mu.Unlock()
	kept := map[string]*userWallet{}
	for _, p := range paths {
		kept[p.path] = cmp.Or(f.byPath[p.path], &userWallet{path: p.path, network: f.network})
		w, err := kept[p.path].open()
		wallets = append(wallets, NodeWallet{p.owner, w, err, p.purse})
	}
	f.byPath = kept
	return wallets
}

type walletPath struct {
	owner string
	path  string // "" if a lab has found no wallet
	purse *chain.Address
}

// walletPaths returns the wallets whose balances the node reports: those of its lab, or else those of the user's nodes
// on its chain.
func (p *process) walletPaths() (list []walletPath) {
	if p.InLab {
		return labWallets(p.Labels)
	}
	nodes := localnode.Nodes{p.Node()}
	others := neighbourhood.OnSameChain(nodes[0], p.neighbours.List())
	for _, f := range others[:min(len(others), maxWallets-1)] {
		nodes = append(nodes, localnode.At(f.Dir))
	}
	slices.SortFunc(nodes, func(a, b localnode.Node) int { return cmp.Or(placeInList(a)-placeInList(b), cmp.Compare(a.Dir, b.Dir)) })
	for _, n := range nodes {
		namesakes := nodes.Where(func(o localnode.Node) bool { return o.Name == n.Name })
		if n.Name == "" || len(namesakes) > 1 {
			n.Name = n.Dir
		}
		list = append(list, walletPath{owner: n.Name, path: n.Wallet})
	}
	return list
}

// placeInList orders the kinds of nodes as `cairn node list` does.
func placeInList(n localnode.Node) int {
	return slices.Index([]localnode.Kind{localnode.Usual, localnode.Named, localnode.Elsewhere}, n.Kind)
}

// labWallets returns a wallet for each name among the labels. A lab gives each node's name to the wallet's first
// address, then to its purse, and then to the wallet's file.
func labWallets(labels []Label) (list []walletPath) {
	for _, l := range labels {
		i := slices.IndexFunc(list, func(w walletPath) bool { return w.owner == l.Name })
		if i < 0 {
			i, list = len(list), append(list, walletPath{owner: l.Name})
		}
		list[i].path = cmp.Or(list[i].path, l.Wallet)
		if l.Wallet == "" {
			list[i].purse = &l.Address
		}
	}
	return list
}
