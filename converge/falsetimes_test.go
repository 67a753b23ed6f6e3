package converge

import (
	"math"
	"testing"
)

// False timestamps gain nothing if the difficulty is fixed.
func TestFalseTimestampsGainNothingAtFixedDifficulty(t *testing.T) {
	for _, q := range []float64{0.05, 0.1, 0.25, 0.3, 0.4, 0.45} {
		for _, z := range []int{1, 2, 3, 6, 12, 30, 60} {
			want, got := Reversal(q, z), ReversalByFalseTimes(q, z, Difficulty{Spacing: 1, HalfLife: 1e12})
			if math.Abs(got-want) > 0.15*want {
				t.Errorf("q %v, z %d: %v, want %v", q, z, got, want)
			}
		}
	}
}

// False timestamps gain more with faster retargeting and with deeper payments.
func TestFalseTimestampsGainMoreWithFasterRetargeting(t *testing.T) {
	slow, fast := Difficulty{Spacing: 15, HalfLife: 1200}, Difficulty{Spacing: 2, HalfLife: 60}
	for _, q := range []float64{0.25, 0.3, 0.4} {
		last := 0.0
		for _, z := range []int{20, 30, 45} {
			fixed, some, more := Reversal(q, z), ReversalByFalseTimes(q, z, slow), ReversalByFalseTimes(q, z, fast)
			if some < fixed || more < some || more/fixed < last {
				t.Errorf("q %v, z %d: %v, %v, %v", q, z, fixed, some, more)
			}
			last = more / fixed
		}
	}
	if ReversalByFalseTimes(0.5, 100, fast) != 1 || ReversalByFalseTimes(0.3, 0, fast) != 1 || ReversalByFalseTimes(0, 1, fast) != 0 {
		t.Error("limits")
	}
}
