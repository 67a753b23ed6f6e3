package chain

import "fmt"

// Birth contains what an input does not state about the coin that it spends: the height at which the coin was
// created, and whether a coinbase created it.
type Birth struct {
	Height   uint64
	Coinbase bool
}

// Birth returns the height at which the coin was created, and whether a coinbase created it.
func (c Coin) Birth() Birth { return Birth{c.Height, c.Coinbase} }

// Effect reconstructs the Diff that Connect returned for the block, without access to the UTXO set. births contains
// the Birth of each coin in Diff.Spent, in the same order. Effect returns an error if their number is wrong.
func (b CheckedBlock) Effect(births []Birth) (Diff, error) {
	view := newCoinView(nil, b, b.block.Coinbase.Height)
	if len(births) != len(view.needs) {
		return Diff{}, fmt.Errorf("got the births of %d coins, the block spends %d", len(births), len(view.needs))
	}
	for _, t := range b.txs {
		for i := range t.tx.Inputs {
			if err := view.spendUnchecked(&t.tx.Inputs[i]); err != nil {
				return Diff{}, err
			}
		}
	}
	d := Diff{Spent: view.allSpent(), Created: view.allCreated()}
	for i, born := range births {
		d.Spent[i].Height, d.Spent[i].Coinbase = born.Height, born.Coinbase
	}
	return d, nil
}

// spendUnchecked records that an input spends its coin, without checking the consensus rules.
func (v *coinView) spendUnchecked(in *Input) error {
	creator := v.creators[v.inputs]
	v.inputs++
	if creator == notInBlock {
		v.spent = append(v.spent, Coin{OutPoint: in.Prev, Value: in.Value, Owner: in.Owner})
		return nil
	}
	if _, ok := v.spendSameBlockOutput(int(creator), in.Prev); !ok {
		return fmt.Errorf("%v does not exist or is already spent", in.Prev)
	}
	return nil
}
