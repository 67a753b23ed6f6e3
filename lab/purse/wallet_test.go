package purse

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/lab/scenario"
)

func TestPayFromWalletSelectsCoins(t *testing.T) {
	_, _, purses := open(t, "nodes ann ben\nuntil 60s\npurses 2", 0)
	var coins []chain.Coin
	for i, value := range []chain.Amount{3, 10, 20, 4} {
		coins = append(coins, chain.Coin{OutPoint: chain.OutPoint{Index: uint32(i)}, Value: value * chain.CRN})
	}
	coins = append(purses.Lend(0), coins...)
	for _, step := range []struct {
		why     string
		payment scenario.Payment
		want    []chain.Amount // values of the inputs, in CRN; nil if the payment is refused
	}{
		{"the first coin that is enough, and not lent", scenario.Payment{Amount: 5 * chain.CRN}, []chain.Amount{10}},
		{"the largest unused coins", scenario.Payment{Amount: 22 * chain.CRN, Name: "TWO"}, []chain.Amount{20, 4}},
		{"all coins of the rival", scenario.Payment{Amount: 23 * chain.CRN, CoinOf: "TWO"}, []chain.Amount{20, 4}},
		{"more than the rival's coins", scenario.Payment{Amount: 24 * chain.CRN, CoinOf: "TWO"}, nil},
		{"a coin without change", scenario.Payment{Amount: 3*chain.CRN - Fee}, []chain.Amount{3}},
		{"used coins, as after a wipe", scenario.Payment{Amount: 1010 * chain.CRN}, []chain.Amount{1000, 20}},
		{"more than all coins", scenario.Payment{Amount: 1037 * chain.CRN}, nil},
	} {
		tx, err := purses.PayFromWallet(&step.payment, coins, signNothing)
		if (err != nil) != (step.want == nil) {
			t.Fatalf("%s: the error is %v", step.why, err)
		}
		if err != nil {
			continue
		}
		var got []chain.Amount
		for _, in := range tx.Inputs {
			got = append(got, in.Value/chain.CRN)
		}
		fee := valueOf(tx.Inputs)
		for _, o := range tx.Outputs {
			fee -= o.Value
		}
		if !slices.Equal(got, step.want) || fee != Fee*chain.Amount(len(got)) || tx.Outputs[len(tx.Outputs)-1].Value == 0 {
			t.Errorf("%s: the inputs are %v, want %v; the outputs are %v", step.why, got, step.want, tx.Outputs)
		}
	}
}

func TestLendFromWalletPrefersUnspentCoins(t *testing.T) {
	_, _, purses := open(t, "nodes ann ben\nuntil 60s\npurses 2", 0)
	var coins []chain.Coin
	for i, value := range []chain.Amount{leastLent - 1, 9 * chain.CRN, leastLent, leastLent, leastLent, leastLent} {
		coins = append(coins, chain.Coin{OutPoint: chain.OutPoint{Index: uint32(i)}, Value: value})
	}
	if _, err := purses.PayFromWallet(&scenario.Payment{Amount: 5 * chain.CRN}, coins, signNothing); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ has, want []chain.Coin }{{coins, coins[2:5]}, {coins[:2], coins[1:2]}, {coins[:1], nil}} {
		if got, err := purses.LendFromWallet(c.has); !slices.Equal(got, c.want) || (err != nil) != (c.want == nil) {
			t.Errorf("of %v, the node gets %v (%v), want %v", c.has, got, err, c.want)
		}
	}
}

func signNothing(*chain.Tx, chain.Hash) error { return nil }
