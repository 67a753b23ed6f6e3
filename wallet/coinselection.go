package wallet

import (
	"fmt"

	"cairn/chain"
)

// maxTries limits the number of steps in the search for a selection without change, like TOTAL_TRIES in Bitcoin Core.
const maxTries = 100_000

// consolidationBudget is how much more a selection without change may cost than the largest coins, in grains. It pays
// for three inputs at the minimum relay fee, so that a wallet spends its small coins while that is cheap.
const consolidationBudget = 420

// BuriedDepth is the number of confirmations from which no reorganisation is expected to undo a transaction.
const BuriedDepth = 100

// selectCoins selects the coins for a payment that must pay the given amount besides the fee for its size. It takes
// the largest coins, and exchanges the rewards among them for older coins. It prefers the cheapest selection without
// change that branch and bound finds, unless that costs over consolidationBudget more, or spends a newer reward.
func (r *Request) selectCoins(coins []chain.Coin, due chain.Amount) ([]chain.Coin, error) {
	coins = r.coinsWorthSpending(coins)
	plain, err := r.selectLargestFirst(coins, due)
	if r.All {
		return plain, err
	}
	s := coinSearch{r: r, due: due, coins: coins, tries: maxTries, maxFee: chain.MaxAmount}
	if err == nil {
		plain = r.avoidYoungRewards(coins, len(plain), 0, func(older []chain.Coin) bool {
			return cappedSum(0, older) >= due+r.feeForSize(r.txSize(len(older), len(r.To)))
		})
		s.coins = withoutRewardsAbove(coins, newestReward(plain))
		s.maxFee = r.selectionCost(plain, due) + consolidationBudget
	}
	if exact, found := s.run(); found {
		return exact, nil
	}
	return plain, err
}

// avoidYoungRewards returns the first n coins, but exchanges the rewards among them for the oldest coins with which
// isEnough still holds. If a reward remains that is not buried, it takes one coin more, provided that the newest reward
// is then older. coins must be sorted by value, largest first. spent is the number of the transaction's other inputs.
//
// Fees tend to make the newest reward the largest coin. A fork that undoes a reward rules out the payments that spend
// it, whereas the payment that has created any other coin returns to the mempool.
func (r *Request) avoidYoungRewards(coins []chain.Coin, n, spent int, isEnough func([]chain.Coin) bool) []chain.Coin {
	largest, others := coins[:n], coins[n:]
	best := largest
	lowerNewestReward := func(count int) {
		for low, high := uint64(0), newestReward(best); low < high; {
			middle := low + (high-low)/2
			older := fillWithOlder(withoutRewardsAbove(largest, middle), others, count, middle)
			if len(older) == count && isEnough(older) {
				best = older
				high = middle
			} else {
				low = middle + 1
			}
		}
	}
	lowerNewestReward(n)
	isYoung := newestReward(best)+BuriedDepth > r.Height
	hasRoom := r.txSize(spent+n+1, len(r.To)+1) <= r.maxSize()
	if isYoung && hasRoom && !r.FewestInputs {
		lowerNewestReward(n + 1)
	}
	return best
}

// fillWithOlder appends the first of the other coins that are not above a height, until count coins are selected or
// none is left.
func fillWithOlder(selected, others []chain.Coin, count int, height uint64) []chain.Coin {
	for i := 0; i < len(others) && len(selected) < count; i++ {
		if others[i].Height <= height {
			selected = append(selected, others[i])
		}
	}
	return selected
}

func withoutRewardsAbove(coins []chain.Coin, height uint64) (kept []chain.Coin) {
	for _, c := range coins {
		if !c.Coinbase || c.Height <= height {
			kept = append(kept, c)
		}
	}
	return kept
}

// newestReward returns the height of the newest reward among some coins, or 0 if there is none.
func newestReward(coins []chain.Coin) (height uint64) {
	for _, c := range coins {
		if c.Coinbase {
			height = max(height, c.Height)
		}
	}
	return height
}

// Dust summarises coins that are worth no more than the fee of spending them.
type Dust struct {
	Coins int
	Value chain.Amount // total value of the coins
}

