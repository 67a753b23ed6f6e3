package sim

import (
	"math"
	"math/rand/v2"
	"testing"
)

// Means and spreads match theory within four standard errors.
func TestRandomDistributionsHaveExpectedMeanAndSpread(t *testing.T) {
	const n = 200_000
	for name, c := range map[string]struct {
		draw         func(r rand.Source) int64
		mean, spread float64
	}{
		"exponential": {func(r rand.Source) int64 { return exponential(r, 1_000_000) }, 1e6, 1e6},
		"lognormal": {
			func(r rand.Source) int64 { return lognormal(r, 1_000_000, 500) },
			1e6 * math.Exp(0.125), 1e6 * math.Exp(0.125) * math.Sqrt(math.Expm1(0.25)),
		},
	} {
		r := stream(1, name, 0)
		var sum, squares float64
		for range n {
			x := float64(c.draw(r))
			sum += x
			squares += x * x
		}
		mean := sum / n
		spread := math.Sqrt(squares/n - mean*mean)
		if math.Abs(mean-c.mean) > 4*c.spread/math.Sqrt(n) || math.Abs(spread-c.spread) > 0.02*c.spread {
			t.Errorf("%s: mean %.0f, spread %.0f; want %.0f and %.0f", name, mean, spread, c.mean, c.spread)
		}
	}
}

func TestFixedPointLogAndExpMatchMathPackage(t *testing.T) {
	for x := uint64(0); x < one; x += one / 9973 {
		f := float64(x) / one
		if got := float64(log1p(x)) / one; math.Abs(got-math.Log1p(f)) > 1e-6 {
			t.Fatalf("ln(1+%f) is %f", f, got)
		}
		if got := float64(exp2(x)) / one; math.Abs(got-math.Exp2(f)) > 1e-6 {
			t.Fatalf("2^%f is %f", f, got)
		}
	}
}

// The mean latencies between regions are those of SimBlock.
func TestRegionLatenciesMatchSimBlock(t *testing.T) {
	r := stream(1, "regions", 0)
	for from, row := range regionLatency {
		for to, want := range row {
			sum := 0.0
			const n = 20_000
			for range n {
				sum += float64(regional(r, uint8(from), uint8(to)))
			}
			if mean := sum / n; math.Abs(mean-float64(want)) > 1.5 {
				t.Errorf("from region %d to %d %.1f ms, want %d", from, to, mean, want)
			}
		}
	}
}
