package walletview

import (
	"context"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// maxLaterRewards is the number of rewards that an address may get during a reading. From then on, the node adds them
// to its sum, from which a reading cannot omit them. Fewer blocks suffice to make a sum include rewards
// that were immature at the start: 102 minus the maturity, but at least one.
const maxLaterRewards = 100

// compareWithNode reports whether the node's changes since the view's tip have made the view inconsistent. held is the
// node's current list of held payments. For counted, see compareWithHistory.
func (v *View) compareWithNode(ctx context.Context, changed changes, held []*chain.Tx, counted map[chain.Hash]bool) (inconsistency, error) {
	if !maps.Equal(v.ownPayments(v.held), v.ownPayments(held)) {
		return paymentChanged, nil
	}
	list := slices.DeleteFunc(v.allAddresses(), func(a *address) bool { return !a.pooled && !changed.contains(a) })
	pages := make([][]rpc.Account, len(list))
	calls := make([]rpc.BatchCall, len(list))
	for i, a := range list {
		calls[i] = rpc.BatchCall{Method: "getaddresshistory", Params: []any{v.Params.FormatAddress(a.key), maxLaterRewards + 1}, Out: &pages[i]}
	}
	if err := nodeclient.CallAll(ctx, v.Node, calls); err != nil {
		return consistent, err
	}
	for i, a := range list {
		if found := v.compareWithHistory(a, pages[i], counted); found != consistent {
			return found, nil
		}
	}
	return consistent, nil
}

// compareWithHistory compares what the view knows about an address with the newest page of its history. counted
// contains the waiting payments that the result includes through any address.
func (v *View) compareWithHistory(a *address, page []rpc.Account, counted map[chain.Hash]bool) inconsistency {
	var remaining, laterRewards, laterPayments int
	for _, item := range page {
		switch {
		case item.Height != nil && *item.Height <= v.Height:
			continue
		case v.isLaterReward(item):
			laterRewards++
			continue
		case !v.tolerates(a, item, counted):
			return paymentChanged
		case item.Height != nil:
			laterPayments++
		}
		if a.waiting[item.Tx] {
			remaining++
		}
	}
	switch {
	case remaining != len(a.waiting): // a payment has left, and its replacement may be counted too
		return paymentChanged
	case len(a.payments) > 0 && a.payments[0].Height > v.Height: // the coins are those of a later block
		return paymentChanged
	case laterRewards > maxLaterRewards, v.isSumAhead(a):
		return tooManyBlocks
	case laterRewards+laterPayments > maxLaterRewards: // the page may lack some of them
		return paymentChanged
	}
	return consistent
}

// tolerates reports whether the view may stand beside a payment of an address that waits, or is in a later block. Each
// payment must count wholly or not at all. Their order is not checked: of two that arrive during the reading, the later
// may count without the earlier. A stricter rule would repeat most readings of a busy wallet.
func (v *View) tolerates(a *address, payment rpc.Account, counted map[chain.Hash]bool) bool {
	switch {
	case a.waiting[payment.Tx] && payment.Height == nil: // it is unchanged
		return true
	case v.hasLedger: // its answers may include the change
		return false
	case a.waiting[payment.Tx]: // it has been confirmed since
		return true
	case counted[payment.Tx]: // it would count only in part
		return false
	case v.maySpend && payment.Spent > 0: // a copy of the wallet has spent a coin
		return false
	}
	return true
}

// waitingIn returns the ids of the payments in the mempool that some views contain.
func waitingIn(views []*View) map[chain.Hash]bool {
	ids := map[chain.Hash]bool{}
	for _, v := range views {
		for _, a := range v.allAddresses() {
			maps.Copy(ids, a.waiting)
		}
	}
	return ids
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
