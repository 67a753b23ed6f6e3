package wallet

import (
	"errors"
	"fmt"
	"path/filepath"

	"cairn/chain"
)

// Gap is the number of consecutive unused addresses after which the search for used addresses stops (BIP44, "Address
// gap limit").
const Gap = 20

// RestoreGap is the number of consecutive unused addresses that a restored wallet searches. It is larger than Gap,
// because receiving addresses are handed out before anyone pays to them.
const RestoreGap = 1000

// Options contains options for creating a wallet. The zero value is suitable for normal use.
type Options struct {
	NoPassphrase bool   // allow an empty passphrase, so that the mnemonic is stored unencrypted
	WorkFactor   int    // binary logarithm of the scrypt cost, 1 to 22; 0 means age's default, which takes about a second
	Gap          uint32 // result of Wallet.Gap, which is limited to the range from Gap to RestoreGap
}

// maxWorkFactor is the maximum work factor that age accepts for decryption.
const maxWorkFactor = 22

// Wallet is an open wallet file. It is not safe for concurrent use, but several programs can use the same file.
type Wallet struct {
	path    string
	file    file
	account *Account
	locked  bool // whether this Wallet holds the lock
}

// Create creates a wallet file for a mnemonic on a network and opens it. It returns an error if the file already
// exists (ErrExists), if the mnemonic is invalid (ErrMnemonic), or if the passphrase is empty and the options do not
// allow this.
func Create(path, network, mnemonic, passphrase string, o Options) (*Wallet, error) {
	if network == "" {
		return nil, errors.New("create wallet: no network given")
	}
	if o.WorkFactor < 0 || o.WorkFactor > maxWorkFactor {
		return nil, fmt.Errorf("create wallet: work factor %d, allowed 0 to %d", o.WorkFactor, maxWorkFactor)
	}
	keys, err := Derive(mnemonic, network)
	if err != nil {
		return nil, err
	}
	f := file{Format: format, Version: version, Network: network, Account: keys.Account().String(), Gap: min(o.Gap, RestoreGap)}
	if err := f.setMnemonic(mnemonic, passphrase, o); err != nil {
		return nil, err
	}
	if err := f.create(path); err != nil {
		return nil, err
	}
	return Open(path)
}

// setMnemonic stores the mnemonic in f, encrypted with the passphrase, or unencrypted if there is none.
func (f *file) setMnemonic(mnemonic, passphrase string, o Options) error {
	mnemonic = normalize(mnemonic)
	if passphrase == "" && !o.NoPassphrase {
		return errors.New("create wallet: the passphrase is empty; choose one, or allow the words to be stored in clear")
	}
	if passphrase == "" {
		f.Sealed, f.Mnemonic = sealedNot, mnemonic
		return nil
	}
	sealed, err := seal(mnemonic, passphrase, o.WorkFactor)
	if err != nil {
		return fmt.Errorf("create wallet: encrypt the words: %w", err)
	}
	f.Sealed, f.Mnemonic = sealedByAge, sealed
	return nil
}

// Open opens a wallet file, which does not require its passphrase. If the file cannot be used, the error wraps
// ErrMissing, ErrForeign, ErrDamaged or ErrNewer.
func Open(path string) (*Wallet, error) {
	// Resolve symbolic links: saving renames a new file to path, which would replace the link and not its target.
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	f, err := readFile(path)
	if err != nil {
		return nil, err
	}
	account, err := ParseAccount(f.Account, f.Network)
	if err != nil {
		return nil, damagedError(path, err)
	}
	return &Wallet{path: path, file: f, account: account}, nil
}

// Path returns the path of the wallet file, with symbolic links resolved.
func (w *Wallet) Path() string { return w.path }

// Files returns the paths of all files that may belong to the wallet file with the given path, including that path.
func Files(path string) []string {
	return []string{path, path + journalTail, path + lockTail, path + cacheTail}
}

const cacheTail = ".cache"

// CachePath returns the path of the file in which the cairn program caches the wallet's addresses and coins.
func (w *Wallet) CachePath() string { return w.path + cacheTail }

// JournalPath returns the path of the wallet's journal.
func (w *Wallet) JournalPath() string { return w.path + journalTail }

// Gap returns the number of addresses after the last known one at which the wallet expects payments. It is large for
// a restored wallet, which does not know how many addresses were handed out.
func (w *Wallet) Gap() uint32 { return min(max(w.file.Gap, Gap), RestoreGap) }

// Network returns the name of the wallet's network.
func (w *Wallet) Network() string { return w.file.Network }

// Account returns the public key of the wallet's account.
func (w *Wallet) Account() *Account { return w.account }

// Sealed reports whether the mnemonic is encrypted, so that Unlock needs a passphrase.
func (w *Wallet) Sealed() bool { return w.file.Sealed != sealedNot }

