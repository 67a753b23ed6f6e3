package wallet_test

import (
	"errors"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/node/mempool"
	"cairn/wallet"
)

// waiting returns a payment, and a Replacement for it.
func waiting(t testing.TB, value chain.Amount, from ...chain.Amount) (*chain.Tx, wallet.Replacement) {
	t.Helper()
	tx, s := build(t, wallet.Request{Coins: coins(from...), To: pay(value), FeeRate: 1000, Memo: []byte("rent"), Draw: 1})
	return tx, replacementOf(tx, s)
}

func replacementOf(tx *chain.Tx, s wallet.Summary) wallet.Replacement {
	return wallet.Replacement{Params: params, Tx: tx, Back: changeIndex(tx), Leaving: s.Fee, Step: 1000, Change: change}
}

// changeIndex returns the index of the change output, or −1.
func changeIndex(tx *chain.Tx) int {
	return slices.IndexFunc(tx.Outputs, func(o chain.Output) bool { return o.To == change })
}

func replace(t testing.TB, r wallet.Replacement) (*chain.Tx, wallet.Summary) {
	t.Helper()
	tx, s, err := wallet.Replace(r)
	if err != nil {
		t.Fatal(err)
	}
	return tx, s
}

func TestReplacementFeeComesFromTheChange(t *testing.T) {
	old, r := waiting(t, 3*chain.CRN, 5*chain.CRN)
	tx, s := replace(t, r)
	if len(tx.Inputs) != 1 || tx.Inputs[0].Prev != old.Inputs[0].Prev || len(tx.Outputs) != 2 || string(tx.Memo) != "rent" {
		t.Fatalf("%+v", tx)
	}
	if s.Fee != 2*r.Leaving || s.Sent != 3*chain.CRN {
		t.Errorf("%+v, the old fee was %d", s, r.Leaving)
	}
	for i, o := range tx.Outputs {
		want := old.Outputs[i]
		if i == r.Back {
			want.Value -= s.Fee - r.Leaving
		}
		if o != want {
			t.Errorf("output %d: %+v, want %+v", i, o, want)
		}
	}
}

// The old fee and the step, 456 grains together, count towards the requested fee.
func TestReplacementAddsAncestorFeeToRequestedRate(t *testing.T) {
	_, r := waiting(t, 3*chain.CRN, 5*chain.CRN)
	r.FeeRate = 1000
	for added, want := range map[chain.Amount]chain.Amount{100: 456, 228: 456, 229: 457, 9000: 9228} {
		r.AncestorFee = added
		if _, s := replace(t, r); s.Fee != want || s.Sent != 3*chain.CRN {
			t.Errorf("%d grains for the ancestors: %+v, want a fee of %d", added, s, want)
		}
	}
	for _, r.AncestorFee = range []chain.Amount{2 * chain.CRN, chain.MaxAmount, math.MaxUint64} {
		if _, s, err := wallet.Replace(r); err == nil {
			t.Errorf("%d grains for the ancestors: %+v", r.AncestorFee, s)
		}
	}
}

func TestReplacementPaysRequestedFeeRate(t *testing.T) {
	_, r := waiting(t, 3*chain.CRN, 5*chain.CRN)
	r.FeeRate = 7777
	if tx, s := replace(t, r); s.Fee != fee(7777, tx.Size()) {
		t.Errorf("%+v", s)
	}
}

// If a payment has no change, its replacement spends another coin for the fee, and has change.
func TestReplacementAddsInputIfPaymentHasNoChange(t *testing.T) {
	exact := fee(1000, chain.TxSize(1, 1, 4))
	old, r := waiting(t, 3*chain.CRN, 3*chain.CRN+exact)
	if len(old.Outputs) != 1 || r.Back >= 0 {
		t.Fatalf("%+v", old)
	}
	_, _, err := wallet.Replace(r)
	if short := (*wallet.NotEnough)(nil); !errors.As(err, &short) || short.Have != 3*chain.CRN+exact || short.Need <= short.Have {
		t.Fatal(err)
	}
	young := coin(8, 9*chain.CRN)
	young.Coinbase, young.Height = true, 99
	r.Coins, r.Height = []chain.Coin{coin(7, chain.CRN), young}, 100
	tx, s := replace(t, r)
	if len(tx.Inputs) != 2 || tx.Inputs[1].Prev != coin(7, 0).OutPoint || s.Sent != 3*chain.CRN || s.Change == 0 {
		t.Errorf("%+v of %+v", s, tx)
	}
	r.Coins = []chain.Coin{young}
	if _, _, err := wallet.Replace(r); !errors.Is(err, wallet.ErrNotEnough) {
		t.Errorf("pays with an immature coin: %v", err)
	}
}

func TestReplacementAddsOldestRewardThatPaysFee(t *testing.T) {
	_, r := waiting(t, 3*chain.CRN, 3*chain.CRN+fee(1000, chain.TxSize(1, 1, 4)))
	r.Coins = []chain.Coin{reward(2, 200), reward(3, 50*chain.CRN), reward(4, 50*chain.CRN), reward(90, 51*chain.CRN)}
	r.Height = 100
	if tx, _ := replace(t, r); !slices.Equal(heightsOf(tx, r.Coins), []uint64{3}) {
		t.Errorf("adds the rewards of the blocks %v", heightsOf(tx, r.Coins))
	}
}

