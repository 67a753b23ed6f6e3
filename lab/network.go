package lab

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/internal/datadir"
	"cairn/internal/smallfile"
	"cairn/lab/purse"
	"cairn/lab/scenario"
	"cairn/miner/genesis"
	"cairn/node/finality/validatorkey"
	"cairn/p2p/hostkey"
	"cairn/wallet"
)

const (
	// networkName is the network name of every lab. Despite this common name, nodes of different labs never connect,
	// because each lab has its own genesis block.
	networkName = "lab"
	// genesisFunds is the amount that the genesis block pays to each node's wallet.
	genesisFunds = 10_000 * chain.CRN
	// purseIndex is the receiving address that is a node's purse, if its wallet contains the purse.
	purseIndex = 1
)

// makeNodes creates each node's folder and host key, and chooses its ports.
func (l *Lab) makeNodes() error {
	for i := range l.Nodes {
		node := &l.Nodes[i]
		if err := os.MkdirAll(node.Dir, 0o700); err != nil {
			return err
		}
		key, err := hostkey.Load(filepath.Join(node.Dir, datadir.HostKey))
		if err != nil {
			return err
		}
		id, err := peer.IDFromPrivateKey(key)
		if err != nil {
			return err
		}
		node.Peer = id.String()
	}
	return l.choosePorts()
}

func (l *Lab) choosePorts() error {
	reserved, err := reservePorts(2 * len(l.Nodes))
	if err != nil {
		return err
	}
	l.reserved = reserved
	for i := range l.Nodes {
		l.Nodes[i].P2P = reserved.ports[2*i]
		l.Nodes[i].RPC = fmt.Sprintf("127.0.0.1:%d", reserved.ports[2*i+1])
	}
	return nil
}

// makeWallet creates a node's wallet and returns its address. The wallet has no passphrase, because its coins
// are worthless outside the lab.
func (l *Lab) makeWallet(i int) (chain.Address, error) {
	words, err := l.walletWords(i)
	if err != nil {
		return chain.Address{}, err
	}
	n := &l.Nodes[i]
	n.Wallet = filepath.Join(n.Dir, datadir.Wallet)
	w, err := wallet.Create(n.Wallet, networkName, words, "", wallet.Options{NoPassphrase: true})
	if err != nil {
		return chain.Address{}, err
	}
	if err := w.Advance(wallet.Usage{Receive: purseIndex + 1}); err != nil {
		return chain.Address{}, err
	}
	return w.Address(wallet.Receive, 0)
}

// walletWords returns the words of a node's wallet. They are derived from the lab's secret, so that the lab has the key
// of the node's purse even if the wallet's file is lost.
func (l *Lab) walletWords(i int) (string, error) {
	secret, err := l.nodeSecret(i)
	if err != nil {
		return "", err
	}
	entropy := sha256.Sum256(secret[:]) // the secret itself may be the key of a purse
	return wallet.Mnemonic(entropy[:16])
}

func (l *Lab) walletKeys(i int) (*wallet.Keys, error) {
	words, err := l.walletWords(i)
	if err != nil {
		return nil, err
	}
	return wallet.Derive(words, networkName)
}

// makeGenesisAndNetworkFile mines a genesis block that pays coins to the nodes' wallets and purses, and writes the
// network file.
func (l *Lab) makeGenesisAndNetworkFile(ctx context.Context, s *scenario.Scenario) error {
	funds := make([]chain.Output, len(l.Nodes))
	for i := range l.Nodes {
		to, err := l.makeWallet(i)
		if err != nil {
			return err
		}
		funds[i] = chain.Output{Value: genesisFunds, To: to}
	}
	owners, err := l.purseOwners(funds)
	if err != nil {
		return err
	}
	funds = append(funds, purse.Outputs(s, owners, purse.Probes)...)
	validators, err := l.makeValidatorKeys(s)
	if err != nil {
		return err
	}
	memo := "a lab on one machine"
	if validators != nil {
		memo = validators.Memo()
	}
	g, err := genesis.Mine(ctx, l.initialDifficulty(s), memo, funds)
	if err != nil {
		return err
	}
	p := s.Params(g)
	p.Validators = validators
	if _, err := chain.NewParams(p); err != nil {
		return err
	}
	for i := range l.Nodes {
		l.Nodes[i].Address = p.FormatAddress(funds[i].To)
	}
	return writeJSON(l.Network, p)
}

// makeValidatorKeys creates a key in the folder of each validator. It returns nil if the scenario has none.
func (l *Lab) makeValidatorKeys(s *scenario.Scenario) (*chain.Validators, error) {
	if len(s.Validators) == 0 {
		return nil, nil
	}
	v := &chain.Validators{Depth: uint64(s.Checkpoints.Depth), Epoch: chain.Time(s.Checkpoints.Epoch.Milliseconds())}
	for _, i := range s.Validators {
		key, err := validatorkey.Create(l.Nodes[i].Dir)
		if err != nil {
			return nil, err
		}
		v.Members = append(v.Members, chain.Validator{Name: l.Nodes[i].Name, Key: key.Public()})
	}
	return v, nil
}

// purseOwners returns the owner of each node's purse. A purse contains the coins with which the lab makes payments on
// behalf of the node. All purse keys are derived from the secret l.Purse.
func (l *Lab) purseOwners(wallets []chain.Output) ([]purse.Owner, error) {
	owners := make([]purse.Owner, len(l.Nodes))
	for i := range l.Nodes {
		secret, err := l.purseSecret(i)
		if err != nil {
			return nil, err
		}
		key, err := schnorr.NewPrivateKey(secret)
		if err != nil {
			return nil, err
		}
		owners[i] = purse.Owner{Key: key, Pays: wallets[i].To}
	}
	return owners, nil
}

// purseSecret returns the private key of a node's purse.
func (l *Lab) purseSecret(i int) (key [32]byte, err error) {
	if !l.OneWallet {
		return l.nodeSecret(i)
	}
	keys, err := l.walletKeys(i)
	if err != nil {
		return key, err
	}
	return keys.Secret(wallet.Receive, purseIndex)
}

// nodeSecret derives a node's secret from that of the lab.
func (l *Lab) nodeSecret(i int) (key [32]byte, err error) {
	secret, err := hex.DecodeString(l.Purse)
	if err != nil {
		return key, fmt.Errorf("the lab's secret: %w", err)
	}
	return sha256.Sum256(binary.BigEndian.AppendUint32(secret, uint32(i))), nil
}

// Params reads the consensus parameters from the lab's network file.
func (l *Lab) Params() (*chain.Params, error) {
	raw, err := smallfile.Read(l.Network)
	if err != nil {
		return nil, err
	}
	return chain.ParseParams(raw)
}

// openPurses opens the purses of all nodes, which contain the coins for the lab's own payments.
func (l *Lab) openPurses() (*purse.Purses, error) {
	p, err := l.Params()
	if err != nil {
		return nil, err
	}
	wallets := make([]chain.Output, len(l.Nodes))
	for i, n := range l.Nodes {
		if wallets[i].To, err = p.ParseAddress(n.Address); err != nil {
			return nil, err
		}
	}
	owners, err := l.purseOwners(wallets)
	if err != nil {
		return nil, err
	}
	return purse.Open(p, owners), nil
}
