package lesson

import (
	"math"
	"testing"

	"cairn/converge"
)

// The dials say that no luck is arranged.
func TestRacesWinAsOftenAsTheorySays(t *testing.T) {
	runs := 200
	if testing.Short() {
		runs = 40
	}
	for _, tc := range []struct {
		chapter *Chapter
		k       Case
		want    float64
	}{
		{Undo, Case{Share: 30, Depth: 2}, converge.ReversalAhead(0.3, 2)},
		{Forge, Case{Share: 40, Depth: 4}, math.Pow(40.0/60, 5)}, // the gambler's ruin
		{Forge, Case{Share: 60, Depth: 4}, 1 - math.Pow(40.0/60, patience-4)},
	} {
		wins := 0
		for seed := range uint64(runs) {
			if scoreOf(t, tc.chapter, tc.k, seed).Won {
				wins++
			}
		}
		mean := tc.want * float64(runs)
		t.Logf("%s, %d %%: %d of %d won, and %.1f in theory", tc.chapter.Name, tc.k.Share, wins, runs, mean)
		if math.Abs(float64(wins)-mean) > 2+3*math.Sqrt(mean*(1-tc.want)) {
			t.Errorf("%s, %d %%: the wins are too far from theory", tc.chapter.Name, tc.k.Share)
		}
	}
}
