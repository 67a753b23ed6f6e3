package walletview

import (
	"context"

	"cairn/chain"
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
	wallet *View
	purse  *View // has one address, and no Wallet; may be nil
}

// hasSeparatePurse reports whether the party has a purse that is not among its wallet's addresses.
func (h holdings) hasSeparatePurse() bool {
	return h.purse != nil && !h.wallet.Owns(h.purse.addresses[wallet.Receive][0].key)
}

// views returns the views that contain each of the party's coins once.
func (h holdings) views() []*View {
	if h.hasSeparatePurse() {
		return []*View{h.wallet, h.purse}
	}
	return []*View{h.wallet}
}

// rowOf returns a party's row, with a sum unless since is nil.
func (t *Tracker) rowOf(ctx context.Context, h holdings, since *uint64) (row rpc.WalletBalance, err error) {
	row.Balance = new(h.wallet.Balance().Balance)
	if h.hasSeparatePurse() {
		row.Purse = new(h.purse.Balance().Total)
	}
	if since != nil {
		row.Sum, err = t.sumOf(ctx, h, *since)
	}
	return row, err
}
