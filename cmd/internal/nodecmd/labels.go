package nodecmd

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/daemon"
	"cairn/rpc"
	"cairn/wallet"
)

// setLabels configures the names of addresses: those from the values of --label, and rpc.OwnLabel for the wallet at
// the path own, which need not exist yet.
func setLabels(cfg *daemon.Config, flags []string, own string) error {
	cfg.Labels = map[string]string{}
	book := &addressBook{params: cfg.Params, labels: map[string]rpc.Label{}}
	for _, flag := range flags {
		name, text, _ := strings.Cut(flag, "=")
		address, err := cfg.Params.ParseAddress(cmdutil.Sanitize(text))
		if err == nil {
			text = cfg.Params.FormatAddress(address)
			cfg.Labels[text], book.labels[text] = name, rpc.Label{Name: name}
		} else if _, missing := os.Stat(text); missing == nil {
			file := &userWallet{path: text, network: cfg.Params.Name}
			_, err = file.open()
			book.wallets = append(book.wallets, &labelledWallet{name: name, file: file})
		}
		if err == nil && name == "" {
			err = errors.New("the name is missing")
		}
		if err != nil {
			return fmt.Errorf("--label %q is not NAME=ADDRESS or NAME=WALLETFILE: %w", flag, err)
		}
	}
	file := &userWallet{path: own, network: cfg.Params.Name}
	book.wallets = append(book.wallets, &labelledWallet{name: book.nameOf(file), file: file, lookAhead: true})
	cfg.AllLabels = book.currentLabels
	return nil
}

// addressBook names addresses, including those of wallets. It derives them from the public part of each wallet file,
// so it needs no passphrase. An address keeps the first name that it gets.
type addressBook struct {
	params  *chain.Params
	mu      sync.Mutex
	wallets []*labelledWallet
	labels  map[string]rpc.Label // by address; replaced instead of changed, because callers still read it
}

// nameOf returns the label of the user's wallet: rpc.OwnLabel, unless --label has named the same account. With two
// names, its change would look like a payment.
func (b *addressBook) nameOf(own *userWallet) string {
	for _, l := range b.wallets {
		named, w := l.file.current(), own.current()
		if named != nil && w != nil && named.Account().String() == w.Account().String() {
			return l.name
		}
	}
	return rpc.OwnLabel
}

// currentLabels returns the labels by address, after reading the wallet files that have appeared or changed.
func (b *addressBook) currentLabels() map[string]rpc.Label {
	b.mu.Lock()
	defer b.mu.Unlock()
	added := map[string]rpc.Label{}
	for _, w := range slices.Backward(b.wallets) {
		w.addNewLabels(added, b.params)
	}
	if len(added) > 0 {
		maps.Copy(added, b.labels)
		b.labels = added
	}
	return b.labels
}

// maxNewAddresses limits the addresses that are derived at once for each branch of a wallet, to the newest ones.
const maxNewAddresses = 5000

// labelledWallet is a wallet file whose addresses have a name.
type labelledWallet struct {
	name      string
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
				labels[p.FormatAddress(a)] = rpc.Label{Name: l.name, Change: branch == wallet.Change}
			}
		}
		l.derived[branch] = end
	}
}
