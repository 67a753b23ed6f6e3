package noderun

import (
	"slices"
	"sync"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/rpc"
	"cairn/wallet"
)

// setLabels configures the names of addresses: the user's labels, rpc.OwnLabel for the wallet at the path own, which
// need not exist yet, and the names of the user's other nodes for their wallets.
func setLabels(cfg *daemon.Config, labels []Label, own string) {
	cfg.Labels = map[string]string{}
	book := &addressBook{params: cfg.Params, dir: cfg.DataDir, labels: map[string]rpc.Label{}}
	for _, l := range labels {
		if l.Wallet != "" {
			book.wallets = append(book.wallets, &labelledWallet{name: l.Name, file: &userWallet{path: l.Wallet, network: cfg.Params.Name}})
			continue
		}
		address := cfg.Params.FormatAddress(l.Address)
		cfg.Labels[address], book.labels[address] = l.Name, rpc.Label{Name: l.Name}
	}
	book.addWallet(rpc.OwnLabel, own)
	cfg.AllLabels = book.currentLabels
}

// addressBook names addresses, including those of wallets. It derives them from the public part of each wallet file,
// so it needs no passphrase. An address keeps the first name that it gets, unless that is a node's.
type addressBook struct {
	params *chain.Params
	dir    string // data directory of this node

	mu      sync.Mutex // guards the fields below
	listed  time.Time  // when addOtherNodes has last listed the nodes
	wallets []*labelledWallet
	labels  map[string]rpc.Label // by address; replaced instead of changed, because callers still read it
}

// addWallet names one of the user's wallets. An account that has a name already keeps it: with two names, its change
// would look like a payment.
func (b *addressBook) addWallet(name, path string) *labelledWallet {
	file := &userWallet{path: path, network: b.params.Name}
	for _, l := range slices.Backward(b.wallets) {
		named, w := l.file.current(), file.current()
		if named != nil && w != nil && named.Account().String() == w.Account().String() {
			name = l.name
		}
	}
	added := &labelledWallet{name: name, file: file, lookAhead: true}
	b.wallets = append(b.wallets, added)
	return added
}

// listInterval is the minimum time between two searches for new nodes. Starting a node and paying it takes longer.
const listInterval = 200 * time.Millisecond

// addOtherNodes names the wallets of the user's other nodes on this network, unless two of them share the name.
func (b *addressBook) addOtherNodes() {
	if time.Since(b.listed) < listInterval {
		return
	}
	others := localnode.List().On(b.params).Except(b.dir)
	for _, name := range others.Names() {
		n, err := others.Find(name)
		if err == nil && !slices.ContainsFunc(b.wallets, func(l *labelledWallet) bool { return l.file.path == n.Wallet }) {
			b.addWallet(name, n.Wallet).ofNode = true
		}
	}
	b.listed = time.Now()
}

// currentLabels returns the labels by address, after reading the wallet files that have appeared or changed.
func (b *addressBook) currentLabels() map[string]rpc.Label {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.addOtherNodes()
	added := map[string]rpc.Label{}
	for _, w := range slices.Backward(b.wallets) {
		w.addNewLabels(added, b.params)
	}
	if len(added) > 0 {
		for address, old := range b.labels {
			if old.Name != "" || added[address].Name == "" {
				added[address] = old
			}
		}
		b.labels = added
	}
	return b.labels
}

// maxNewAddresses limits the addresses that are derived at once for each branch of a wallet, to the newest ones.
const maxNewAddresses = 5000

// labelledWallet is a wallet file whose addresses have a name.
type labelledWallet struct {
	name      string
	ofNode    bool // whether it is the wallet of another node, which gives it its name
	file      *userWallet
	lookAhead bool           // whether to include the gap of unused addresses, which a restored wallet may have handed out
	read      *wallet.Wallet // the file's contents at the last call
	account   string
	derived   [2]uint32 // number of addresses of the account that have labels, by branch
}

// addNewLabels labels the wallet's addresses that no earlier call has labelled. A file that cannot be read has none:
// names are a convenience, and the wallet's commands report the problem.
func (l *labelledWallet) addNewLabels(labels map[string]rpc.Label, p *chain.Params) {
	w := l.file.current()
	if w == nil || w == l.read {
		return
	}
	l.read = w
	if account := w.Account().String(); account != l.account {
		l.account, l.derived = account, [2]uint32{}
	}
	for _, branch := range []wallet.Branch{wallet.Receive, wallet.Change} {
		end := w.Next(branch) + 1
		if l.lookAhead {
			end += w.Gap()
		}
		for i := max(l.derived[branch], end-min(end, maxNewAddresses)); i < end; i++ {
			if a, err := w.Address(branch, i); err == nil {
				labels[p.FormatAddress(a)] = l.label(branch)
			}
		}
		l.derived[branch] = end
	}
}

func (l *labelledWallet) label(branch wallet.Branch) rpc.Label {
	if l.ofNode {
		return rpc.Label{Node: l.name, Change: branch == wallet.Change}
	}
	return rpc.Label{Name: l.name, Change: branch == wallet.Change}
}
