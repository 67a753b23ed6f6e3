package walletcmd

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/walletview"
	"cairn/mempool"
	"cairn/rpc"
	"cairn/wallet"
)

// buildWithPendingChange returns a payment that may also spend the change of this wallet's unconfirmed payments, as far
// as the mempool's limits allow it.
func (s *spender) buildWithPendingChange(r wallet.Request) ([]wallet.Payment, error) {
	change, err := s.pendingChangeCoins(r.Height)
	if err != nil {
		return nil, err
	}
	pool, err := s.fetchAncestors(change)
	if err != nil {
		return nil, err
	}
	search := changeSearch{request: r, pool: pool, tries: maxChangeTries}
	list, offered, err := search.run(change)
	err = s.explainShortfall(err, func(c walletview.Coin) bool {
		return slices.ContainsFunc(offered, func(o chain.Coin) bool { return o.OutPoint == c.OutPoint })
	})
	if errors.Is(err, wallet.ErrNotEnough) && len(offered) < len(change) {
		err = fmt.Errorf("%w (%w)", err, errLongChain)
	}
	return list, err
}

var errLongChain = fmt.Errorf("%s: the mempool admits at most %d payments or %d bytes that depend on each other; wait for a block",
	mempool.LongChain, mempool.DefaultMaxAncestors, mempool.DefaultMaxFamily)

// pendingChangeCoins returns the unspent coins that the wallet's own unconfirmed payments create, largest first. It
// gives them the height of the next block.
func (s *spender) pendingChangeCoins(next uint64) (change []chain.Coin, err error) {
	ledger, err := s.Ledger(s.env.Context())
	if err != nil {
		return nil, err
	}
	for _, c := range s.Coins {
		if c.Confirmed || c.Held || c.SpentBy != nil {
			continue
		}
		parent, err := ledger.Tx(c.Tx)
		if err != nil {
			return nil, err
		}
		if s.Made(parent) {
			c.Height = next
			change = append(change, c.Coin)
		}
	}
	slices.SortStableFunc(change, func(a, b chain.Coin) int { return cmp.Compare(b.Value, a.Value) })
	return change, nil
}

// fetchAncestors requests the mempool entries of the payments that created the coins, and of all their ancestors.
func (s *spender) fetchAncestors(coins []chain.Coin) (poolEntries, error) {
	pool := poolEntries{}
	var calls []rpc.BatchCall
	own, ancestors := make([]rpc.PoolEntry, len(coins)), make([]poolEntries, len(coins))
	for i, c := range coins {
		calls = append(calls,
			rpc.BatchCall{Method: "getmempoolentry", Params: []any{c.Tx}, Out: &own[i]},
			rpc.BatchCall{Method: "getmempoolancestors", Params: []any{c.Tx, true}, Out: &ancestors[i]})
	}
	if err := s.Node.CallBatch(s.env.Context(), calls); err != nil {
		return nil, err
	}
	for i, c := range coins {
		err := cmp.Or(calls[2*i].Err, calls[2*i+1].Err)
		switch {
		case cmdutil.IsRefusal(err): // a block has just confirmed the payment, or the node lacks the method
		case err != nil:
			return nil, err
		default:
			pool[c.Tx] = own[i]
			maps.Copy(pool, ancestors[i])
		}
	}
	return pool, nil
}

// poolEntries is a part of a node's mempool, by transaction id.
type poolEntries map[chain.Hash]rpc.PoolEntry

// withinLimits reports whether the mempool's limits allow new transactions, with the given number and total size, to
// spend outputs of the given transactions.
func (p poolEntries) withinLimits(parents []chain.Hash, count, size int) bool {
	seen, bytes := map[chain.Hash]bool{}, size
	for queue := slices.Clone(parents); len(queue) > 0; queue = queue[1:] {
		e, pooled := p[queue[0]]
		if !pooled || seen[queue[0]] {
			continue
		}
		seen[queue[0]], bytes = true, bytes+e.Size
		if len(seen) >= mempool.DefaultMaxAncestors || bytes > mempool.DefaultMaxFamily ||
			e.DescendantCount+count > mempool.DefaultMaxDescendants || e.DescendantSize+size > mempool.DefaultMaxFamily {
			return false
		}
		queue = append(queue, e.Depends...)
	}
	return true
}

