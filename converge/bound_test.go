package converge

import (
	"math"
	"testing"

	"cairn/test/testfile"
)

func TestReversalBoundsMatchGuoAndRensTable(t *testing.T) {
	for _, row := range testfile.Table(t, "testdata/guo_ren2022_alpha_10.csv") {
		q, delay, z := testfile.Float(t, row["alpha"]), testfile.Float(t, row["lambda_Delta"]), int(testfile.Float(t, row["k"]))
		for column, got := range map[string]float64{"lower": ReversalInAdvance(q, z), "upper": ReversalBound(q, delay, z)} {
			if want := testfile.Float(t, row[column]); math.Abs(got/want-1) > 1e-8 {
				t.Errorf("%s bound for delay %v, depth %d: %v, want %v", column, delay, z, got, want)
			}
		}
	}
}

// naiveBound adds up the theorem's double sum.
func naiveBound(q float64, k int) float64 {
	r := q / (1 - q)
	sum := math.Pow(r, float64(k))
	for i := 1; i <= k; i++ {
		n := 2*k + 1 - i
		odds := math.Pow(1-q, float64(n)) // probability that j of n blocks are the attacker's
		for j := 0; j <= n; j++ {
			sum += math.Pow(r, float64(i-1)) * (1 - r) * odds * math.Pow(r, float64(max(0, 2*k+1-2*i-2*j)))
			odds *= r * float64(n-j) / float64(j+1)
		}
	}
	return sum
}

func TestReversalBoundMatchesDirectSumAndExceedsKnownAttacks(t *testing.T) {
	for _, q := range []float64{leastShare, 0.001, 0.05, 0.25, 0.4, 0.499} {
		for _, z := range []int{1, 2, 7, 30, 250} {
			got, want := ReversalBound(q, 0, z), naiveBound(q, z)
			if math.Abs(got-want) > 1e-7*want {
				t.Errorf("ReversalBound(%v, 0, %d) = %v, want %v", q, z, got, want)
			}
			if plain, advance := Reversal(q, z), ReversalInAdvance(q, z); plain > advance || advance > got {
				t.Errorf("share %v, depth %d: %v, in advance %v, bound %v", q, z, plain, advance, got)
			}
		}
	}
}

func TestSafeDepthGrowsWithDelay(t *testing.T) {
	for _, c := range []struct {
		q, delay float64
		want     int // 0 if no depth is safe
	}{{0.1, 0, 7}, {0.1, 1. / 60, 8}, {0, 0, 1}, {0.1, 0.6, 0}, {0.5, 0, 0}} {
		if z, ok := SafeDepth(c.q, c.delay, 0.001); z != c.want || ok != (c.want > 0) {
			t.Errorf("SafeDepth(%v, %v) = %d, %v; want %d", c.q, c.delay, z, ok, c.want)
		}
	}
	near, _ := DepthFor(0.4999, 0.001)
	if z, ok := SafeDepth(0.4999, 0, 0.001); !ok || z <= near || z > 2*near {
		t.Errorf("close to one half, the safe depth is %d, and %d against the plain attack", z, near)
	}
}
