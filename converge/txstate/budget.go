package txstate

import (
	"errors"

	"cairn/chain"
)

// Limits bound one search through the ancestors of a payment. Only ancestors that some branch lacks count.
type Limits struct {
	Bytes int // size of the blocks that it reads
	Coins int // number of coins whose spenders it looks up
}

// SearchLimits are the limits of each search. Only tests change them.
//
// A script that pays once a second reaches them after more than four hours on the losing side of a fork, or after 64
// full blocks. A search keeps what it has found by then, and one rival or abandoned reward decides. If it has found
// none, the payment's state is Unknown.
var SearchLimits = Limits{Bytes: 64_000_000, Coins: 16_000}

// ErrTooDeep is returned in place of a transaction that is beyond the limits of a search.
var ErrTooDeep = errors.New("the search through the payment's ancestors has reached its limit")

// A Budget counts what one search has used of SearchLimits. The zero value has used nothing.
type Budget struct {
	used       Limits
	isExceeded bool
}

// IsExceeded reports whether the budget has returned ErrTooDeep. The findings of its Search are then incomplete, and
// must not answer questions about other transactions.
func (b *Budget) IsExceeded() bool { return b.isExceeded }

// LimitCoins leaves at most n further coins in the budget.
func (b *Budget) LimitCoins(n int) { b.used.Coins = max(b.used.Coins, SearchLimits.Coins-n) }

// Read returns the result of load, and counts its size. Beyond the limit, it returns ErrTooDeep instead.
func (b *Budget) Read(id chain.Hash, load func(chain.Hash) (chain.CheckedBlock, error)) (chain.CheckedBlock, error) {
	if b.used.Bytes >= SearchLimits.Bytes {
		b.isExceeded = true
		return chain.CheckedBlock{}, ErrTooDeep
	}
	block, err := load(id)
	if err == nil {
		b.used.Bytes += block.Size()
	}
	return block, err
}

// Examine returns the result of load, and counts its coins. Beyond the limit, it returns ErrTooDeep in place of a
// payment. A reward has no coins to look up, so it is found even then.
func (b *Budget) Examine(id chain.Hash, load func(chain.Hash) (*chain.Tx, error)) (*chain.Tx, error) {
	tx, err := load(id)
	if tx == nil {
		return nil, err
	}
	if b.used.Coins >= SearchLimits.Coins {
		b.isExceeded = true
		return nil, ErrTooDeep
	}
	b.used.Coins += len(tx.Inputs)
	return tx, err
}
