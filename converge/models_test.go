package converge

import (
	"math"
	"testing"

	"cairn/test/testfile"
)

// The probability that the attacker gets ahead matches the direct sum, which loses precision only for small
// results.
func TestProbabilityOfAttackerLeadMatchesDirectSum(t *testing.T) {
	choose := func(n, k int) float64 {
		c := 1.0
		for i := 1; i <= k; i++ {
			c *= float64(n-k+i) / float64(i)
		}
		return c
	}
	for _, q := range []float64{0.1, 0.2, 0.3, 0.4, 0.45} {
		for z := 1; z <= 12; z++ {
			p, want := 1-q, 1.0
			for k := 0; k <= z; k++ {
				want -= choose(z+k-1, k) * math.Pow(p, float64(z)) * math.Pow(q, float64(k)) * (1 - math.Pow(q/p, float64(z-k+1)))
			}
			if got := ReversalAhead(q, z); math.Abs(got-want) > 1e-13 {
				t.Errorf("ReversalAhead(%v, %d) = %v, want %v", q, z, got, want)
			}
		}
	}
	// An attacker with one block in advance who must get ahead needs a tie without it.
	if got := ReversalAhead(0.3, 3); !close12(got, 0.18005142857142857) {
		t.Errorf("ReversalAhead(0.3, 3) = %v", got)
	}
}

// The mean is Eyal and Sirer's equation 8, and selfish mining pays from their threshold on.
func TestSelfishMiningRevenueMatchesEyalSirerFormula(t *testing.T) {
	for _, row := range testfile.Table(t, "testdata/selfish_threshold.csv") {
		g, from := testfile.Float(t, row["gamma"]), testfile.Float(t, row["alpha_threshold"])
		for a := 0.01; a < 0.5; a += 0.01 {
			got, _ := SelfishMining(a, g, 1000)
			want := (a*(1-a)*(1-a)*(4*a+g*(1-2*a)) - a*a*a) / (1 - a*(1+(2-a)*a))
			if math.Abs(got.Mean-want) > 1e-12 {
				t.Errorf("alpha %v, gamma %v: revenue %v, want %v", a, g, got.Mean, want)
			}
			if pays := got.Mean > a; pays != (a > from) && math.Abs(a-from) > 1e-9 {
				t.Errorf("alpha %v, gamma %v: pays %v, and it does from %v on", a, g, pays, from)
			}
		}
	}
}

func TestStaleBlockFractionMatchesReferenceTable(t *testing.T) {
	const many = 1 << 50
	for _, row := range testfile.Table(t, "testdata/dembo2020_delay.csv") {
		x := testfile.Float(t, row["lambda_Delta"])
		if got, want := StaleFraction(x, 1, many, 1).Mean, testfile.Float(t, row["stale_fraction"]); !close12(got, want) {
			t.Errorf("delay %v: %v stale, want %v", x, got, want)
		}
		if got, want := ForkProbability(x, 1, many, 1).Mean, testfile.Float(t, row["fork_probability"]); !close12(got, want) {
			t.Errorf("delay %v: %v forked, want %v", x, got, want)
		}
	}
}
