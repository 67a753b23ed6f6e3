package walletview

import (
	"context"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// changes contains the addresses in the node's mempool, and in the blocks since some tip. If it is nil, any address may
// have changed.
type changes map[chain.Address]bool

func (c changes) contains(a *address) bool { return c == nil || c[a.key] }

// A node reads about four inputs or outputs in the time that it needs to answer the queries for one address.
const (
	changesPerAddress = 4
	maxChanges        = 100_000 // the most that getchangedaddresses reads
)

// fetchChanges requests the changes since the views' tip. It returns nil if querying all addresses is cheaper, or if
// the node lacks the tip or the method. The views must have the same node and tip.
func fetchChanges(ctx context.Context, mempoolSize int, views []*View) (changes, error) {
	count := 0
	for _, v := range views {
		count += v.addressCount()
	}
	if count == 0 {
		return nil, nil
	}
	first := views[0]
	params := []any{first.tip, min(changesPerAddress*count, maxChanges)}
	if mempoolSize > count {
		params = append(params, addressTexts(views))
	}
	texts, err := cmdutil.Call[[]string](ctx, first.Node, "getchangedaddresses", params...)
	if err != nil && !cmdutil.IsRefusal(err) {
		return nil, err
	}
	if texts == nil {
		return nil, nil
	}
	changed := changes{}
	for _, text := range texts {
		if a, err := first.Params.ParseAddress(text); err == nil {
			changed[a] = true
		}
	}
	return changed, nil
}

func addressTexts(views []*View) (texts []string) {
	for _, v := range views {
		for _, a := range v.allAddresses() {
			texts = append(texts, v.Params.FormatAddress(a.key))
		}
	}
	return texts
}

// markStale marks the addresses that have changed, and those that are ahead of the node's status. The chain may have
// become shorter, or another node may have seen more votes.
func (v *View) markStale(changed changes) {
	for _, a := range v.allAddresses() {
		if changed.contains(a) || a.newest.Height > v.Height || v.isSumAhead(a) {
			a.stale = true
		}
	}
}

// isSumAhead reports whether an address's sum of old rewards may include some that the view's status does not make
// mature and, on a network with validators, final.
func (v *View) isSumAhead(a *address) bool {
	newest := chain.Coin{Coinbase: true, Height: a.rewards.Height}
	switch {
	case a.rewards.Count == 0:
		return false
	case newest.Height > v.Height, !v.Params.Mature(newest, v.Height+1):
		return true
	}
	return v.FinalHeight != nil && !v.IsFinal(newest.Height)
}

// maxLaterRewards is the number of rewards that an address may get during a reading. From then on, the node adds them
// to its sum, from which a reading cannot omit them. Fewer blocks suffice to make a sum include rewards
// that were immature at the start: 102 minus the maturity, but at least one.
const maxLaterRewards = 100

// compareWithNode reports whether the node's changes since the view's tip concern more than strangers and new rewards.
// held is the node's current list of held payments.
func (v *View) compareWithNode(ctx context.Context, changed changes, held []*chain.Tx) (inconsistency, error) {
	if !maps.Equal(v.ownPayments(v.held), v.ownPayments(held)) {
		return paymentChanged, nil
	}
	list := slices.DeleteFunc(v.allAddresses(), func(a *address) bool { return !a.pooled && !changed.contains(a) })
	pages := make([][]rpc.Account, len(list))
	calls := make([]rpc.BatchCall, len(list))
	for i, a := range list {
		calls[i] = rpc.BatchCall{Method: "getaddresshistory", Params: []any{v.Params.FormatAddress(a.key), maxLaterRewards + 1}, Out: &pages[i]}
	}
	if err := cmdutil.CallAll(ctx, v.Node, calls); err != nil {
		return consistent, err
	}
	for i, a := range list {
		if found := v.compareWithHistory(a, pages[i]); found != consistent {
			return found, nil
		}
	}
	return consistent, nil
}

// compareWithHistory compares what the view knows about an address with the newest page of its history.
func (v *View) compareWithHistory(a *address, page []rpc.Account) inconsistency {
	waiting := map[chain.Hash]bool{}
	laterRewards := 0
	for _, item := range page {
		switch {
		case item.Height == nil:
			waiting[item.Tx] = true
		case v.isLaterReward(item):
			laterRewards++
		case *item.Height > v.Height:
			return paymentChanged
		}
	}
	switch {
	case !maps.Equal(waiting, a.waiting):
		return paymentChanged
	case laterRewards > maxLaterRewards, v.isSumAhead(a):
		return tooManyBlocks
	}
	return consistent
}

// isLaterReward reports whether a transaction is the reward of a block above the view's height.
func (v *View) isLaterReward(item rpc.Account) bool {
	at := placeOf(item)
	return at.Height > v.Height && at.Position == 0
}

// ownPayments returns the ids of those payments that pay the wallet, or spend its coins.
func (v *View) ownPayments(txs []*chain.Tx) map[chain.Hash]bool {
	ids := map[chain.Hash]bool{}
	for _, tx := range txs {
		if spent, received := v.amountsOf(tx); spent+received > 0 {
			ids[tx.ID()] = true
		}
	}
	return ids
}
