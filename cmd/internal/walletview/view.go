package walletview

import (
	"cmp"
	"context"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/verdict"
	"cairn/rpc"
	"cairn/wallet"
)

// View is a wallet together with its coins, as one node reports them.
type View struct {
	Node   *rpc.Client
	Wallet *wallet.Wallet
	Params *chain.Params
	Height uint64 // height of the node's best chain
	Target uint64 // height of the known branch with the most work
	Behind bool   // whether that branch has more work than the best chain
	Coins  []Coin

	// Incomplete says why the node may lack coins and payments, or is "" if it has no reason to think so.
	Incomplete string

	rpc.FinalityInfo
	trust verdict.Basis // only the fields that apply to all blocks

	cache
	positions map[chain.Address]wallet.Position
	savable   bool // whether the node's best chain still contained the tip after all queries
}

// Coin is a coin of the wallet that no confirmed payment spends.
type Coin struct {
	chain.Coin
	Confirmed bool
	SpentBy   *chain.Hash // payment in the mempool that spends the coin; nil if there is none
}

// Options contains the options of Load. The zero value is suitable for normal use.
type Options struct {
	Gap  uint32    // if not 0, Load ignores the cache, and searches until this many addresses in a row are unused
	Step func(int) // called with the number of addresses that each batch has queried; may be nil
}

var branches = []wallet.Branch{wallet.Receive, wallet.Change}

// Load finds the wallet's coins, and advances the wallet's counters past all used addresses.
func Load(ctx context.Context, node *rpc.Client, w *wallet.Wallet, o Options) (v *View, err error) {
	v = &View{Node: node, Wallet: w}
	if v.Params, err = node.Network(ctx); err != nil {
		return nil, err
	}
	if err := w.For(v.Params.Name); err != nil {
		return nil, err
	}
	status, err := cmdutil.Call[rpc.Status](ctx, node, "getstatus")
	if err != nil {
		return nil, err
	}
	v.Height, v.Target, v.Behind = status.Height, status.Headers, status.Syncing
	v.FinalityInfo, v.trust = status.FinalityInfo, verdict.Basis{Halted: status.Halted, Betrayed: status.Finality.Betrayed()}
	if v.Incomplete, err = v.whyIncomplete(ctx); err != nil {
		return nil, err
	}
	if o.Gap == 0 {
		v.cache, v.Coins = readCache(w)
	}
	cached := v.addressCount()
	v.indexAddresses()
	if err := v.markStaleAddresses(ctx); err != nil {
		return nil, err
	}
	if err := v.scanToGap(ctx, o.Gap, o.Step); err != nil {
		return nil, err
	}
	if err := w.Advance(v.requiredCounters()); err != nil {
		return nil, err
	}
	still, err := cmdutil.Call[chain.Hash](ctx, node, "getblockhash", v.Height)
	v.savable = err == nil && still == status.Tip
	if v.tip != status.Tip || v.addressCount() > cached {
		v.tip = status.Tip
		v.saveCache()
	}
	return v, nil
}

func (v *View) indexAddresses() {
	v.positions = make(map[chain.Address]wallet.Position, v.addressCount())
	for _, b := range branches {
		for i := range v.addresses[b] {
			v.positions[v.addresses[b][i].key] = wallet.Position{Branch: b, Index: uint32(i)}
		}
	}
}

// Locate returns the position of an address in the wallet. If the address is not the wallet's, ok is false.
func (v *View) Locate(a chain.Address) (at wallet.Position, ok bool) {
	at, ok = v.positions[a]
	return at, ok
}

// Owns reports whether an address is the wallet's.
func (v *View) Owns(a chain.Address) bool {
	_, ok := v.positions[a]
	return ok
}

// Made reports whether the wallet owns all coins that a payment spends. Only this wallet can then replace it.
func (v *View) Made(tx *chain.Tx) bool {
	return tx != nil && !slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return !v.Owns(in.Owner) })
}

// Mature reports whether the next block may spend a confirmed coin.
func (v *View) Mature(c Coin) bool { return v.Params.Mature(c.Coin, v.Height+1) }

// A node reads about four inputs or outputs in the time that it needs to answer the queries for one address.
const (
	changesPerAddress = 4
	maxChanges        = 100_000 // the most that getchangedaddresses reads
)

// markStaleAddresses marks the addresses that may have changed since the cache's tip as stale. It marks all of them if
// that is cheaper, or if the node knows neither the tip nor the method.
func (v *View) markStaleAddresses(ctx context.Context) error {
	if v.addressCount() == 0 {
		return nil
	}
	changed, err := cmdutil.Call[[]string](ctx, v.Node, "getchangedaddresses", v.tip, min(changesPerAddress*v.addressCount(), maxChanges))
	if err != nil && !cmdutil.IsRefusal(err) {
		return err
	}
	for _, text := range changed {
		a, err := v.Params.ParseAddress(text)
		if at, ok := v.positions[a]; err == nil && ok {
			v.addresses[at.Branch][at.Index].stale = true
		}
	}
	if changed == nil {
		for _, a := range v.allAddresses() {
			a.stale = true
		}
	}
	return nil
}

