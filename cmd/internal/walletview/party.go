package walletview

import (
	"context"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/wallet"
)

// A Party is the owner of a row in the screens' table of balances.
type Party struct {
	Wallet *wallet.Wallet
	Purse  *chain.Address // a further address with its coins; may be nil
}

// holdings contains all coins of a party.
type holdings struct {
	view       *View
	purse      *chain.Address // may be nil
	purseCoins []Coin
}

// ReadParties is like Read, and returns a row without a name for each party. Unless since is nil, the rows have sums
// from that height.
func (t *Tracker) ReadParties(ctx context.Context, parties []Party, since *uint64) (*rpc.WalletBalances, error) {
	if since == nil {
		t.fees = nil
		return t.readRows(ctx, parties, nil)
	}
	for range maxReadings { // the terms of a sum must be from one tip
		result, err := t.readRows(ctx, parties, since)
		if err != nil {
			return nil, err
		}
		if tip, err := cmdutil.Call[chain.Hash](ctx, t.Node, "getbestblockhash"); err != nil || tip == result.Tip {
			return result, err
		}
	}
	return t.readRows(ctx, parties, nil)
}

func (t *Tracker) readRows(ctx context.Context, parties []Party, since *uint64) (*rpc.WalletBalances, error) {
	var wallets []*wallet.Wallet
	for _, p := range parties {
		wallets = append(wallets, p.Wallet)
	}
	r, err := t.Read(ctx, wallets)
	if err != nil {
		return nil, err
	}
	all, err := t.fetchHoldings(ctx, parties, r.views)
	if err != nil {
		return nil, err
	}
	result := &rpc.WalletBalances{Tip: r.Tip, Height: r.Height}
	for i, h := range all {
		row := rpc.WalletBalance{Balance: &r.Balances[i]}
		if h.purse != nil {
			row.Purse = new(h.purseValue())
		}
		if since != nil {
			if row.Sum, err = t.sumOf(ctx, &h, *since); err != nil {
				return nil, err
			}
		}
		result.Wallets = append(result.Wallets, row)
	}
	return result, nil
}

// fetchHoldings requests the coins of the purses, given the view of each party's wallet.
func (t *Tracker) fetchHoldings(ctx context.Context, parties []Party, views []*View) ([]holdings, error) {
	all, answers := make([]holdings, len(parties)), make([][]rpc.Coin, len(parties))
	var calls []rpc.BatchCall
	for i, p := range parties {
		all[i].view = views[i]
		if p.Purse != nil && !views[i].Owns(*p.Purse) {
			all[i].purse = p.Purse
			calls = append(calls, rpc.BatchCall{Method: "getaddresscoins", Params: []any{t.Params.FormatAddress(*p.Purse), 0}, Out: &answers[i]})
		}
	}
	if err := cmdutil.CallAll(ctx, t.Node, calls); err != nil {
		return nil, err
	}
	for i, coins := range answers {
		for _, c := range coins {
			all[i].purseCoins = append(all[i].purseCoins, coinOf(c, *all[i].purse))
		}
	}
	return all, nil
}

func (h *holdings) purseValue() rpc.Amount {
	purse := View{Params: h.view.Params, Height: h.view.Height, Coins: h.purseCoins}
	return purse.Balance().Total
}