// String returns the number and value of the coins, and says why they are not spent.
func (d Dust) String() string {
	if d.Coins == 1 {
		return fmt.Sprintf("%v CRN in 1 coin that is not worth the fee of spending it", d.Value.Text())
	}
	return fmt.Sprintf("%v CRN in %d coins that are not worth the fee of spending them", d.Value.Text(), d.Coins)
}

// DustIn summarises the coins that are dust at the given fee rate, in grains per 1000 bytes.
func DustIn(coins []chain.Coin, rate chain.Amount) (d Dust) {
	r := Request{FeeRate: rate}
	for _, c := range coins {
		if !r.isWorthSpending(c) {
			d = d.plus(c)
		}
	}
	return d
}

// isWorthSpending reports whether a coin is worth more than the fee of spending it.
func (r *Request) isWorthSpending(c chain.Coin) bool { return c.Value > r.feeForSize(inputSize) }

// coinsWorthSpending returns the coins that are worth more than the fee of spending them. coins must be sorted by
// value, largest first.
func (r *Request) coinsWorthSpending(coins []chain.Coin) []chain.Coin {
	n := 0
	for n < len(coins) && r.isWorthSpending(coins[n]) {
		n++
	}
	return coins[:n]
}

// selectionCost returns the fee of a selection, including any excess that goes to the miner. If the selection needs
// change, it adds the fee for spending that later (Erhardt 2016, section 3.4, assuming a constant fee rate).
func (r *Request) selectionCost(coins []chain.Coin, due chain.Amount) chain.Amount {
	withChange := r.feeForSize(r.txSize(len(coins), len(r.To))) + r.changeCost(len(coins))
	return min(cappedSum(0, coins)-due, withChange)
}

// changeCost returns the cost of a change output in a payment with the given number of inputs: the fee for the
// output, and for the input that will spend it.
func (r *Request) changeCost(inputs int) chain.Amount {
	with, without := r.feeForSize(r.txSize(inputs, len(r.To)+1)), r.feeForSize(r.txSize(inputs, len(r.To)))
	return with - without + r.feeForSize(inputSize)
}

// selectLargestFirst selects coins in descending order of value until they cover the payment and its fee. If All is
// set, it selects every coin. None of them may be dust.
func (r *Request) selectLargestFirst(coins []chain.Coin, due chain.Amount) ([]chain.Coin, error) {
	var have chain.Amount
	for n := range coins {
		sum, ok := have.Plus(coins[n].Value)
		if !ok || r.txSize(n+1, len(r.To)+1) > r.maxSize() {
			return nil, r.tooManyCoinsError(coins, n, due)
		}
		have = sum
		if !r.All && have >= due+r.feeForSize(r.txSize(n+1, len(r.To))) {
			return coins[:n+1], nil
		}
	}
	need := due + r.feeForSize(r.txSize(max(len(coins), 1), len(r.To)))
	switch {
	case r.All && have > need:
		return coins, nil
	case r.All:
		need++ // an output must have a value
	case r.Unlisted > 0: // most of the listed coins are dust
		return nil, r.tooManyCoinsError(coins, len(coins), due)
	}
	return nil, &NotEnough{Have: have, Need: need}
}

// tooManyCoinsError returns the error for a payment that needs more coins than fit into one transaction. It says how
// much the n largest coins, which do fit, can pay.
func (r *Request) tooManyCoinsError(coins []chain.Coin, n int, due chain.Amount) error {
	need := due + r.feeForSize(r.txSize(max(len(coins), 1), len(r.To))) // several payments cost at least as much
	if all := cappedSum(r.Unlisted, coins); !r.All && all < need {
		return &NotEnough{Have: all, Need: need}
	}
	fitting, fee := cappedSum(0, coins[:n]), r.feeForSize(r.txSize(n, len(r.To)))
	return fmt.Errorf("%w of %d bytes: the largest %d of them pay at most %v CRN; pay that, then the rest",
		ErrTooManyCoins, r.maxSize(), n, (fitting - min(fitting, fee)).Text())
}