// scanToGap queries the stale addresses, and further ones until gap addresses in a row are unused on each branch. If
// gap is 0, it uses that of defaultGapLimit.
func (v *View) scanToGap(ctx context.Context, gap uint32, step func(int)) error {
	stale := slices.DeleteFunc(v.allAddresses(), func(a *address) bool { return !a.stale })
	v.Coins = slices.DeleteFunc(v.Coins, func(c Coin) bool {
		at, ok := v.positions[c.Owner]
		return !ok || v.addresses[at.Branch][at.Index].stale
	})
	for {
		for part := range slices.Chunk(stale, rpc.MaxBatch/2) {
			likely, err := v.filterLikelyUsed(ctx, part)
			if err != nil {
				return err
			}
			if err := v.queryAddresses(ctx, likely); err != nil {
				return err
			}
			if step != nil {
				step(len(part))
			}
		}
		var err error
		if stale, err = v.deriveToGap(gap); err != nil || len(stale) == 0 {
			return err
		}
	}
}

// deriveToGap derives the missing addresses up to gap addresses after the last known one, and returns them.
func (v *View) deriveToGap(gap uint32) (added []*address, err error) {
	for _, b := range branches {
		first := len(v.addresses[b])
		for i, end := uint32(first), max(v.Wallet.Next(b), v.indexAfterLastUsed(b))+cmp.Or(gap, v.defaultGapLimit(b)); i < end; i++ {
			key, err := v.Wallet.Address(b, i)
			if err != nil {
				return nil, err
			}
			v.addresses[b], v.positions[key] = append(v.addresses[b], address{key: key}), wallet.Position{Branch: b, Index: i}
		}
		for i := first; i < len(v.addresses[b]); i++ {
			added = append(added, &v.addresses[b][i])
		}
	}
	return added, nil
}

// filterLikelyUsed returns the addresses that need a full query. Most are far beyond those that this wallet has handed
// out, and one call for each shows that they are unused.
func (v *View) filterLikelyUsed(ctx context.Context, list []*address) (likely []*address, err error) {
	var spare []*address
	var calls []rpc.BatchCall
	for _, a := range list {
		if at := v.positions[a.key]; at.Index < v.Wallet.Next(at.Branch)+wallet.Gap {
			likely = append(likely, a)
			continue
		}
		spare = append(spare, a)
		text := v.Params.FormatAddress(a.key)
		calls = append(calls, rpc.BatchCall{Method: "getaddresshistory", Params: []any{text, 1}, Out: new([]rpc.Account)})
	}
	if err := callAll(ctx, v.Node, calls); err != nil {
		return nil, err
	}
	for i, a := range spare {
		*a = address{key: a.key}
		if len(*calls[i].Out.(*[]rpc.Account)) > 0 {
			likely = append(likely, a)
		}
	}
	return likely, nil
}

// queryAddresses requests the coins and the newest transactions of addresses. It requests the transactions last, so
// that they reveal any block that arrived in the meantime and changed the coins.
func (v *View) queryAddresses(ctx context.Context, list []*address) error {
	coins, past := make([][]rpc.Coin, len(list)), make([][]rpc.Account, len(list))
	calls := make([]rpc.BatchCall, 0, 2*len(list))
	for i, a := range list {
		text := v.Params.FormatAddress(a.key)
		calls = append(calls,
			rpc.BatchCall{Method: "getaddresscoins", Params: []any{text, 0}, Out: &coins[i]},
			rpc.BatchCall{Method: "getaddresshistory", Params: []any{text, 1}, Out: &past[i]})
	}
	if err := callAll(ctx, v.Node, calls); err != nil {
		return err
	}
	for i, a := range list {
		*a = address{key: a.key}
		for _, c := range coins[i] {
			coin := chain.Coin{
				OutPoint: chain.OutPoint{Tx: c.Tx, Index: c.Index}, Value: chain.Amount(c.Amount),
				Owner: a.key, Height: c.Height, Coinbase: c.Coinbase,
			}
			v.Coins = append(v.Coins, Coin{coin, c.Confirmations > 0, c.SpentBy})
			a.recordUse(c.Confirmations > 0, rpc.Place{Height: c.Height})
		}
		for _, item := range past[i] {
			a.recordUse(item.Height != nil, placeOf(item))
		}
		a.stale = a.newest.Height > v.Height
	}
	return nil
}

// placeOf returns the position of a transaction on the best chain, or the zero Place if it is unconfirmed.
func placeOf(item rpc.Account) rpc.Place {
	if item.Height == nil || item.Position == nil {
		return rpc.Place{}
	}
	return rpc.Place{Height: *item.Height, Position: *item.Position}
}

func comparePlaces(a, b rpc.Place) int {
	return cmp.Or(cmp.Compare(a.Height, b.Height), cmp.Compare(a.Position, b.Position))
}

// callAll makes a batch of calls, and returns the first error.
func callAll(ctx context.Context, node *rpc.Client, calls []rpc.BatchCall) error {
	err := node.CallBatch(ctx, calls)
	for _, c := range calls {
		err = cmp.Or(err, c.Err)
	}
	return err
}
