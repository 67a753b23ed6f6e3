package noderun

import (
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"

	"cairn/chain"
	"cairn/daemon"
	"cairn/wallet"
)

// userWallet follows one of the user's wallet files, which may be created, changed or replaced while the node runs. The
// node reads only the wallet's public keys. Its methods are safe for concurrent use.
type userWallet struct {
	path, network string

	mu     sync.Mutex
	file   os.FileInfo    // state of the file when it was last read; guarded by mu
	wallet *wallet.Wallet // last usable contents of the file; guarded by mu
	first  *chain.Address // first address of that wallet; nil until it is needed; guarded by mu
}

// open returns the wallet, and reads its file again if that has changed. If the file has become unusable, open returns
// the earlier wallet with the error. The result is shared: do not modify it once the node runs.
func (u *userWallet) open() (*wallet.Wallet, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	now, err := os.Stat(u.path)
	if err == nil && isSameVersion(now, u.file) {
		return u.wallet, nil
	}
	w, err := wallet.Open(u.path)
	if err == nil {
		err = w.For(u.network)
	}
	if err == nil {
		u.file, u.wallet, u.first = now, w, nil
	}
	return u.wallet, err
}

// isSameVersion reports whether a file was neither replaced nor changed between two calls of os.Stat. A missing file is
// nil.
func isSameVersion(a, b os.FileInfo) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return os.SameFile(a, b) && a.ModTime().Equal(b.ModTime())
}

// current returns the user's wallet, or nil if there is none yet.
func (u *userWallet) current() *wallet.Wallet {
	w, _ := u.open() // payee reports an unusable file
	return w
}

// firstAddress returns the address that payments by name go to. It returns false unless the wallet's file is usable
// now, because the keys of a deleted wallet may be lost.
func (u *userWallet) firstAddress() (chain.Address, bool) {
	if _, err := u.open(); err != nil {
		return chain.Address{}, false
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.first == nil {
		a, err := u.wallet.Address(wallet.Receive, 0)
		if err != nil {
			return chain.Address{}, false
		}
		u.first = &a
	}
	return *u.first, true
}

// CreateWallet creates a wallet without a passphrase, unless its file exists.
func CreateWallet(path, network string) error {
	if _, err := wallet.Open(path); !errors.Is(err, wallet.ErrMissing) {
		return nil
	}
	words, err := wallet.NewMnemonic(rand.Reader)
	if err != nil {
		return err
	}
	w, err := wallet.Create(path, network, words, "", wallet.Options{NoPassphrase: true})
	if err == nil {
		_, err = w.NextAddress(wallet.Receive) // as `cairn wallet create` does
	}
	return err
}

// reserveAddress hands out a new address for rewards, which changes the wallet's files. It returns this address, and
// the wallet's first one. Both are zero if there is no wallet, or if it cannot be changed.
func (u *userWallet) reserveAddress(log *slog.Logger) (first, fresh chain.Address) {
	w := u.current()
	if w == nil {
		return first, fresh
	}
	first, err := w.Address(wallet.Receive, 0)
	if err == nil {
		fresh, err = miningAddress(w)
	}
	if err != nil {
		log.Warn("the wallet cannot hand out a new address, so its first one receives the rewards", "err", err)
		return chain.Address{}, chain.Address{}
	}
	return first, fresh
}

// miningAddress returns a new address for the rewards of a node's miner. Each start that mines no block leaves its
// address unused, so once the wallet is low on addresses, miningAddress returns the wallet's first address instead. No
// payment request contains that address.
func miningAddress(w *wallet.Wallet) (chain.Address, error) {
	if w.LowOnAddresses() {
		return w.Address(wallet.Receive, 0)
	}
	return w.NextRewardAddress()
}

// payee returns a function for daemon.Config.Payee. If reserve is set, a wallet that exists now receives the rewards at
// a new address. Otherwise, and in a later wallet, the first address does, because handing out a new one would wait for
// the wallet's lock.
func (u *userWallet) payee(reserve bool, log *slog.Logger) func() (daemon.Payee, error) {
	var first, fresh chain.Address
	if reserve {
		first, fresh = u.reserveAddress(log)
	}
	var warned atomic.Value // text of the last error that was logged
	return func() (daemon.Payee, error) {
		w, err := u.open()
		if err != nil && !errors.Is(err, wallet.ErrMissing) && warned.Swap(err.Error()) != err.Error() {
			log.Warn("the wallet cannot receive rewards", "err", err)
		}
		if w == nil {
			return daemon.Payee{}, daemon.ErrNoPayee
		}
		a, err := w.Address(wallet.Receive, 0)
		if a == first {
			a = fresh
		}
		return daemon.Payee{Address: a, IsOwn: true}, err
	}
}
