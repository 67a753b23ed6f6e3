package wallet_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/wallet"
)

// Two coins cover the payment exactly, while one larger coin would need change.
func TestCoinSelectionPrefersExactMatchOverChangeOutput(t *testing.T) {
	exact := fee(1000, chain.TxSize(2, 1, 0))
	list := coins(9*chain.CRN, 2*chain.CRN, 3*chain.CRN+exact, 4*chain.CRN)
	tx, s := build(t, wallet.Request{Coins: list, To: pay(5 * chain.CRN), FeeRate: 1000})
	if s.Change != 0 || s.Inputs != 2 || s.Fee != exact || len(tx.Outputs) != 1 {
		t.Errorf("%+v", s)
	}
}

// One large coin costs 224 grains now, and 140 when its change is spent. Five small ones cost 744 and their excess.
func TestExactMatchCostsAtMost420GrainsMoreThanLargestCoins(t *testing.T) {
	for excess, inputs := range map[chain.Amount]int{0: 5, 40: 5, 41: 1} {
		list := append(equalCoins(5, chain.CRN), coin(5, 9*chain.CRN))
		_, s := build(t, wallet.Request{Coins: list, To: pay(5*chain.CRN - 744 - excess), FeeRate: 1000})
		if s.Inputs != inputs {
			t.Errorf("an excess of %d grains: %+v, want %d inputs", excess, s, inputs)
		}
	}
}

// Without change, the excess can be as high as the cost of change: the
// fee for an output of 40 bytes now and an input of 140 bytes later.
func TestOverpaidFeeWithoutChangeIsAtMostCostOfChange(t *testing.T) {
	exact := fee(1000, chain.TxSize(1, 1, 0))
	for _, c := range []struct {
		over   chain.Amount
		change bool
	}{{0, false}, {1, false}, {180, false}, {181, true}} {
		list := coins(9*chain.CRN, chain.CRN+exact+c.over)
		_, s := build(t, wallet.Request{Coins: list, To: pay(chain.CRN), FeeRate: 1000})
		if s.Change > 0 != c.change {
			t.Errorf("%d left over: %+v", c.over, s)
		}
	}
}

// reward returns a coin that the block at a height has created.
func reward(height int, value chain.Amount) chain.Coin {
	c := received(height, value)
	c.Coinbase = true
	return c
}

// received returns a coin from a payment in the block at a height.
func received(height int, value chain.Amount) chain.Coin {
	c := coin(height, value)
	c.Height = uint64(height)
	return c
}

// heightsOf returns the heights of those coins that a payment spends, in ascending order.
func heightsOf(tx *chain.Tx, list []chain.Coin) (heights []uint64) {
	for _, c := range list {
		if slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return in.Prev == c.OutPoint }) {
			heights = append(heights, c.Height)
		}
	}
	slices.Sort(heights)
	return heights
}

func TestBuildSpendsOlderCoinsInsteadOfYoungRewards(t *testing.T) {
	const subsidy = 50 * chain.CRN
	exact := fee(1000, chain.TxSize(1, 1, 0))
	mined := []chain.Coin{reward(3, subsidy), reward(4, subsidy), reward(5, subsidy+9000), reward(90, subsidy+20_000)}
	for _, c := range []struct {
		name   string
		others []chain.Coin
		amount chain.Amount
		want   []uint64
	}{
		{"the oldest reward", nil, chain.CRN, []uint64{3}},
		{"two older ones", nil, subsidy, []uint64{3, 4}},
		{"the two oldest", nil, 70 * chain.CRN, []uint64{3, 4}},
		{"one coin more", nil, 2*subsidy + 10_000, []uint64{3, 4, 5}},
		{"not two coins more", []chain.Coin{reward(89, 101*chain.CRN)}, 2*subsidy + 10_000, []uint64{89}},
		{"older change as the further coin", []chain.Coin{received(2, 2*chain.CRN)}, subsidy, []uint64{2, 3}},
		{"older change", []chain.Coin{received(2, 2*chain.CRN)}, chain.CRN, []uint64{2}},
		{"no younger change", []chain.Coin{received(6, 2*chain.CRN)}, chain.CRN, []uint64{3}},
		{"a larger coin of any age", []chain.Coin{received(95, 60*chain.CRN)}, chain.CRN, []uint64{95}},
		{"a larger coin and the oldest reward", []chain.Coin{received(95, 60*chain.CRN)}, 101 * chain.CRN, []uint64{3, 95}},
		{"no young reward to avoid change", []chain.Coin{reward(89, subsidy+exact)}, subsidy, []uint64{3, 4}},
		{"none beside a larger coin", []chain.Coin{received(95, 60*chain.CRN)}, subsidy + 20_000 - exact, []uint64{95}},
	} {
		list := slices.Concat(mined, c.others)
		tx, _ := build(t, wallet.Request{Coins: list, Height: 100, To: pay(c.amount), FeeRate: 1000})
		if got := heightsOf(tx, list); !slices.Equal(got, c.want) {
			t.Errorf("%s: spends the coins of the blocks %v, want %v", c.name, got, c.want)
		}
	}
}

