package walletview

import (
	"context"
	"slices"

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

// maxReadings limits how often Read starts again because a block has arrived.
const maxReadings = 3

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
	isCurrent, err = t.recordTip(ctx, views, &status)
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

// recordTip records the block from which the next update continues, and reports whether that block is still the tip. If
// the node has left its branch meanwhile, the answers may be from any branch, so the next update queries all addresses.
func (t *Tracker) recordTip(ctx context.Context, views []*View, status *rpc.Status) (isCurrent bool, _ error) {
	var tip, atHeight chain.Hash // zero after a refusal
	err := t.Node.CallBatch(ctx, []rpc.BatchCall{
		{Method: "getbestblockhash", Out: &tip}, {Method: "getblockhash", Params: []any{status.Height}, Out: &atHeight},
	})
	from := status.Tip
	if atHeight != status.Tip {
		from = chain.Hash{}
	}
	for _, v := range views {
		v.tip = from
	}
	return tip == status.Tip, err
}

// forgetMempool removes the data that came from the mempool, so that only the data from the chain remains, as in the
// cache.
func (v *View) forgetMempool() {
	v.Coins = slices.DeleteFunc(v.Coins, func(c Coin) bool { return !c.Confirmed })
	for i := range v.Coins {
		v.Coins[i].SpentBy = nil
	}
	for _, a := range v.allAddresses() {
		a.pooled = false
	}
}