// Neither of the small coins pays the higher fee alone.
func TestReplacementAddsOneCoinMoreToAvoidYoungReward(t *testing.T) {
	_, r := waiting(t, 3*chain.CRN, 3*chain.CRN+fee(1000, chain.TxSize(1, 1, 4)))
	r.Coins = []chain.Coin{received(2, 300), received(3, 300), reward(90, 50*chain.CRN)}
	for _, c := range []struct {
		height uint64
		fewest bool
		want   []uint64
	}{{189, false, []uint64{2, 3}}, {190, false, []uint64{90}}, {189, true, []uint64{90}}} {
		r.Height, r.FewestInputs = c.height, c.fewest
		if tx, _ := replace(t, r); !slices.Equal(heightsOf(tx, r.Coins), c.want) {
			t.Errorf("%+v: adds the coins of the blocks %v", c, heightsOf(tx, r.Coins))
		}
	}
}

// The largest payment has no room for another coin, but can be cancelled.
func TestMaximumSizePaymentCannotAddInputButCanBeCancelled(t *testing.T) {
	many := equalCoins(713, chain.CRN)
	r := replacementOf(build(t, wallet.Request{Coins: many, To: pay(0), All: true, FeeRate: 1000}))
	r.Coins = []chain.Coin{coin(713, chain.CRN)}
	if _, _, err := wallet.Replace(r); err == nil || errors.Is(err, wallet.ErrNotEnough) {
		t.Errorf("there are enough coins, but they do not fit: %v", err)
	}
	r.Cancel = true
	replace(t, r)
}

func TestCancellationPaysBackToOwnWallet(t *testing.T) {
	old, r := waiting(t, 3*chain.CRN, 2*chain.CRN, 2*chain.CRN)
	r.Cancel = true
	tx, s := replace(t, r)
	if len(tx.Outputs) != 1 || tx.Outputs[0].To != change || len(tx.Memo) != 0 || s.Sent != 0 {
		t.Errorf("%+v", tx)
	}
	if len(tx.Inputs) != len(old.Inputs) || s.Change+s.Fee != 4*chain.CRN {
		t.Errorf("%+v", s)
	}
}

func TestReplaceRejectsInvalidFeeOrChangeAddress(t *testing.T) {
	_, r := waiting(t, 3*chain.CRN, 5*chain.CRN)
	dear := r
	dear.FeeRate = wallet.MaxFeeRate + 1
	if _, _, err := wallet.Replace(dear); err == nil {
		t.Error("accepts an absurd fee rate")
	}
	lost := r
	lost.Cancel, lost.Change = true, chain.Address{31: 5} // no point of the curve has x = 5
	if _, _, err := wallet.Replace(lost); err == nil {
		t.Error("accepts an invalid change address")
	}
	poor := r
	poor.Cancel, poor.Leaving = true, 5*chain.CRN
	if _, _, err := wallet.Replace(poor); !errors.Is(err, wallet.ErrNotEnough) {
		t.Errorf("pays a fee above the value of the coins: %v", err)
	}
}

// The mempool must accept every replacement, and would reject it if the fee were one grain lower.
func TestMempoolAcceptsReplacementsAtMinimumFee(t *testing.T) {
	keys := derive(t, wallet.PrefundedMnemonic, "dev")
	rapid.Check(t, func(t *rapid.T) {
		r := drawRequest(t)
		r.FeeRate = max(r.FeeRate, 1000)
		r.Draw = rapid.Uint64().Draw(t, "draw")
		old, s, err := wallet.Build(r)
		if err != nil {
			t.Skip("nothing to replace")
		}
		w := replacementOf(old, s)
		w.Cancel = rapid.Bool().Draw(t, "cancel")
		w.Coins, w.Height, w.Draw = r.Coins, r.Height, r.Draw
		tx, sum, err := wallet.Replace(w)
		if errors.Is(err, wallet.ErrNotEnough) {
			t.Skip("too poor to replace")
		}
		if err != nil {
			t.Fatal(err)
		}
		replaced, err := submitAfter(t, keys, old, tx)
		if err != nil || len(replaced) != 1 || replaced[0].ID() != old.ID() {
			t.Fatalf("replaces %d: %v", len(replaced), err)
		}
		if !w.Cancel && sum.Sent != s.Sent {
			t.Fatalf("pays %d, was %d", sum.Sent, s.Sent)
		}
		if sum.Change > 0 {
			tx.Outputs[changeIndex(tx)].Value++ // one grain of the fee
			if _, err := submitAfter(t, keys, old, tx); err == nil {
				t.Fatal("the mempool accepts a lower fee too")
			}
		}
	})
}

// submitAfter adds tx to a mempool that contains old.
func submitAfter(t *rapid.T, keys *wallet.Keys, old, tx *chain.Tx) (replaced []chain.CheckedTx, err error) {
	pool := mempool.New(mempool.Config{})
	if _, err := pool.Add(1, signed(t, keys, old), true); err != nil {
		t.Fatal(err)
	}
	return pool.Add(2, signed(t, keys, tx), true)
}

// signed signs tx for the network dev, and checks it.
func signed(t rapid.TB, keys *wallet.Keys, tx *chain.Tx) chain.CheckedTx {
	if err := keys.Sign(tx, chain.Dev().GenesisID()); err != nil {
		t.Fatal(err)
	}
	checked, err := chain.CheckTxs(chain.Dev(), []*chain.Tx{tx})
	if err != nil {
		t.Fatal(err)
	}
	return checked[0]
}
