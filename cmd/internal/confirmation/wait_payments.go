package confirmation

import (
	"cmp"
	"context"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// paymentReader reads the payments to a payee, without mining rewards. A miner's address can have millions of those, so
// it reads each history only back to the previous call. Only the newest pages include rewards, because one of them may
// mark how far that call has read.
type paymentReader struct {
	payee     payee
	histories map[string]history
}

// A payee owns one address, or a wallet.
type payee interface {
	// addresses returns those at which it expects payments. It is called for each query, because a wallet gets new ones.
	addresses() ([]string, error)
	// complete adds the amounts that the histories of those addresses lack to their merged payments.
	complete(ctx context.Context, node *rpc.Client, payments []rpc.Account) ([]rpc.Account, error)
}

type singleAddress string

func (a singleAddress) addresses() ([]string, error) { return []string{string(a)}, nil }

func (a singleAddress) complete(_ context.Context, _ *rpc.Client, payments []rpc.Account) ([]rpc.Account, error) {
	return payments, nil
}

// gain returns the amount that a transaction brings from outside. The payee's own coins do not count again if it moves
// them, or gets change.
func gain(p rpc.Account) rpc.Amount { return p.Received - min(p.Spent, p.Received) }

// history is the part of an address's history that has been read.
type history struct {
	payments []rpc.Account // newest first
	newest   *rpc.Account  // newest confirmed transaction of any kind; nil if there is none
}

// firstPage is the number of confirmed transactions that are requested first. That usually covers all
// that are new since the previous call of read.
const firstPage = 20

// read returns the payments with a gain, newest first. A payment to several of the addresses is listed once.
func (r *paymentReader) read(ctx context.Context, node *rpc.Client) ([]rpc.Account, error) {
	addresses, err := r.payee.addresses()
	if err != nil {
		return nil, err
	}
	var all []rpc.Account
	for part := range slices.Chunk(addresses, rpc.MaxBatch) {
		pages, calls := make([][]rpc.Account, len(part)), make([]rpc.BatchCall, len(part))
		for i, a := range part {
			calls[i] = rpc.BatchCall{Method: "getaddresshistory", Params: []any{a, firstPage}, Out: &pages[i]}
		}
		if err := nodeclient.CallAll(ctx, node, calls); err != nil {
			return nil, err
		}
		for i, a := range part {
			h, err := r.histories[a].updated(ctx, node, a, pages[i])
			if err != nil {
				return nil, err
			}
			r.histories[a], all = h, append(all, h.payments...)
		}
	}
	all, err = r.payee.complete(ctx, node, mergePayments(all))
	return slices.DeleteFunc(all, func(p rpc.Account) bool { return gain(p) == 0 }), err
}

// updated returns the present history of an address, given its first page.
func (h history) updated(ctx context.Context, node *rpc.Client, address string, page []rpc.Account) (next history, err error) {
	for size := firstPage; ; size = historyPage {
		var last rpc.Account
		for _, last = range page {
			if last.Block != nil && next.newest == nil {
				next.newest = new(last)
			}
			if h.endsWith(last) {
				next.payments = append(next.payments, h.confirmedPayments(last.Confirmations)...)
				return next, nil
			}
			if last.Received > 0 && !isReward(last) {
				next.payments = append(next.payments, last)
			}
		}
		if len(page) < size || last.Height == nil || last.Position == nil {
			return next, nil
		}
		page, err = h.nextPage(ctx, node, address, rpc.Place{Height: *last.Height, Position: *last.Position})
		if err != nil {
			return next, err
		}
	}
}

// nextPage continues a history below a place. It includes rewards only if h.newest is near, because finding that spares
// the node a search through all older ones.
func (h history) nextPage(ctx context.Context, node *rpc.Client, address string, below rpc.Place) ([]rpc.Account, error) {
	if h.endsShortlyBelow(below.Height) {
		return nodeclient.Call[[]rpc.Account](ctx, node, "getaddresshistory", address, historyPage, below.Height, below.Position)
	}
	return nodeclient.FetchPaymentPage(ctx, node, address, historyPage, below)
}

func (h history) endsShortlyBelow(height uint64) bool {
	if h.newest == nil || h.newest.Height == nil {
		return false
	}
	end := *h.newest.Height
	return end <= height && height < end+historyPage
}

// endsWith reports whether a transaction is the newest confirmed one of h, in the same block. The older ones are then
// unchanged too.
func (h history) endsWith(tx rpc.Account) bool {
	return h.newest != nil && tx.Block != nil && tx.Tx == h.newest.Tx && *tx.Block == *h.newest.Block
}

// confirmedPayments returns the confirmed payments, now that h.newest has the given number of confirmations.
func (h history) confirmedPayments(confirmations int64) (list []rpc.Account) {
	for _, p := range h.payments {
		if p.Block != nil {
			p.Confirmations += confirmations - h.newest.Confirmations
			list = append(list, p)
		}
	}
	return list
}

func isReward(p rpc.Account) bool { return p.Position != nil && *p.Position == 0 }

// mergePayments sorts the payments to several addresses, newest first, and sums each transaction's outputs.
func mergePayments(all []rpc.Account) (merged []rpc.Account) {
	slices.SortStableFunc(all, func(a, b rpc.Account) int { return compareArrival(b, a) })
	index := map[chain.Hash]int{}
	for _, p := range all {
		if i, seen := index[p.Tx]; seen {
			merged[i].Received += p.Received
			continue
		}
		index[p.Tx], merged = len(merged), append(merged, p)
	}
	return merged
}

// compareArrival orders transactions by their place in the chain. Unconfirmed ones follow, by time.
func compareArrival(a, b rpc.Account) int {
	switch {
	case a.Block != nil && b.Block != nil:
		return cmp.Or(cmp.Compare(*a.Height, *b.Height), cmp.Compare(*a.Position, *b.Position))
	case a.Block != nil:
		return -1
	case b.Block != nil:
		return 1
	}
	return cmp.Compare(a.Time, b.Time)
}
