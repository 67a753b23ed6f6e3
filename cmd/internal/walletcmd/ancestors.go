package walletcmd

import (
	"cmp"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/node/mempool"
	"cairn/rpc"
)

// fetchAncestors requests the mempool entries of the given transactions, and of all their ancestors.
func (s *spender) fetchAncestors(parents []chain.Hash) (poolEntries, error) {
	pool := poolEntries{}
	var calls []rpc.BatchCall
	own, ancestors := make([]rpc.PoolEntry, len(parents)), make([]poolEntries, len(parents))
	for i, id := range parents {
		calls = append(calls,
			rpc.BatchCall{Method: "getmempoolentry", Params: []any{id}, Out: &own[i]},
			rpc.BatchCall{Method: "getmempoolancestors", Params: []any{id, true}, Out: &ancestors[i]})
	}
	if err := s.Node.CallBatch(s.env.Context(), calls); err != nil {
		return nil, err
	}
	for i, id := range parents {
		err := cmp.Or(calls[2*i].Err, calls[2*i+1].Err)
		switch {
		case nodeclient.IsRefusal(err): // a block has just confirmed the payment
		case err != nil:
			return nil, err
		default:
			pool[id] = own[i]
			maps.Copy(pool, ancestors[i])
		}
	}
	return pool, nil
}

// parentsOf returns the ids of the transactions that created the coins.
func parentsOf(coins []chain.Coin) []chain.Hash {
	ids := make([]chain.Hash, len(coins))
	for i, c := range coins {
		ids[i] = c.Tx
	}
	return ids
}

// poolEntries is a part of a node's mempool, by transaction id.
type poolEntries map[chain.Hash]rpc.PoolEntry

// withAncestors returns the entries of the given transactions, and of their ancestors.
func (p poolEntries) withAncestors(ids ...chain.Hash) poolEntries {
	return p.reachable(ids, func(e rpc.PoolEntry) []chain.Hash { return e.Depends })
}

// withDescendants returns the entries of the given transactions, and of their descendants.
func (p poolEntries) withDescendants(ids ...chain.Hash) poolEntries {
	return p.reachable(ids, func(e rpc.PoolEntry) []chain.Hash { return e.SpentBy })
}

func (p poolEntries) reachable(ids []chain.Hash, next func(rpc.PoolEntry) []chain.Hash) poolEntries {
	found := poolEntries{}
	for queue := slices.Clone(ids); len(queue) > 0; queue = queue[1:] {
		e, isPooled := p[queue[0]]
		if _, seen := found[queue[0]]; isPooled && !seen {
			found[queue[0]] = e
			queue = append(queue, next(e)...)
		}
	}
	return found
}

func (p poolEntries) total() mempool.Package {
	sum := mempool.Package{Count: len(p)}
	for _, e := range p {
		sum.Bytes += e.Size
		sum.Fee += chain.Amount(e.Fees.Base)
	}
	return sum
}

// withinLimits reports whether the mempool's limits allow new transactions, with the given number and total size, to
// spend outputs of the given transactions.
func (p poolEntries) withinLimits(parents []chain.Hash, count, size int) bool {
	ancestors := p.withAncestors(parents...)
	for _, e := range ancestors {
		if e.DescendantCount+count > mempool.DefaultMaxDescendants || e.DescendantSize+size > mempool.DefaultMaxFamily {
			return false
		}
	}
	if len(ancestors) == 0 {
		return true
	}
	return len(ancestors) < mempool.DefaultMaxAncestors && ancestors.total().Bytes+size <= mempool.DefaultMaxFamily
}

// withinLimitsInsteadOf is like withinLimits for one transaction that replaces a descendant of all entries.
func (p poolEntries) withinLimitsInsteadOf(old rpc.PoolEntry, parents []chain.Hash, size int) bool {
	after := poolEntries{}
	for id, e := range p {
		e.DescendantCount -= old.DescendantCount
		e.DescendantSize -= old.DescendantSize
		after[id] = e
	}
	return after.withinLimits(parents, 1, size)
}

// A backlog contains the unconfirmed payments that miners leave out as long as they can fill their blocks at a fee
// rate. A payment that descends from them is mined at that rate only if it also pays what they lack (child pays for
// parent). The zero value is an empty backlog.
//
// `cairn send` and `cairn bump` add that shortfall to the fee; `cairn cancel` never does. Nothing is added if:
//   - the user has chosen a --fee-rate, even in a setting;
//   - the wallet cannot afford it;
//   - the fee would exceed 10 % of the amount, without --allow-high-fee;
//   - it would not help, because the payment and its ancestors do not fit into one block.
type backlog struct {
	entries   poolEntries
	rate      mempool.FeeRate
	blockRoom int // in bytes
}

// newBacklog selects packages like mempool.Pool.Select, until the best one pays less than the rate, and keeps the
// others. A surplus of the selected payments does not help these, because it is mined without them.
func newBacklog(pool poolEntries, rate chain.Amount, p *chain.Params) backlog {
	b := backlog{entries: maps.Clone(pool), rate: mempool.FeeRate(rate), blockRoom: mempool.BlockRoom(p)}
	rates := map[chain.Hash]mempool.FeeRate{} // of each entry with its remaining ancestors, if that is at least b.rate
	for changed := pool; ; {
		for id := range changed {
			if rates[id] = b.entries.withAncestors(id).total().Rate(); rates[id] < b.rate {
				delete(rates, id)
			}
		}
		if len(rates) == 0 {
			return b
		}
		mined := slices.Collect(maps.Keys(b.entries.withAncestors(highestRate(rates))))
		changed = b.entries.withDescendants(mined...)
		for _, id := range mined {
			delete(b.entries, id)
			delete(rates, id)
			delete(changed, id)
		}
	}
}

// highestRate returns the id with the highest fee rate. Of several, it returns the lowest, as miners do.
func highestRate(rates map[chain.Hash]mempool.FeeRate) chain.Hash {
	return slices.MaxFunc(slices.Collect(maps.Keys(rates)), func(a, b chain.Hash) int {
		return cmp.Or(cmp.Compare(rates[a], rates[b]), b.Compare(a))
	})
}

// ancestorFee returns what a payment with the given parents must add to its own fee.
func (b backlog) ancestorFee(parents []chain.Hash) chain.Amount {
	ancestors := b.entries.withAncestors(parents...).total()
	need := b.rate.Fee(ancestors.Bytes)
	return need - min(need, ancestors.Fee)
}

// fitsBlock reports whether one block has room for a payment of the given size and its ancestors in the backlog. If
// not, no fee of the payment helps them.
func (b backlog) fitsBlock(parents []chain.Hash, size int) bool {
	ancestors := b.entries.withAncestors(parents...).total()
	return ancestors.Count == 0 || ancestors.Bytes+size <= b.blockRoom
}

// formatAncestorFee returns the words that follow a fee if it includes an amount for ancestors, or else "".
func formatAncestorFee(fee rpc.Amount) string {
	return valuetext.Unless(fee == 0, ", including "+fee.Text()+" for its waiting ancestors")
}
