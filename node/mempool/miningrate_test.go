package mempool_test

import (
	"maps"
	"testing"

	"cairn/chain"
	"cairn/node/mempool"
)

func TestBytesByRateCountsPackagesAsMinersTakeThem(t *testing.T) {
	// Each case is a chain of payments, given by their fees, and divided into the packages that Select takes.
	for name, packages := range map[string][][]chain.Amount{
		"a child lifts its parent":      {{300, 9000}},
		"and its grandparent":           {{300, 600, 9000}},
		"a parent does not lift":        {{9000}, {300}},
		"a lift ends with the generous": {{300, 9000}, {400}},
	} {
		p := mempool.New(mempool.Config{})
		want := map[mempool.FeeRate]int{}
		next := coin(0)
		for _, fees := range packages {
			var total mempool.Package
			for _, fee := range fees {
				tx := pay(fee, 1, next)
				add(t, p, tx)
				next = out(tx, 0)
				total.Bytes += tx.Size()
				total.Fee += fee
			}
			want[total.Rate()] = total.Bytes
		}
		if got := p.BytesByRate(); !maps.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

// BenchmarkBytesByRate sums up a pool of 50,000.
func BenchmarkBytesByRate(b *testing.B) {
	p := full(b)
	for b.Loop() {
		p.BytesByRate()
	}
}
