package mempool

import (
	"cmp"
	"fmt"
	"math/bits"

	"cairn/chain"
)

// FeeRate is a fee rate in grains per 1000 bytes.
type FeeRate uint64

const perRate = 1000 // number of bytes to which a fee rate refers

// Fee returns the fee for the given number of bytes, rounded up.
func (r FeeRate) Fee(bytes int) chain.Amount {
	high, low := bits.Mul64(uint64(r), uint64(bytes))
	low, carry := bits.Add64(low, perRate-1, 0)
	if high += carry; high >= perRate {
		return chain.MaxAmount
	}
	fee, _ := bits.Div64(high, low, perRate)
	return min(chain.Amount(fee), chain.MaxAmount)
}

// Package contains the totals of one or more transactions. The total fee of a pool cannot overflow, because all fees
// are paid with coins from one chain, and each coin is spent only once.
type Package struct {
	Count int
	Bytes int
	Fee   chain.Amount // total fee in grains
}

// String returns the number of transactions, their size and their fee.
func (p Package) String() string {
	return fmt.Sprintf("%d transactions of %d bytes for %v CRN", p.Count, p.Bytes, p.Fee.Text())
}

// Rate returns the fee rate, rounded down.
func (p Package) Rate() FeeRate {
	if p.Bytes == 0 {
		return 0
	}
	high, low := bits.Mul64(uint64(p.Fee), perRate)
	if high >= uint64(p.Bytes) {
		return FeeRate(chain.MaxAmount)
	}
	rate, _ := bits.Div64(high, low, uint64(p.Bytes))
	return FeeRate(rate)
}

// compareFeeRate compares the fee rates of two packages exactly, without rounding.
func (p Package) compareFeeRate(o Package) int {
	ah, al := bits.Mul64(uint64(p.Fee), uint64(o.Bytes))
	bh, bl := bits.Mul64(uint64(o.Fee), uint64(p.Bytes))
	return cmp.Or(cmp.Compare(ah, bh), cmp.Compare(al, bl))
}

func (p Package) plus(o Package) Package {
	return Package{Count: p.Count + o.Count, Bytes: p.Bytes + o.Bytes, Fee: p.Fee + o.Fee}
}

func (p Package) minus(o Package) Package {
	return Package{Count: p.Count - o.Count, Bytes: p.Bytes - o.Bytes, Fee: p.Fee - o.Fee}
}

func single(tx chain.CheckedTx) Package {
	return Package{Count: 1, Bytes: tx.Size(), Fee: tx.Fee()}
}

func sum(list []*entry) (k Package) {
	for _, e := range list {
		k = k.plus(single(e.tx))
	}
	return k
}