// maxChangeTries limits the number of steps of a changeSearch.
const maxChangeTries = 10_000

// changeSearch looks for unconfirmed coins that complete a payment, and that the mempool allows it to spend together.
// Like the wallet's own search, it includes or omits one coin at each level, starting with the largest.
type changeSearch struct {
	request wallet.Request // its coins are the confirmed ones
	pool    poolEntries
	tries   int // number of steps that the search may still take
}

// run returns the payments, and the unconfirmed coins from which they were built. If there are none, the error
// describes the largest coins that can be spent together. change must be sorted by value, largest first.
func (s *changeSearch) run(change []chain.Coin) (list []wallet.Payment, offered []chain.Coin, err error) {
	for _, c := range change {
		if s.fitsMempoolLimits(append(offered, c)) {
			offered = append(offered, c)
		}
	}
	list, err = s.buildPayments(offered)
	if !errors.Is(err, wallet.ErrNotEnough) && !errors.Is(err, errLongChain) {
		return list, offered, err
	}
	usable := slices.DeleteFunc(slices.Clone(change), func(c chain.Coin) bool { return !s.fitsMempoolLimits([]chain.Coin{c}) })
	_, impossible := buildPayments(s.requestWithCoins(usable))
	if errors.Is(impossible, wallet.ErrNotEnough) {
		return nil, offered, err
	}
	if list, taken := s.tryCombinations(nil, usable); list != nil {
		return list, taken, nil
	}
	return nil, offered, err
}

// tryCombinations adds combinations of the remaining coins to the taken ones, and returns the first that pays.
func (s *changeSearch) tryCombinations(taken, remaining []chain.Coin) ([]wallet.Payment, []chain.Coin) {
	for i, c := range remaining {
		s.tries--
		if s.tries < 0 || !s.coversPayment(taken, remaining[i:]) {
			break
		}
		more := append(slices.Clip(taken), c)
		if !s.fitsMempoolLimits(more) {
			continue
		}
		if s.coversPayment(more, nil) {
			list, err := s.buildPayments(more)
			if err == nil {
				return list, more
			}
		}
		if list, all := s.tryCombinations(more, remaining[i+1:]); list != nil {
			return list, all
		}
	}
	return nil, nil
}

// coversPayment reports whether the confirmed coins and the given ones are worth more than the payment without its fee.
func (s *changeSearch) coversPayment(taken, more []chain.Coin) bool {
	var have chain.Amount
	for _, coins := range [][]chain.Coin{s.request.Coins, taken, more} {
		for _, c := range coins {
			have += c.Value
		}
	}
	return have >= s.request.To[0].Value
}

// fitsMempoolLimits reports whether the mempool admits the smallest payment that spends all the given coins.
func (s *changeSearch) fitsMempoolLimits(coins []chain.Coin) bool {
	parents := make([]chain.Hash, len(coins))
	for i, c := range coins {
		parents[i] = c.Tx
	}
	return s.pool.withinLimits(parents, 1, chain.TxSize(len(coins), 1, len(s.request.Memo)))
}

// requestWithCoins returns the request with further coins.
func (s *changeSearch) requestWithCoins(change []chain.Coin) wallet.Request {
	r := s.request
	r.Coins = slices.Concat(r.Coins, change)
	return r
}

// buildPayments builds the payments from the confirmed coins and the given ones. It returns errLongChain if the mempool
// would refuse them.
func (s *changeSearch) buildPayments(change []chain.Coin) ([]wallet.Payment, error) {
	list, err := buildPayments(s.requestWithCoins(change))
	if err != nil {
		return nil, err
	}
	var parents []chain.Hash
	size := 0
	for _, p := range list {
		size += p.Size
		for _, in := range p.Tx.Inputs {
			parents = append(parents, in.Prev.Tx)
		}
	}
	if !s.pool.withinLimits(parents, len(list), size) {
		return nil, errLongChain
	}
	return list, nil
}
