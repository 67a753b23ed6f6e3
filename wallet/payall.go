package wallet

import (
	"errors"
	"slices"

	"cairn/chain"
)

// Payment is an unsigned transaction, along with a summary of it.
type Payment struct {
	Tx *chain.Tx
	Summary
}

// BuildAll builds payments that send all coins to one address. It is like Build with Request.All, but creates several
// transactions if the coins do not fit into one, which has room for about 700 coins, or fewer if blocks are small.
// The transactions spend only confirmed coins, and not each other's outputs, so all can be sent at once.
func BuildAll(r Request) ([]Payment, error) {
	r.All = true
	if _, err := r.validateAndSumOutputs(); err != nil {
		return nil, err
	}
	usable, later := r.spendableCoinsByValue()
	worth := r.coinsWorthSpending(usable)
	if len(worth) <= r.maxInputs() {
		tx, sum, err := Build(r)
		return []Payment{{tx, sum}}, err
	}
	var list []Payment
	for part := range slices.Chunk(worth, r.maxInputs()) {
		r.Coins = part
		tx, sum, err := Build(r)
		if errors.Is(err, ErrNotEnough) && len(list) > 0 {
			later.Dust = later.Dust.plus(part...) // these coins are worth less than the fee of a transaction that spends them
			continue
		}
		if err != nil {
			return nil, err
		}
		list = append(list, Payment{tx, sum})
		r.AncestorFee = 0
	}
	list[0].Dust = later.Dust
	return list, nil
}

// maxInputs returns the maximum number of inputs in a transaction that pays one address.
func (r *Request) maxInputs() int {
	// txSize counts 1 byte for the number of inputs, which can take 3 bytes, so reserve 2 more
	return (r.maxSize() - r.txSize(0, len(r.To)+1) - 2) / inputSize
}

// plus returns a summary of the coins in d and of the given ones.
func (d Dust) plus(coins ...chain.Coin) Dust {
	for _, c := range coins {
		if sum, ok := d.Value.Plus(c.Value); ok {
			d.Coins, d.Value = d.Coins+1, sum
		}
	}
	return d
}
