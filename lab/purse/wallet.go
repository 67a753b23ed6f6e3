package purse

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/lab/scenario"
)

const (
	lentCoins = 3         // maximum number of coins that LendFromWallet returns
	leastLent = chain.CRN // minimum value of such a coin; enough for over an hour of spam
)

// PayFromWallet is like Pay, for a purse that is part of its node's wallet. Other programs spend from that wallet too,
// so the caller passes its unspent coins, with the preferred ones first, and a function that signs for all of them.
func (ps *Purses) PayFromWallet(
	p *scenario.Payment, coins []chain.Coin, sign func(tx *chain.Tx, genesis chain.Hash) error,
) (*chain.Tx, error) {
	inputs, err := ps.walletInputs(p, coins)
	if err != nil {
		return nil, err
	}
	tx := &chain.Tx{Inputs: inputs, Outputs: []chain.Output{{Value: p.Amount, To: ps.owners[p.To].Pays}}, Memo: []byte(p.Name)}
	if change := valueOf(inputs) - costWith(p, inputs); change > 0 {
		tx.Outputs = append(tx.Outputs, chain.Output{Value: change, To: ps.own[p.From]})
	}
	if err := sign(tx, ps.params.GenesisID()); err != nil {
		return nil, err
	}
	if p.Name != "" {
		ps.made[p.Name] = tx
	}
	for _, in := range inputs {
		ps.spent[in.Prev] = true
	}
	return tx, nil
}

// LendFromWallet is like Lend, for a purse that is part of its node's wallet. The caller passes the same coins as to
// PayFromWallet. Those that payments have spent are lent last: they may be spent on the other side of a cut.
func (ps *Purses) LendFromWallet(coins []chain.Coin) ([]chain.Coin, error) {
	large := slices.DeleteFunc(slices.Clone(coins), func(c chain.Coin) bool { return c.Value < leastLent })
	if len(large) == 0 {
		return nil, fmt.Errorf("its wallet has no spendable coin of at least %v CRN", chain.Amount(leastLent).Text())
	}
	spent, unspent := partition(large, func(at chain.OutPoint) bool { return ps.spent[at] })
	lent := slices.Concat(unspent, spent)[:min(lentCoins, len(large))]
	for _, c := range lent {
		ps.lent[c.OutPoint] = true
	}
	return lent, nil
}

// walletInputs selects the inputs of a payment. It avoids the coins of Byzantine nodes, and those of its own earlier
// payments: these look unspent on the other side of a cut. It needs them only after a wipe, or in a wallet that is
// nearly empty.
func (ps *Purses) walletInputs(p *scenario.Payment, coins []chain.Coin) ([]chain.Input, error) {
	if p.CoinOf != "" {
		return ps.rivalInputs(p)
	}
	free := slices.DeleteFunc(slices.Clone(coins), func(c chain.Coin) bool { return ps.spent[c.OutPoint] || ps.lent[c.OutPoint] })
	if inputs, err := selectInputs(p, free); err == nil {
		return inputs, nil
	}
	return selectInputs(p, coins)
}

// rivalInputs returns the inputs of the payment that p double-spends.
func (ps *Purses) rivalInputs(p *scenario.Payment) ([]chain.Input, error) {
	rival, err := ps.rivalOf(p)
	if err != nil {
		return nil, err
	}
	if have := valueOf(rival.Inputs); have < costWith(p, rival.Inputs) {
		return nil, coinTooSmall(have, p.Amount)
	}
	return slices.Clone(rival.Inputs), nil
}

// selectInputs selects the first coin that is enough for a payment. If there is none, it selects the largest coins.
func selectInputs(p *scenario.Payment, coins []chain.Coin) (inputs []chain.Input, _ error) {
	if i := slices.IndexFunc(coins, func(c chain.Coin) bool { return c.Value >= cost(p) }); i >= 0 {
		return []chain.Input{inputOf(coins[i])}, nil
	}
	var have chain.Amount
	for _, c := range slices.SortedFunc(slices.Values(coins), func(a, b chain.Coin) int { return cmp.Compare(b.Value, a.Value) }) {
		inputs = append(inputs, inputOf(c))
		have += c.Value
		if have >= costWith(p, inputs) {
			return inputs, nil
		}
	}
	return nil, fmt.Errorf("the payer can spend only %v CRN, which is not enough for %v CRN and the fee", have.Text(), p.Amount.Text())
}

// costWith is like cost, for a payment with the given inputs. The default fee applies to each of them.
func costWith(p *scenario.Payment, inputs []chain.Input) chain.Amount {
	return cost(&scenario.Payment{Amount: p.Amount, Fee: cmp.Or(p.Fee, Fee*chain.Amount(len(inputs)))})
}

func valueOf(inputs []chain.Input) (sum chain.Amount) {
	for _, in := range inputs {
		sum += in.Value
	}
	return sum
}
