package wallet

import (
	"errors"
	"fmt"

	"github.com/btcsuite/btcd/btcutil/v2/hdkeychain"
	"github.com/btcsuite/btcd/chaincfg/v2"

	"cairn/chain"
	"cairn/chain/schnorr"
)

// Branch is one of the two address sequences in an account (BIP44).
type Branch uint32

// Addresses on the branch Receive are for payments from others. Those on the branch Change receive the change of the
// wallet's own payments.
const (
	Receive Branch = 0
	Change  Branch = 1
)

const (
	hardened = hdkeychain.HardenedKeyStart
	purpose  = 86 // purpose field of the derivation path, as defined by BIP86

	accountDepth = 3    // number of levels in the path m / purpose' / coin' / account'
	signMargin   = 1000 // number of addresses beyond the next unused one that Sign also searches

	mainNetwork = "main"
)

// PrefundedMnemonic is a mnemonic that is widely used on local development chains. The genesis blocks of dev and
// regtest pay coins to its first ten keys, which anyone can spend.
const PrefundedMnemonic = "test test test test test test test test test test test junk"

const prefunded = 10

// Prefunded returns the private keys to which the genesis blocks of dev and regtest pay coins. These are the keys
// m/86'/1'/0'/0/0 to …/9 of PrefundedMnemonic.
func Prefunded() []schnorr.PrivateKey {
	keys, err := Derive(PrefundedMnemonic, "dev")
	if err != nil {
		panic(err) // cannot happen, because the mnemonic is valid
	}
	list := make([]schnorr.PrivateKey, prefunded)
	for i := range list {
		if list[i], err = keys.Key(Receive, uint32(i)); err != nil {
			panic(err)
		}
	}
	return list
}

// Keys holds the private keys of one account.
type Keys struct {
	account   *hdkeychain.ExtendedKey
	rows      branchKeys
	signLimit uint32 // number of addresses on each branch that Sign searches
}

// branchKeys contains the parent key of each branch, indexed by Branch.
type branchKeys [2]*hdkeychain.ExtendedKey

// Derive returns the keys of the first account of a mnemonic. Their path is defined by BIP86: m/86'/0'/0' on the
// network "main", and m/86'/1'/0' on all others.
func Derive(mnemonic, network string) (*Keys, error) {
	seed, err := Seed(mnemonic, "")
	if err != nil {
		return nil, err
	}
	key, err := hdkeychain.NewMaster(seed, bitcoinParams(network))
	if err != nil {
		return nil, fmt.Errorf("derive the master key: %w", err)
	}
	key, err = deriveChild(key, hardened+purpose, hardened+coinType(network), hardened)
	if err != nil {
		return nil, err
	}
	r, err := deriveBranches(key)
	return &Keys{account: key, rows: r, signLimit: signMargin}, err
}

func deriveBranches(account *hdkeychain.ExtendedKey) (r branchKeys, err error) {
	for _, b := range []Branch{Receive, Change} {
		if r[b], err = deriveChild(account, uint32(b)); err != nil {
			return r, err
		}
	}
	return r, nil
}

func deriveChild(key *hdkeychain.ExtendedKey, indexes ...uint32) (*hdkeychain.ExtendedKey, error) {
	for _, i := range indexes {
		child, err := key.Derive(i)
		if err != nil {
			return nil, fmt.Errorf("derive child %d: %w", i, err)
		}
		key = child
	}
	return key, nil
}

// Key derives the private key of the address with the given index on a branch.
func (k *Keys) Key(b Branch, index uint32) (schnorr.PrivateKey, error) {
	secret, err := k.Secret(b, index)
	if err != nil {
		return schnorr.PrivateKey{}, err
	}
	return schnorr.NewPrivateKey(secret)
}

// Secret is like Key, but returns the key's bytes.
func (k *Keys) Secret(b Branch, index uint32) (secret [32]byte, err error) {
	child, err := deriveChild(k.rows[b], index)
	if err != nil {
		return secret, err
	}
	private, err := child.ECPrivKey()
	if err != nil {
		return secret, fmt.Errorf("derive key %d/%d: %w", b, index, err)
	}
	return [32]byte(private.Serialize()), nil
}

// Account returns the account's public key, from which addresses can be derived. It cannot sign.
func (k *Keys) Account() *Account {
	public, err := k.account.Neuter()
	if err != nil {
		panic(err) // cannot happen, because the key has one of the two known version prefixes
	}
	account, err := newAccount(public)
	if err != nil {
		panic(err) // cannot happen, because the same branches were already derived from the private key
	}
	return account
}