// For returns an error that wraps ErrNetwork if the wallet belongs to another network than the given one.
func (w *Wallet) For(network string) error {
	if w.file.Network != network {
		return fmt.Errorf("%w: %s is for %q, this is %q; name a wallet of this network, or make one with `cairn wallet create --wallet FILE`",
			ErrNetwork, w.path, w.file.Network, network)
	}
	return nil
}

// Mnemonic decrypts and returns the words of the wallet. Its errors wrap ErrPassphrase or ErrDamaged.
func (w *Wallet) Mnemonic(passphrase string) (string, error) {
	if !w.Sealed() {
		return w.file.Mnemonic, nil
	}
	words, err := unseal(w.file.Mnemonic, passphrase)
	if err != nil {
		return "", fmt.Errorf("open %s: %w", w.path, err)
	}
	return words, nil
}

// Unlock decrypts the wallet and returns its private keys. Its errors wrap ErrPassphrase or ErrDamaged. If the
// mnemonic is stored unencrypted, Unlock ignores the passphrase.
func (w *Wallet) Unlock(passphrase string) (*Keys, error) {
	words, err := w.Mnemonic(passphrase)
	if err != nil {
		return nil, err
	}
	keys, err := Derive(words, w.file.Network)
	if err != nil {
		return nil, damagedError(w.path, err)
	}
	if keys.Account().String() != w.account.String() {
		return nil, damagedError(w.path, errors.New("its account key does not match its words"))
	}
	keys.signLimit = max(w.file.Next.Receive, w.file.Next.Change) + signMargin
	return keys, nil
}

// Next returns the index of the next unused address on a branch.
func (w *Wallet) Next(b Branch) uint32 { return *w.file.Next.forBranch(b) }

func (c *counters) forBranch(b Branch) *uint32 {
	if b == Change {
		return &c.Change
	}
	return &c.Receive
}

// Address derives the address with the given index on a branch. It does not mark the address as used.
func (w *Wallet) Address(b Branch, index uint32) (chain.Address, error) {
	return w.account.Address(b, index)
}

// NextAddress returns the next unused address on a branch and marks it as used. The mark is on disk when NextAddress
// returns, so no address is returned twice. A restored wallet may not find the address if too many of the earlier ones
// stay unused; see ReceiveLimit.
func (w *Wallet) NextAddress(b Branch) (a chain.Address, err error) {
	err = w.withLock(func() error {
		a, err = w.takeAddress(b)
		return err
	})
	return a, err
}

// NextRewardAddress is like NextAddress for a receiving address that no customer gets. It becomes the RewardAddress.
func (w *Wallet) NextRewardAddress() (a chain.Address, err error) {
	err = w.withLock(func() error {
		a, err = w.takeRewardAddress()
		return err
	})
	return a, err
}

// RewardAddress returns the wallet's own address, which no customer gets: the last result of NextRewardAddress, or else
// the first receiving address. Rewards and other payments at a customer's address would look like that customer's.
func (w *Wallet) RewardAddress() (chain.Address, error) {
	return w.account.Address(Receive, w.file.Rewards)
}

// LimitError is returned by NextCustomerAddress if a restored wallet might not find a further address.
type LimitError struct {
	// Own is an address of no customer, whose payment raises ReceiveLimit once it is buried. It is nil if there is none.
	Own *chain.Address
}

func (*LimitError) Error() string {
	return fmt.Sprintf("none of the last %d addresses is paid for good, so the words might not restore coins at a newer one", RestoreGap)
}

// NextCustomerAddress is like NextAddress for a receiving address that tells its payer from all others. It never
// returns the first address, which gets the payments by name.
//
// The last address within ReceiveLimit becomes the RewardAddress instead, so that the owner can raise the limit without
// paying a customer's address. The error is then a *LimitError.
func (w *Wallet) NextCustomerAddress() (a chain.Address, err error) {
	err = w.withLock(func() error {
		w.file.raiseAddressCounters(Usage{Receive: 1})
		if w.Next(Receive)+1 >= w.ReceiveLimit() {
			return w.refuseAtLimit()
		}
		a, err = w.takeAddress(Receive)
		return err
	})
	return a, err
}

// refuseAtLimit returns a *LimitError, unless it fails. The caller must hold the lock.
func (w *Wallet) refuseAtLimit() error {
	if w.Next(Receive) < w.ReceiveLimit() {
		if _, err := w.takeRewardAddress(); err != nil {
			return err
		}
	}
	if paymentHelps := w.Next(Receive) < w.file.Rewards+RestoreGap; !paymentHelps {
		return &LimitError{}
	}
	own, err := w.RewardAddress()
	if err != nil {
		return err
	}
	return &LimitError{Own: &own}
}