// 714 inputs would not fit into one transaction.
func TestBuildSpendsYoungRewardIfFurtherCoinDoesNotFit(t *testing.T) {
	list := append(equalCoins(720, chain.CRN), coin(720, chain.CRN+chain.CRN/2))
	list[720].Coinbase, list[720].Height = true, 90
	for amount, want := range map[chain.Amount]uint64{712: 1, 713: 90} {
		tx, s := build(t, wallet.Request{Coins: list, Height: 100, To: pay(amount * chain.CRN), FeeRate: 1000})
		if newest := slices.Max(heightsOf(tx, list)); s.Inputs != 713 || newest != want {
			t.Errorf("%d CRN: %d inputs up to block %d, want 713 up to block %d", amount, s.Inputs, newest, want)
		}
	}
}

// The test tries every subset of the rewards, some of which include fees. The amount is a multiple of the subsidy, or
// half of it less, so that every payment has change. The rewards lie on both sides of wallet.BuriedDepth.
func TestBuildFindsOldestAmongFewestRewards(t *testing.T) {
	const subsidy = 50 * chain.CRN
	rapid.Check(t, func(t *rapid.T) {
		r := wallet.Request{
			Params: params, Change: change, FeeRate: 1000,
			Height: rapid.Uint64Range(95, 110).Draw(t, "height"), FewestInputs: rapid.Bool().Draw(t, "fewest inputs"),
		}
		fees := rapid.SampledFrom([]chain.Amount{0, 0, 10_000, chain.CRN, 30 * chain.CRN, 110 * chain.CRN})
		for i, fee := range rapid.SliceOfN(fees, 2, 8).Draw(t, "fees") {
			r.Coins = append(r.Coins, reward(i+1, subsidy+fee))
		}
		amount := chain.Amount(rapid.IntRange(1, 2*len(r.Coins)-1).Draw(t, "half subsidies")) * subsidy / 2
		r.To = pay(amount)
		newest := oldestSufficientRewards(r.Coins, amount)
		count := slices.IndexFunc(newest, func(height uint64) bool { return height > 0 })
		isYoung := r.Height-newest[count] < 100
		if isYoung && !r.FewestInputs && count < len(r.Coins) && newest[count+1] < newest[count] {
			count++
		}
		tx, _, err := wallet.Build(r)
		if err != nil {
			t.Fatal(err)
		}
		if got := heightsOf(tx, r.Coins); len(got) != count || slices.Max(got) != newest[count] {
			t.Fatalf("spends the rewards of the blocks %v, want %d up to block %d", got, count, newest[count])
		}
	})
}

// oldestSufficientRewards returns, for each number of rewards, the lowest height up to which that many exceed an
// amount, or 0 if none do. The rewards are those of the blocks 1, 2 and so on.
func oldestSufficientRewards(list []chain.Coin, amount chain.Amount) []uint64 {
	newest := make([]uint64, len(list)+1)
	for set := uint(1); set < 1<<len(list); set++ { // in ascending order of the newest reward
		var have chain.Amount
		for i, c := range list {
			have += c.Value * chain.Amount(set>>i&1)
		}
		if count := bits.OnesCount(set); have > amount && newest[count] == 0 {
			newest[count] = uint64(bits.Len(set))
		}
	}
	return newest
}

// BenchmarkBuildFromManyRewards pays from as many rewards as `cairn send` lists at most. Every tenth includes fees.
func BenchmarkBuildFromManyRewards(b *testing.B) {
	list := make([]chain.Coin, 200_000)
	for i := range list {
		list[i] = reward(i+1, 50*chain.CRN)
		list[i].Index = uint32(i)
		if i%10 == 0 {
			list[i].Value += chain.Amount(i)
		}
	}
	for _, amount := range []chain.Amount{70, 35_000} {
		b.Run(fmt.Sprint(uint64(amount), " CRN"), func(b *testing.B) {
			for b.Loop() {
				build(b, wallet.Request{Coins: list, Height: 300_000, To: pay(amount * chain.CRN), FeeRate: 1000})
			}
		})
	}
}

func TestRandomValueDeterminesPositionOfChangeOutput(t *testing.T) {
	seen := map[int]int{}
	for draw := range uint64(30) {
		to := []chain.Output{{Value: 1, To: them}, {Value: 2, To: them}}
		tx, s := build(t, wallet.Request{Coins: coins(chain.CRN), To: to, FeeRate: 1000, Draw: draw})
		var others []chain.Amount
		for i, o := range tx.Outputs {
			if o.To == change && o.Value == s.Change {
				seen[i]++
				continue
			}
			others = append(others, o.Value)
		}
		if len(others) != 2 || others[0] != 1 || others[1] != 2 {
			t.Errorf("draw %d: payments %v", draw, others)
		}
	}
	if len(seen) != 3 || seen[0] != 10 || seen[1] != 10 || seen[2] != 10 {
		t.Errorf("places of the change: %v", seen)
	}
}

