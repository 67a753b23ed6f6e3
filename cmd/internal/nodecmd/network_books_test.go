package nodecmd

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"

	"cairn/chain"
)

// drawnRules are the rules of a random network. Their methods do not use the program's own calculations.
type drawnRules struct {
	spacing, blockSize, halving, maturity uint64
	subsidy, premine                      chain.Amount
}

// drawRules draws from the whole range of `cairn network new`. It prefers the limits, and values whose effects show
// within a few hundred blocks.
func drawRules(r *rand.Rand) drawnRules {
	between := func(least, most uint64) uint64 { // every order of magnitude is equally likely
		return min(uint64(float64(least)*math.Pow(float64(most+1)/float64(least), r.Float64())), most)
	}
	oneOf := func(values ...uint64) uint64 { return values[r.IntN(len(values))] }
	const crn, most = uint64(chain.CRN), 1 << 31
	return drawnRules{
		spacing:   oneOf(1, 86_400, between(1, 86_400), between(1, 600)),
		blockSize: oneOf(10_081, 1<<22, between(10_081, 1<<22), between(10_081, 40_000)),
		halving:   oneOf(1, most, between(1, most), between(1, 30), between(30, 1000)),
		maturity:  oneOf(1, 200, between(1, 200), between(1, 200), between(1, 20), oneOf(most, between(201, most))),
		subsidy:   chain.Amount(oneOf(1, 10_000*crn, between(1, 10_000*crn), between(100, 10_000), between(crn/100, 100*crn))),
		premine:   chain.Amount(oneOf(0, 0, 1, between(1, math.MaxInt64), math.MaxInt64-between(1, math.MaxInt64/2))),
	}
}

func (d drawnRules) flags() string {
	return fmt.Sprintf("--spacing %d --block-size %d --halving %d --maturity %d --subsidy %v --premine %v --difficulty 2",
		d.spacing, d.blockSize, d.halving, d.maturity, d.subsidy, d.premine)
}

func (d drawnRules) subsidyAt(height uint64) chain.Amount { return d.subsidy >> (height / d.halving) }

// firstAtMost returns the first block whose subsidy does not exceed a limit.
func (d drawnRules) firstAtMost(limit chain.Amount) uint64 {
	var halvings uint64
	for d.subsidy>>halvings > limit {
		halvings++
	}
	return max(halvings*d.halving, 1)
}

func (d drawnRules) supply() *big.Int {
	sum := big.NewInt(int64(d.premine) - int64(d.subsidy)) // block 0 has no subsidy
	for s := d.subsidy; s > 0; s /= 2 {
		sum.Add(sum, new(big.Int).Mul(big.NewInt(int64(s)), big.NewInt(int64(d.halving))))
	}
	return sum
}

// The tests pay the usual fee of two grains for a byte.
const grainsPerByte = 2

func feeFor(inputs, outputs int) chain.Amount {
	return chain.Amount(grainsPerByte * chain.TxSize(inputs, outputs, 0))
}

// inputFee is the fee for spending one more coin.
var inputFee = feeFor(2, 1) - feeFor(1, 1)

// coinBook contains the coins that a wallet must have.
type coinBook map[chain.OutPoint]chain.Coin

func (b coinBook) sum(counts func(chain.Coin) bool) (sum chain.Amount) {
	for _, c := range b {
		if counts(c) {
			sum += c.Value
		}
	}
	return sum
}

func (b coinBook) total() chain.Amount { return b.sum(func(chain.Coin) bool { return true }) }

// apply records a confirmed payment, whose outputs belong to the wallet unless they pay the stranger.
func (b coinBook) apply(tx *chain.Tx, stranger chain.Address) {
	for _, in := range tx.Inputs {
		delete(b, in.Prev)
	}
	for i := range tx.Outputs {
		if c := tx.Out(tx.ID(), i, 0); c.Owner != stranger {
			b[c.OutPoint] = c
		}
	}
}

// mostPayable returns the largest amount that one transaction of up to maxSize bytes can pay, with room for change.
func (b coinBook) mostPayable(maxSize int) (most chain.Amount) {
	coins := slices.SortedFunc(maps.Values(b), func(x, y chain.Coin) int { return cmp.Compare(y.Value, x.Value) })
	var sum chain.Amount
	for i, c := range coins {
		if chain.TxSize(i+1, 2, 0) > maxSize {
			break
		}
		sum += c.Value
		most = max(most, sum-min(sum, feeFor(i+1, 1)))
	}
	return most
}