// takeRewardAddress implements NextRewardAddress. The caller must hold the lock.
func (w *Wallet) takeRewardAddress() (chain.Address, error) {
	w.file.Rewards = w.Next(Receive)
	return w.takeAddress(Receive)
}

// takeAddress implements NextAddress. The caller must hold the lock.
func (w *Wallet) takeAddress(b Branch) (chain.Address, error) {
	next := w.file.Next.forBranch(b)
	a, err := w.account.Address(b, *next)
	if err != nil {
		return a, err
	}
	*next++
	return a, w.file.overwrite(w.path)
}

// ReceiveLimit returns the index of the first receiving address that a restored wallet is not certain to find.
func (w *Wallet) ReceiveLimit() uint32 { return w.file.Buried + RestoreGap }

// LowOnAddresses reports whether the wallet has handed out half of the receiving addresses that it may hand out
// without another payment.
func (w *Wallet) LowOnAddresses() bool { return w.Next(Receive)+RestoreGap/2 >= w.ReceiveLimit() }

// Usage contains what a search has found out about a wallet's addresses. Each field is the index after that of the
// last address of its kind.
type Usage struct {
	Receive, Change uint32 // addresses that have been paid
	Buried          uint32 // receiving addresses that a restored wallet finds, and that were paid too long ago for a reorg
}

// Advance raises the wallet's counters to the given values. It never lowers them.
func (w *Wallet) Advance(u Usage) error {
	f := &w.file
	if u.Receive <= f.Next.Receive && u.Change <= f.Next.Change && u.Buried <= f.Buried {
		return nil
	}
	return w.withLock(func() error {
		f.raiseAddressCounters(u)
		return f.overwrite(w.path)
	})
}

func (f *file) raiseAddressCounters(u Usage) {
	f.Next = counters{max(f.Next.Receive, u.Receive), max(f.Next.Change, u.Change)}
	f.Buried = max(f.Buried, u.Buried)
}

// Addresses returns all addresses that may own coins: on each branch, the used addresses and the next unused ones.
// The parameter gap is the number of unused addresses per branch.
func (w *Wallet) Addresses(gap int) ([]chain.Address, error) {
	var list []chain.Address
	for _, b := range []Branch{Receive, Change} {
		row, err := w.account.deriveAddresses(b, 0, w.Next(b)+uint32(max(gap, 0)))
		if err != nil {
			return nil, err
		}
		list = append(list, row...)
	}
	return list, nil
}

func (a *Account) deriveAddresses(b Branch, from, to uint32) ([]chain.Address, error) {
	list := make([]chain.Address, 0, to-from)
	for i := from; i < to; i++ {
		address, err := a.Address(b, i)
		if err != nil {
			return nil, err
		}
		list = append(list, address)
	}
	return list, nil
}

// Discover searches for used addresses, which is necessary after restoring a wallet (BIP44, "Account discovery"). It
// advances the counter of each branch past the last used address. Discover passes gap addresses at a time, usually
// Gap, to the given function, which must return those that have been used. The search of a branch ends when this
// function returns none.
func (w *Wallet) Discover(gap uint32, used func([]chain.Address) (map[chain.Address]bool, error)) error {
	before := w.file.Next
	for _, b := range []Branch{Receive, Change} {
		if err := w.scanForUsedAddresses(b, gap, used); err != nil {
			return err
		}
	}
	if w.file.Next == before {
		return nil
	}
	return w.withLock(func() error { return w.file.overwrite(w.path) })
}

func (w *Wallet) scanForUsedAddresses(b Branch, gap uint32, used func([]chain.Address) (map[chain.Address]bool, error)) error {
	next := w.file.Next.forBranch(b)
	for seen := true; seen; {
		seen = false
		first := *next
		row, err := w.account.deriveAddresses(b, first, first+gap)
		if err != nil {
			return err
		}
		hits, err := used(row)
		if err != nil {
			return fmt.Errorf("look for used addresses: %w", err)
		}
		for i, a := range row {
			if hits[a] {
				*next, seen = first+uint32(i)+1, true
			}
		}
	}
	return nil
}

// reload reads the wallet file again, because another program may have advanced the counters. If the file now
// contains another wallet, reload returns an error, so that the caller does not overwrite that wallet.
func (w *Wallet) reload() error {
	f, err := readFile(w.path)
	if err != nil {
		return err
	}
	if f.Account != w.file.Account || f.Network != w.file.Network {
		return fmt.Errorf("%w: %s has been replaced by another wallet; run the command again", ErrForeign, w.path)
	}
	f.raiseAddressCounters(Usage{w.file.Next.Receive, w.file.Next.Change, w.file.Buried})
	w.file = f
	return nil
}
