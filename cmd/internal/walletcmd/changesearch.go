package walletcmd

import (
	"cmp"
	"slices"
	"sort"

	"cairn/chain"
	"cairn/cmd/internal/localwallet"
	"cairn/node/mempool"
)

// maxChangeTries limits the number of steps of a changeSearch.
const maxChangeTries = 10_000

// A changeSearch is a branch and bound search for the unconfirmed coins that complete a payment at the lowest cost,
// which is the fee for its size and for its ancestors. Each level includes or omits one coin. The largest confirmed
// coins pay the rest.
type changeSearch struct {
	changeSelector
	due       chain.Amount   // sum of the payment's outputs
	confirmed []chain.Amount // for each number that fits into a payment, the value of that many of the largest coins
	tries     int            // number of steps that the search may still take

	best     draft        // has no payments until one is found
	bestCost chain.Amount // chain.MaxAmount until then
}

// findCheapest returns the cheapest payment that a changeSearch finds. If it finds none, ok is false.
func (s changeSelector) findCheapest() (_ draft, ok bool) {
	search := changeSearch{changeSelector: s, due: sumOutputs(s.request.To), tries: maxChangeTries, bestCost: chain.MaxAmount}
	search.confirmed = search.sumLargestConfirmed()
	search.tryCombinations(nil, search.candidates())
	return search.best, len(search.best.payments) > 0
}

func (s *changeSearch) sumLargestConfirmed() []chain.Amount {
	coins := slices.DeleteFunc(slices.Clone(s.request.Coins), func(c chain.Coin) bool { return !s.isSpendable(c) })
	slices.SortFunc(coins, func(a, b chain.Coin) int { return cmp.Compare(b.Value, a.Value) })
	sums := []chain.Amount{0}
	for i := 0; i < len(coins) && s.minSize(i+1) <= s.maxSize(); i++ {
		sums = append(sums, sums[i]+coins[i].Value)
	}
	return sums
}

// candidates returns the change that the payment can spend. The coins that pay the most of it for their cost come
// first, so that a search that runs out of steps has a good result.
func (s *changeSearch) candidates() (coins []chain.Coin) {
	yields := map[chain.OutPoint]float64{}
	for _, c := range s.change {
		if alone := []chain.Coin{c}; s.isSpendable(c) && s.fitsLimits(alone, s.minSize(1)) {
			coins = append(coins, c)
			yields[c.OutPoint] = float64(min(c.Value, s.due)) / float64(s.feeFor(1)+s.backlog.ancestorFee(parentsOf(alone)))
		}
	}
	slices.SortStableFunc(coins, func(a, b chain.Coin) int { return cmp.Compare(yields[b.OutPoint], yields[a.OutPoint]) })
	return coins
}

// tryCombinations adds combinations of the remaining coins to the taken ones.
func (s *changeSearch) tryCombinations(taken, remaining []chain.Coin) {
	reachable := s.confirmed[len(s.confirmed)-1] + sumCoins(taken) + sumCoins(remaining)
	leastCost := s.backlog.ancestorFee(parentsOf(taken)) + s.feeFor(len(taken)+1)
	for i, c := range remaining {
		s.tries--
		if s.tries < 0 || reachable < s.due+leastCost || leastCost >= s.bestCost {
			return
		}
		reachable -= c.Value
		if more := append(slices.Clip(taken), c); s.fitsLimits(more, s.minSize(len(more))) {
			s.saveIfBest(more)
			s.tryCombinations(more, remaining[i+1:])
		}
	}
}

// saveIfBest saves the payment that spends the given change, if there is one, and it is the cheapest so far. It
// computes the cost first, because building a payment from many coins is slow.
func (s *changeSearch) saveIfBest(change []chain.Coin) {
	have, ancestorFee := sumCoins(change), s.backlog.ancestorFee(parentsOf(change))
	costWith := func(confirmed int) chain.Amount { return ancestorFee + s.feeFor(len(change)+confirmed) }
	needed := sort.Search(len(s.confirmed), func(n int) bool { return have+s.confirmed[n] >= s.due+costWith(n) })
	if needed == len(s.confirmed) || costWith(needed) >= s.bestCost {
		return
	}
	if size := s.minSize(len(change) + needed); size > s.maxSize() || !s.fitsLimits(change, size) {
		return
	}
	if d, err := s.buildFrom(change); err == nil && d.ancestorFee <= ancestorFee {
		s.best = d
		s.bestCost = costWith(needed)
	}
}

func (s *changeSearch) isSpendable(c chain.Coin) bool {
	return s.request.Params.Mature(c, s.request.Height) && !localwallet.IsDust(c.Value, s.request.FeeRate)
}

// feeFor returns the fee for the payment's own size, if it has the given number of inputs, and no change output.
func (s *changeSearch) feeFor(inputs int) chain.Amount {
	return mempool.FeeRate(s.request.FeeRate).Fee(s.minSize(inputs))
}

func (s *changeSearch) maxSize() int { return mempool.Config{}.ForNetwork(s.request.Params).MaxTxSize }

func sumCoins(coins []chain.Coin) (sum chain.Amount) {
	for _, c := range coins {
		sum += c.Value
	}
	return sum
}