// choices tries every subset of the coins, and returns the lowest fee of those that need no change.
func choices(r wallet.Request, due chain.Amount) (least chain.Amount, exists bool) {
	for set := 1; set < 1<<len(r.Coins); set++ {
		var have chain.Amount
		var n int
		useful := true
		for i, c := range r.Coins {
			if set>>i&1 == 1 {
				have, n = have+c.Value, n+1
				useful = useful && c.Value > fee(r.FeeRate, 140)
			}
		}
		size := chain.TxSize(n, len(r.To), 0)
		need := due + fee(r.FeeRate, size)
		if useful && have >= need && have-need <= changeCost(r.FeeRate, size) && (!exists || have-due < least) {
			least, exists = have-due, true
		}
	}
	return least, exists
}

// largestFirst selects the largest coins first, without those that are
// not worth their own fee, and returns the cost of this selection.
func largestFirst(r wallet.Request, due chain.Amount) (cost chain.Amount, pays bool) {
	list := slices.DeleteFunc(slices.Clone(r.Coins), func(c chain.Coin) bool { return c.Value <= fee(r.FeeRate, 140) })
	slices.SortFunc(list, func(a, b chain.Coin) int { return cmp.Compare(b.Value, a.Value) })
	var have chain.Amount
	for i, c := range list {
		have += c.Value
		size := chain.TxSize(i+1, len(r.To), 0)
		if need := due + fee(r.FeeRate, size); have >= need {
			return need - due + min(have-need, changeCost(r.FeeRate, size)), true
		}
	}
	return 0, false
}

// A payment has no change exactly if a selection that needs none costs at most 420 grains more
// than the largest coins. It then has the lowest fee of all such selections.
func TestCoinSelectionFindsBestChangelessSolution(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := drawTight(t)
		due := r.To[0].Value
		_, s, err := wallet.Build(r)
		least, exists := choices(r, due)
		simple, pays := largestFirst(r, due)
		if err != nil {
			if !errors.Is(err, wallet.ErrNotEnough) || exists || pays {
				t.Fatalf("%v, but %v or %v pay", err, exists, pays)
			}
			return
		}
		isCheap := exists && (!pays || least <= simple+420)
		if isCheap != (s.Change == 0) || (isCheap && s.Fee != least) {
			t.Fatalf("fee %d, change %d; without change: %d, %v; the largest first: %d", s.Fee, s.Change, least, exists, simple)
		}
		if !isCheap && s.Fee+fee(r.FeeRate, 140) != simple {
			t.Fatalf("fee %d with change, but the largest coins cost %d", s.Fee, simple)
		}
	})
}

// The seeds are fixed, because a few random requests can all be of one kind.
func TestTightRequestsIncludePaymentsWithAndWithoutChange(t *testing.T) {
	hasChange := map[bool]int{}
	for seed := range 200 {
		if _, s, err := wallet.Build(rapid.Custom(drawTight).Example(seed)); err == nil {
			hasChange[s.Change > 0]++
		}
	}
	if hasChange[false] < 20 || hasChange[true] < 20 {
		t.Errorf("of 200 requests, %d have no change and %d have change; want at least 20 of each", hasChange[false], hasChange[true])
	}
}

// drawTight returns a random request, for an amount that is close to the sum of some of the coins.
func drawTight(t *rapid.T) wallet.Request {
	r := wallet.Request{
		Params:  params,
		Change:  change,
		FeeRate: chain.Amount(rapid.SampledFrom([]uint64{0, 1, 999, 1000, 5000}).Draw(t, "fee rate")),
		Draw:    rapid.Uint64().Draw(t, "draw"),
	}
	if rapid.Bool().Draw(t, "has a large coin") {
		r.Coins = append(r.Coins, coin(10, chain.CRN))
	}
	least := fee(r.FeeRate, 140) * chain.Amount(rapid.IntRange(0, 4).Draw(t, "least value, in inputs"))
	var some chain.Amount
	for i, v := range rapid.SliceOfN(rapid.Uint64Range(1, 5000), 1, 10).Draw(t, "coins") {
		value := least + chain.Amount(v)
		r.Coins = append(r.Coins, coin(i, value))
		if rapid.Bool().Draw(t, "among the payment") {
			some += value - min(value, fee(r.FeeRate, 140))
		}
	}
	less := fee(r.FeeRate, chain.TxSize(0, 1, 0)) + chain.Amount(rapid.Uint64Range(0, 3000).Draw(t, "less"))
	r.To = pay(max(1, some-min(some, less)))
	return r
}

// The search stops after a number of steps. Build still returns a
// payment, even for coins that are chosen to make the search slow.
func TestCoinSelectionSearchIsBounded(t *testing.T) {
	var many []chain.Coin
	for i := range 400 {
		many = append(many, coin(i, chain.Amount(2*(1_000_000+i*i)))) // even values, so that no selection matches an odd payment without fee
	}
	_, s := build(t, wallet.Request{Coins: many, To: pay(100_000_001), FeeRate: 0})
	if s.Sent != 100_000_001 || s.Change == 0 {
		t.Errorf("%+v", s)
	}
}
