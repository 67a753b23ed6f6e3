package chain_test

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// A coinbase at height h can be spent from height h + maturity on, and a transaction can spend outputs of
// earlier transactions in its block. So with maturity 0, a block can spend its own coinbase, but only once.
func TestMaturityZeroAllowsSpendingCoinbaseInSameBlock(t *testing.T) {
	for _, c := range []struct {
		maturity uint64
		spends   int
		want     chain.Kind
	}{{0, 1, ""}, {0, 2, chain.MissingCoin}, {1, 1, chain.MissingCoin}} {
		p := chaintest.Easy()
		p.Maturity = c.maturity
		l := chaintest.Open(p)
		b := chaintest.Next(p, l.State, chaintest.Address(1))
		reward := b.Coinbase.Out(b.Coinbase.ID(), 0)
		for i := range c.spends {
			b.Txs = append(b.Txs,
				chaintest.Pay(p, reward, chaintest.Key(1), chain.Amount(i), chain.Output{Value: reward.Value - 10, To: chaintest.Address(2)}))
		}
		block := chaintest.Check(p, chaintest.Seal(p, b))
		_, diff, err := chain.Connect(p, l.State, block, l.Coins.Find(block.Needs()))
		if chain.KindOf(err) != c.want {
			t.Errorf("maturity %d, spent %d times: %v, want %q", c.maturity, c.spends, err, c.want)
		}
		if err != nil {
			continue
		}
		for _, coin := range diff.Created {
			if coin.OutPoint == reward.OutPoint {
				t.Error("the coinbase's output is spent and still there")
			}
		}
		again, err := block.Effect(nil)
		if err != nil || len(diff.Spent) != 0 || !slices.Equal(again.Created, diff.Created) {
			t.Errorf("the effect is %v, and read back from the block %v, %v", diff, again, err)
		}
	}
}
