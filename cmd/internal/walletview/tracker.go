package walletview

import (
	"context"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/wallet"
)

// A Tracker keeps the views of several wallets in memory, and updates them together. It queries only the addresses that
// have changed on its node, and writes no file. It is not safe for concurrent use.
type Tracker struct {
	Node   *rpc.Client
	Params *chain.Params
	// NoCopies is true if no copy of a wallet file hands out addresses, as in a lab. A search then ends after
	// Wallet.Gap unused addresses, instead of wallet.RestoreGap.
	NoCopies bool

	views map[walletKey]*View
	fees  map[chain.Hash]rpc.Amount // of the payments in recent sums
}

// walletKey identifies a wallet. Its file may be replaced by that of another account.
type walletKey struct{ path, account string }

// Reading contains the balances of some wallets at one tip.
type Reading struct {
	Tip      chain.Hash
	Height   uint64
	Balances []rpc.Balance

	views []*View
}

// Read returns the current balance of each wallet. It forgets the wallets of earlier calls that are not among them.
func (t *Tracker) Read(ctx context.Context, wallets []*wallet.Wallet) (r Reading, _ error) {
	views := t.viewsOf(wallets)
	for range maxReadings {
		status, isCurrent, err := t.update(ctx, views)
		if err != nil {
			t.views = nil // they may have addresses that were never queried
			return r, err
		}
		r.Tip, r.Height = status.Tip, status.Height
		if isCurrent {
			break
		}
	}
	r.views = views
	for _, v := range views {
		r.Balances = append(r.Balances, v.Balance().Balance)
	}
	return r, nil
}

// viewsOf returns the view of each wallet. A new one begins with the wallet's cache.
func (t *Tracker) viewsOf(wallets []*wallet.Wallet) (views []*View) {
	kept := map[walletKey]*View{}
	for _, w := range wallets {
		key := walletKey{w.Path(), w.Account().String()}
		v := t.views[key]
		if v == nil {
			v = &View{Node: t.Node, Params: t.Params}
			v.cache, v.Coins = readCache(w)
			v.indexAddresses()
		}
		v.Wallet, kept[key], views = w, v, append(views, v)
	}
	t.views = kept
	return views
}

// update brings the views to the node's tip and mempool. isCurrent is false if the tip has moved meanwhile.
func (t *Tracker) update(ctx context.Context, views []*View) (status rpc.Status, isCurrent bool, err error) {
	if status, err = cmdutil.Call[rpc.Status](ctx, t.Node, "getstatus"); err != nil {
		return status, false, err
	}
	held, err := fetchHeld(ctx, t.Node)
	if err != nil {
		return status, false, err
	}
	byTip := map[chain.Hash][]*View{}
	for _, v := range views {
		v.setStatus(&status)
		v.forgetMempool()
		v.held, byTip[v.tip] = held, append(byTip[v.tip], v)
	}
	for _, group := range byTip {
		if err := markStaleAddresses(ctx, status.Pool.Count, group...); err != nil {
			return status, false, err
		}
	}
	for _, v := range views {
		if err := t.scan(ctx, v); err != nil {
			return status, false, err
		}
	}
	isCurrent, err = recordTip(ctx, t.Node, &status, views...)
	return status, isCurrent, err
}

func (t *Tracker) scan(ctx context.Context, v *View) error {
	var gap uint32
	if t.NoCopies {
		gap = v.Wallet.Gap()
	}
	if err := v.scanToGap(ctx, gap, nil); err != nil {
		return err
	}
	return v.countHeld(ctx)
}
