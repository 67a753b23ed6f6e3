package judge

import (
	"fmt"
	"slices"

	"cairn/chain"
)

// validateBlocks validates the blocks of all branches, depth first, and records the state after each block, or why it
// is invalid. It returns an error if more coins are in circulation after a block than the subsidies allow.
func (t *tree) validateBlocks() error {
	l := &ledger{t: t, coins: chain.Coins{}}
	l.applyDiff(t.params.GenesisCoins())
	l.allowed = l.supply
	type step struct {
		b    *block
		undo *chain.Diff // if set, the step disconnects the block instead of connecting it
	}
	todo := []step{}
	push := func(b *block) {
		for _, child := range slices.Backward(b.children) {
			todo = append(todo, step{b: child})
		}
	}
	push(t.genesis)
	for len(todo) > 0 {
		s := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if s.undo != nil {
			l.applyDiff(s.undo.Inverse())
			l.allowed -= t.params.Subsidy(s.b.height)
			continue
		}
		if s.b.parent.invalid != nil {
			s.b.invalid = fmt.Errorf("builds on %s: %w", s.b.parent.id.Short(), s.b.parent.invalid)
			push(s.b)
			continue
		}
		diff, err := l.connectBlock(s.b)
		s.b.invalid = err
		if err != nil {
			push(s.b)
			continue
		}
		if l.supply > l.allowed {
			return fmt.Errorf("%v CRN exist after block %s, but the subsidies allow only %v", l.supply, s.b.id.Short(), l.allowed)
		}
		todo = append(todo, step{b: s.b, undo: &diff})
		push(s.b)
	}
	return nil
}

// ledger is the UTXO set after a block, with the total value of its coins.
type ledger struct {
	t       *tree
	coins   chain.Coins
	supply  chain.Amount
	allowed chain.Amount // upper limit for supply: the genesis coins plus the subsidies of all blocks
}

func (l *ledger) applyDiff(d chain.Diff) {
	l.coins.Apply(d)
	for i := range d.Created {
		l.supply += d.Created[i].Value
	}
	for i := range d.Spent {
		l.supply -= d.Spent[i].Value
	}
}

// connectBlock validates b completely, and applies it to the ledger.
func (l *ledger) connectBlock(b *block) (diff chain.Diff, err error) {
	body, err := chain.ReadBody(b.raw)
	if err != nil {
		return diff, err
	}
	txs, err := l.t.check(body.Txs())
	if err != nil {
		return diff, err
	}
	checked, err := chain.CheckBody(l.t.params, body, txs)
	if err != nil {
		return diff, err
	}
	b.state, diff, err = chain.Connect(l.t.params, b.parent.state, checked, l.coins.Find(checked.Needs()))
	if err != nil {
		return diff, err
	}
	l.applyDiff(diff)
	l.allowed += l.t.params.Subsidy(b.height)
	return diff, nil
}
