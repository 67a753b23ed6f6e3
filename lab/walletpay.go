package lab

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"

	"cairn/chain"
	"cairn/lab/scenario"
	"cairn/rpc"
	"cairn/wallet"
)

// walletWithPurse returns a node's wallet if it contains the node's purse. It returns nil if the lab keeps the two
// apart, or if the user has deleted or replaced the wallet's file.
func (r *Running) walletWithPurse(node int) *wallet.Wallet {
	w, err := wallet.Open(r.Nodes[node].Wallet)
	if err != nil {
		return nil
	}
	if a, err := w.Address(wallet.Receive, purseIndex); err != nil || a != r.purses.Owner(node) {
		return nil
	}
	return w
}

// payFromWallet makes a payment from the coins of the payer's wallet. Like `cairn send`, it holds the wallet's lock
// until the node has the payment, so that two payments never select the same coin.
func (r *Running) payFromWallet(ctx context.Context, e *scenario.Event, w *wallet.Wallet) (err error) {
	keys, err := r.walletKeys(e.Payment.From)
	if err != nil {
		return err
	}
	release, err := w.Lock(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, release()) }()
	addresses, err := w.Addresses(wallet.Gap)
	if err != nil {
		return err
	}
	found, err := r.fetchPayersCoins(ctx, e.Payment, addresses)
	if err != nil {
		return err
	}
	coins := inOrderOfSpending(found)
	tx, line, err := r.buildPaymentTx(e, func(p *scenario.Payment) (*chain.Tx, error) {
		return r.purses.PayFromWallet(p, coins, keys.Sign)
	})
	if err != nil {
		return err
	}
	return r.submitOrUndoPayment(ctx, e.Payment, tx, line)
}

// lendWalletCoins selects the coins for the behaviour of a `turn` event from those that the node's wallet has now,
// because commands may have spent its genesis coins. A paused node cannot be asked, and keeps the coins that it had.
func (r *Running) lendWalletCoins(ctx context.Context, e *scenario.Event) error {
	node := e.Nodes[0]
	behaviour, _ := e.Behaviour.Describe()
	w := r.walletWithPurse(node)
	if !behaviour.Spends || w == nil || !r.isAwake(node) {
		return nil
	}
	addresses, err := w.Addresses(wallet.Gap)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, payTimeout)
	defer cancel()
	name := r.Nodes[node].Name
	found, err := r.fetchUnspent(ctx, node, addresses)
	if err != nil {
		return fmt.Errorf("look up the coins of %s: %w", name, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	coins, err := r.purses.LendFromWallet(inOrderOfSpending(found))
	if err != nil {
		return fmt.Errorf("%s cannot turn %s: %w; pay it from another node with `cairn lab send`", name, e.Behaviour, err)
	}
	r.lent[node] = coins
	return nil
}

// walletSecrets returns the private keys of all addresses of a node's wallet that may own coins, in hex. It returns nil
// unless the wallet contains the node's purse.
func (r *Running) walletSecrets(node int) (secrets []string, _ error) {
	w := r.walletWithPurse(node)
	if w == nil {
		return nil, nil
	}
	keys, err := r.walletKeys(node)
	if err != nil {
		return nil, err
	}
	for _, branch := range []wallet.Branch{wallet.Receive, wallet.Change} {
		for index := range w.Next(branch) + wallet.Gap {
			secret, err := keys.Secret(branch, index)
			if err != nil {
				return nil, err
			}
			secrets = append(secrets, hex.EncodeToString(secret[:]))
		}
	}
	return secrets, nil
}

// inOrderOfSpending returns the mature coins. The oldest come first, because both sides of a cut probably have them.
func inOrderOfSpending(found []ownedCoin) (coins []chain.Coin) {
	rank := func(c ownedCoin) uint64 {
		if c.Confirmations == 0 {
			return math.MaxUint64
		}
		return c.Height
	}
	slices.SortStableFunc(found, func(a, b ownedCoin) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Amount, b.Amount))
	})
	for _, c := range found {
		if c.Mature {
			coins = append(coins, c.coin())
		}
	}
	return coins
}

// ownedCoin is a coin as a node lists it, with its address.
type ownedCoin struct {
	rpc.Coin
	owner chain.Address
}

func (c ownedCoin) outPoint() chain.OutPoint { return chain.OutPoint{Tx: c.Tx, Index: c.Index} }

func (c ownedCoin) coin() chain.Coin {
	return chain.Coin{OutPoint: c.outPoint(), Value: chain.Amount(c.Amount), Height: c.Height, Owner: c.owner}
}

// fetchPayersCoins returns the coins at the given addresses that are unspent on the node that gets a payment. If that
// is another node than the payer's, it omits those that the payer's node knows to be spent, as during a cut.
func (r *Running) fetchPayersCoins(ctx context.Context, p *scenario.Payment, addresses []chain.Address) ([]ownedCoin, error) {
	limited, cancel := context.WithTimeout(ctx, payTimeout)
	defer cancel()
	coins, err := r.fetchUnspent(limited, p.Via, addresses)
	if errors.Is(err, rpc.ErrNoNode) || errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("%s does not answer: start or resume it, or pay through another node", r.Nodes[p.Via].Name)
	}
	if err != nil {
		return nil, fmt.Errorf("look up the coins of %s: %w", r.Nodes[p.From].Name, err)
	}
	if p.Via == p.From || p.CoinOf != "" || !r.isAwake(p.From) {
		return coins, nil
	}
	own, err := r.fetchUnspent(limited, p.From, addresses)
	if err != nil { // the payer's node may just have been stopped, and is not needed
		return coins, nil
	}
	unspent := map[chain.OutPoint]bool{}
	for _, c := range own {
		unspent[c.outPoint()] = true
	}
	return slices.DeleteFunc(coins, func(c ownedCoin) bool { return !unspent[c.outPoint()] && r.knowsSpent(limited, p.From, c) }), nil
}

// isAwake reports whether a node is running, and not paused.
func (r *Running) isAwake(node int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.processState(node).Allows(scenario.Pay)
}

// fetchUnspent returns the coins at the given addresses that neither a node's chain nor its mempool spends.
func (r *Running) fetchUnspent(ctx context.Context, node int, addresses []chain.Address) (coins []ownedCoin, _ error) {
	const withMempool = 0 // value of minconf
	params, err := r.Params()
	if err != nil {
		return nil, err
	}
	client := r.client(node)
	for _, a := range addresses {
		var found []rpc.Coin
		if err := client.Call(ctx, "getaddresscoins", &found, params.FormatAddress(a), withMempool); err != nil {
			return nil, err
		}
		for _, c := range found {
			if c.SpentBy == nil {
				coins = append(coins, ownedCoin{c, a})
			}
		}
	}
	return coins, nil
}

// knowsSpent reports whether a node has the transaction that has created a coin, but no longer the coin. It asks in
// this order, because the transaction may arrive between the calls.
func (r *Running) knowsSpent(ctx context.Context, node int, c ownedCoin) bool {
	client := r.client(node)
	if client.Call(ctx, "getrawtransaction", nil, c.Tx) != nil {
		return false
	}
	var out *rpc.TxOut
	return client.Call(ctx, "gettxout", &out, c.Tx, c.Index) == nil && out == nil
}
