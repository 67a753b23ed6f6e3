package walletcmd

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/wallet"
)

// A draft is an unsigned payment. With --all, it has several transactions if the coins do not fit into one.
type draft struct {
	payments    []wallet.Payment
	ancestorFee chain.Amount // the part of the first one's fee that pays for its unconfirmed ancestors
}

// buildDraft returns the requested payment. It spends only the coins in the request.
func buildDraft(r wallet.Request) (draft, error) {
	if r.All {
		list, err := wallet.BuildAll(r)
		return draft{list, r.AncestorFee}, err
	}
	tx, sum, err := wallet.Build(r)
	return draft{[]wallet.Payment{{Tx: tx, Summary: sum}}, r.AncestorFee}, err
}

// lacksCoins reports whether a payment could not be built, but further or larger coins might make it.
func lacksCoins(err error) bool {
	return errors.Is(err, wallet.ErrNotEnough) || errors.Is(err, wallet.ErrTooManyCoins)
}

// total returns the fee, the amount and the size of all transactions together.
func (d draft) total() (sum wallet.Summary) {
	for _, p := range d.payments {
		sum.Fee += p.Fee
		sum.Sent += p.Sent
		sum.Size += p.Size
	}
	return sum
}

// spentOf returns those of the coins that the payment spends.
func (d draft) spentOf(coins []chain.Coin) []chain.Coin {
	isSpent := map[chain.OutPoint]bool{}
	for _, p := range d.payments {
		for _, in := range p.Tx.Inputs {
			isSpent[in.Prev] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(coins), func(c chain.Coin) bool { return !isSpent[c.OutPoint] })
}