// Sign signs every input of tx in place. genesis is the genesis id of the network. If the account does not own one of
// the coins, Sign returns an error and does not change tx.
func (k *Keys) Sign(tx *chain.Tx, genesis chain.Hash) error {
	ring, err := k.signingKeys(tx)
	if err != nil {
		return err
	}
	return tx.Sign(genesis, ring)
}

// Position is the place of an address in an account.
type Position struct {
	Branch Branch
	Index  uint32
}

// SignAt is like Sign, but does not search for the keys: locate must return the position of each input's owner. Its
// cost therefore does not depend on the number of used addresses.
func (k *Keys) SignAt(tx *chain.Tx, genesis chain.Hash, locate func(chain.Address) (Position, bool)) error {
	ring := map[chain.Address]schnorr.PrivateKey{}
	for _, in := range tx.Inputs {
		if _, done := ring[in.Owner]; done {
			continue
		}
		at, ok := locate(in.Owner)
		key, err := k.Key(at.Branch, at.Index)
		if err != nil {
			return err
		}
		if !ok || key.Public() != in.Owner {
			return fmt.Errorf("%v, which owns one of the coins, is not an address of this wallet", in.Owner)
		}
		ring[in.Owner] = key
	}
	return tx.Sign(genesis, ring)
}

// signingKeys returns the private keys for all inputs of tx. It searches both branches alternately, because used
// addresses are near the start of each.
func (k *Keys) signingKeys(tx *chain.Tx) (map[chain.Address]schnorr.PrivateKey, error) {
	wanted := map[chain.Address]bool{}
	for i := range tx.Inputs {
		wanted[tx.Inputs[i].Owner] = true
	}
	ring := make(map[chain.Address]schnorr.PrivateKey, len(wanted))
	for index := uint32(0); index < k.signLimit && len(ring) < len(wanted); index++ {
		for _, b := range []Branch{Receive, Change} {
			key, err := k.Key(b, index)
			if err != nil {
				return nil, err
			}
			if wanted[key.Public()] {
				ring[key.Public()] = key
			}
		}
	}
	for owner := range wanted {
		if _, found := ring[owner]; !found {
			return nil, fmt.Errorf("the first %d addresses of this wallet do not include %v, which owns one of the coins", k.signLimit, owner)
		}
	}
	return ring, nil
}

// Account is the public key of an account, from which its addresses can be derived.
type Account struct {
	public *hdkeychain.ExtendedKey
	rows   branchKeys
}

func newAccount(public *hdkeychain.ExtendedKey) (*Account, error) {
	r, err := deriveBranches(public)
	return &Account{public, r}, err
}

// ParseAccount parses an extended public key in the format of Account.String. It returns an error if the key belongs
// to another network.
func ParseAccount(s, network string) (*Account, error) {
	key, err := hdkeychain.NewKeyFromString(s)
	switch {
	case err != nil:
		return nil, fmt.Errorf("account key: %w", err)
	case key.IsPrivate():
		return nil, errors.New("account key: it is private, but must be public")
	case !key.IsForNet(bitcoinParams(network)):
		return nil, fmt.Errorf("account key: its prefix does not match network %q", network)
	case key.Depth() != accountDepth || key.ChildIndex() != hardened:
		return nil, fmt.Errorf("account key: its path is not m/86'/%d'/0'", coinType(network))
	}
	return newAccount(key)
}

// String returns the extended public key in the BIP32 encoding, which starts with xpub on the network "main" and with
// tpub on all others.
func (a *Account) String() string { return a.public.String() }

// Address derives the address with the given index on a branch.
func (a *Account) Address(b Branch, index uint32) (chain.Address, error) {
	child, err := deriveChild(a.rows[b], index)
	if err != nil {
		return chain.Address{}, err
	}
	public, err := child.ECPubKey()
	if err != nil {
		return chain.Address{}, fmt.Errorf("derive address %d/%d: %w", b, index, err)
	}
	// BIP340 keys consist only of the x coordinate, and y is assumed to be even. Omit the first byte, which encodes
	// whether y is odd.
	return chain.Address(public.SerializeCompressed()[1:]), nil
}

func coinType(network string) uint32 {
	if network == mainNetwork {
		return 0
	}
	return 1 // SLIP-0044 assigns this coin type to the test networks of all coins
}

// bitcoinParams returns the Bitcoin network whose version prefixes are used for extended keys. BIP32 defines only two
// kinds of networks: main and test.
func bitcoinParams(network string) *chaincfg.Params {
	if network == mainNetwork {
		return &chaincfg.MainNetParams
	}
	return &chaincfg.TestNet3Params
}
