package walletview

import (
	"context"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// sumOf explains a party's total by its transactions above a height. It returns nil if there are more than maxSummed,
// or if a waiting payment has just been replaced.
func (t *Tracker) sumOf(ctx context.Context, h holdings, since uint64) (*rpc.BalanceSum, error) {
	if since > h.wallet.Height || h.wallet.Height-since > maxSummed {
		return nil, nil
	}
	f := h.waitingFlows()
	if err := t.addConfirmedFlows(ctx, f, h, since); err != nil || len(f) > maxSummed {
		return nil, err
	}
	if err := t.fetchFees(ctx, f); nodeclient.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	s := &rpc.BalanceSum{Since: since}
	for _, v := range h.views() {
		s.Total += v.Balance().Total
	}
	for id, tx := range f {
		switch {
		case tx.isReward:
			s.Mined += tx.received
		case tx.received >= tx.spent:
			s.Got += tx.received - tx.spent
		default:
			fee := min(t.fees[id], tx.spent-tx.received) // others may have contributed coins
			s.Fees += fee
			s.Paid += tx.spent - tx.received - fee
		}
	}
	s.Start = s.Total + s.Paid + s.Fees - s.Got - s.Mined
	return s, nil
}

const (
	maxSummed = 500            // maximum number of blocks, and of a party's transactions, in a sum
	keptFees  = 16 * maxSummed // Tracker.fees is cleared at this size
)

// A flow is what one transaction pays to a party, and spends of its coins.
type flow struct {
	received, spent rpc.Amount
	isReward        bool
}

// flows contains a party's flows, by transaction.
type flows map[chain.Hash]*flow

func (f flows) of(id chain.Hash) *flow {
	if f[id] == nil {
		f[id] = &flow{}
	}
	return f[id]
}

// waitingFlows returns the flows of unconfirmed payments. They come from the same coins as the total, so the two agree
// although the mempool changes.
func (h holdings) waitingFlows() flows {
	f := flows{}
	for _, v := range h.views() {
		for _, c := range v.Coins {
			if !c.Confirmed {
				f.of(c.Tx).received += rpc.Amount(c.Value)
			}
			if c.SpentBy != nil {
				f.of(*c.SpentBy).spent += rpc.Amount(c.Value)
			}
		}
	}
	return f
}

// activeSince returns the addresses that blocks above a height can involve.
func (h holdings) activeSince(since uint64) (list []chain.Address) {
	for _, v := range h.views() {
		for _, a := range v.allAddresses() {
			if a.newest.Height > since {
				list = append(list, a.key)
			}
		}
	}
	return list
}

// addConfirmedFlows adds the flows in the blocks above a height. It stops once there are more than maxSummed.
func (t *Tracker) addConfirmedFlows(ctx context.Context, f flows, h holdings, since uint64) error {
	const fewPayments = 16
	size := int(h.wallet.Height-since) + fewPayments // one page for most addresses, without their old rewards
	pageOf := func(address any, below rpc.Place) rpc.BatchCall {
		return rpc.BatchCall{Method: "getaddresshistory", Params: []any{address, size, below.Height, below.Position}, Out: new([]rpc.Account)}
	}
	var queue []rpc.BatchCall
	for _, a := range h.activeSince(since) {
		queue = append(queue, pageOf(t.Params.FormatAddress(a), rpc.Place{Height: h.wallet.Height + 1}))
	}
	for len(queue) > 0 && len(f) <= maxSummed {
		batch := queue[:min(len(queue), rpc.MaxBatch)]
		queue = queue[len(batch):]
		if err := nodeclient.CallAll(ctx, t.Node, batch); err != nil {
			return err
		}
		for _, c := range batch {
			page := slices.DeleteFunc(*c.Out.(*[]rpc.Account), func(item rpc.Account) bool { return placeOf(item).Height <= since })
			f.addPage(page)
			if len(page) == size {
				queue = append(queue, pageOf(c.Params[0], placeOf(page[size-1])))
			}
		}
	}
	return nil
}

func (f flows) addPage(confirmed []rpc.Account) {
	for _, item := range confirmed {
		tx := f.of(item.Tx)
		tx.received += item.Received
		tx.spent += item.Spent
		tx.isReward = placeOf(item).Position == 0
	}
}

// fetchFees requests the fees of a party's own payments, unless they are known.
func (t *Tracker) fetchFees(ctx context.Context, f flows) error {
	if t.fees == nil || len(t.fees) >= keptFees {
		t.fees = map[chain.Hash]rpc.Amount{}
	}
	var calls []rpc.BatchCall
	for id, tx := range f {
		if _, known := t.fees[id]; tx.spent > 0 && !known {
			calls = append(calls, rpc.BatchCall{Method: "getrawtransaction", Params: []any{id, 1}, Out: new(rpc.Tx)})
		}
	}
	err := nodeclient.CallAll(ctx, t.Node, calls)
	for _, c := range calls {
		if tx := c.Out.(*rpc.Tx); tx.Fee != nil {
			t.fees[tx.ID] = *tx.Fee
		}
	}
	return err
}
