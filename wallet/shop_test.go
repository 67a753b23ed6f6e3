package wallet_test

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/test/testenv"
	"cairn/wallet"
)

// shopResult is what a shop's payments have cost, and how many coins it has afterwards.
type shopResult struct {
	fees  chain.Amount
	coins int
}

// simulateShop makes 4,000 payments. Two of three come from customers, and the others go to suppliers. The amounts
// are log-normal, around 0.01 CRN.
func simulateShop(t *testing.T) (result shopResult) {
	const median = 1_000_000
	rates := []chain.Amount{1000, 1000, 2000, 5000, 20_000}
	random := rand.New(rand.NewPCG(1, 0))
	var owned []chain.Coin
	for i := range 4000 {
		amount := chain.Amount(median * math.Exp(random.NormFloat64()))
		rate := rates[random.IntN(len(rates))]
		if random.IntN(3) > 0 {
			owned = append(owned, coin(i, amount))
			continue
		}
		tx, sum, err := wallet.Build(wallet.Request{Params: params, Coins: owned, To: pay(amount), Change: change, FeeRate: rate})
		if errors.Is(err, wallet.ErrNotEnough) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, in := range tx.Inputs {
			owned = slices.DeleteFunc(owned, func(c chain.Coin) bool { return c.OutPoint == in.Prev })
		}
		if sum.Change > 0 {
			owned = append(owned, coin(i, sum.Change))
		}
		result.fees += sum.Fee
	}
	result.coins = len(owned)
	return result
}

// The limits are relative to the results of version 0.17.0, which preferred any selection without change.
//
// In 4,000 payments in and out, the shop pays 2,294,687 grains in fees, and ends with 953 coins.
func TestShopPaysLowFeesAndKeepsFewCoins(t *testing.T) {
	testenv.SkipIfShort(t)
	before := shopResult{fees: 2_599_396, coins: 1108}
	got := simulateShop(t)
	t.Logf("fees of %d grains and %d coins; before: %d and %d", got.fees, got.coins, before.fees, before.coins)
	if got.fees > before.fees*101/100 || got.coins > before.coins*115/100 {
		t.Error("want at most 1 % more fees, and 15 % more coins")
	}
}