// cappedSum returns sum plus the value of the coins, or chain.MaxAmount if that overflows.
func cappedSum(sum chain.Amount, coins []chain.Coin) chain.Amount {
	for _, c := range coins {
		var ok bool
		if sum, ok = sum.Plus(c.Value); !ok {
			return chain.MaxAmount
		}
	}
	return sum
}

// coinSearch is a branch and bound search (Erhardt 2016, "An Evaluation of Coin Selection Strategies", section 4.2).
// It walks a binary tree in which each level includes or omits one coin, starting with the largest. It looks for a
// selection that needs no change output, because it exceeds the payment by no more than the cost of one. Among these,
// it chooses the one with the lowest fee.
type coinSearch struct {
	r         *Request
	due       chain.Amount
	coins     []chain.Coin   // coins to choose from, sorted by value, largest first
	remaining []chain.Amount // for each index, the total value of the coin at that index and all later ones
	tries     int            // number of steps that the search may still take

	taken  []int        // indices of the currently selected coins, in ascending order
	best   []int        // indices of the best selection so far; nil if there is none
	maxFee chain.Amount // highest fee that a selection may have, in grains; once there is a best one, its fee
}

// run returns the best selection of coins. If there is none, the second result is false.
func (s *coinSearch) run() ([]chain.Coin, bool) {
	if !s.computeSuffixSums() {
		return nil, false
	}
	s.tryCombinations(0, 0)
	chosen := make([]chain.Coin, len(s.best))
	for i, at := range s.best {
		chosen[i] = s.coins[at]
	}
	return chosen, s.best != nil
}

// computeSuffixSums computes s.remaining. It returns false if the total value of the coins overflows, which is
// impossible for real coins.
func (s *coinSearch) computeSuffixSums() (ok bool) {
	s.remaining = make([]chain.Amount, len(s.coins)+1)
	for i := len(s.coins) - 1; i >= 0; i-- {
		if s.remaining[i], ok = s.remaining[i+1].Plus(s.coins[i].Value); !ok {
			return false
		}
	}
	return true
}

// tryCombinations tries all combinations of the remaining coins, which are those from the given index on. have is the
// total value of the coins that are already selected.
func (s *coinSearch) tryCombinations(at int, have chain.Amount) {
	if s.tries--; s.tries < 0 || s.saveIfBestOrPrune(at, have) {
		return
	}
	s.taken = append(s.taken, at)
	s.tryCombinations(at+1, have+s.coins[at].Value)
	s.taken = s.taken[:len(s.taken)-1]
	next := at + 1
	for next < len(s.coins) && s.coins[next].Value == s.coins[at].Value {
		next++ // coins of equal value are interchangeable, so if one is omitted, omit the others too
	}
	s.tryCombinations(next, have)
}

// saveIfBestOrPrune saves the current selection if it covers the payment and is the best so far. It returns true if the
// search can skip the rest of this subtree. Every coin is worth more than the fee of spending it, so adding coins to
// a sufficient selection only increases the excess.
func (s *coinSearch) saveIfBestOrPrune(at int, have chain.Amount) bool {
	n, left := len(s.taken), len(s.coins)-at
	if over, pays := s.overpayment(n, have); pays {
		if fee := have - s.due; over <= s.r.changeCost(n) && s.improves(fee) {
			s.best = append(s.best[:0], s.taken...)
			s.maxFee = fee
		}
		return true
	}
	_, reaches := s.overpayment(n+left, have+s.remaining[at])
	size := s.r.txSize(n+1, len(s.r.To))
	return !reaches || left == 0 || size > s.r.maxSize() || !s.improves(s.r.feeForSize(size))
}

// improves reports whether a selection with the given fee would be the best so far.
func (s *coinSearch) improves(fee chain.Amount) bool {
	if s.best == nil {
		return fee <= s.maxFee
	}
	return fee < s.maxFee
}

// overpayment returns the amount by which a selection exceeds the payment and its fee. It also reports whether the
// selection covers them at all.
func (s *coinSearch) overpayment(inputs int, have chain.Amount) (over chain.Amount, pays bool) {
	need := s.due + s.r.feeForSize(s.r.txSize(inputs, len(s.r.To)))
	return have - min(have, need), inputs > 0 && have >= need
}
