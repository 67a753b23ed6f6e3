package nodecmd

import "testing"

func TestDescribeFastestComparesOnlyMeasuredRates(t *testing.T) {
	const fastest = "The fastest kernel in this run is b, with 30.00 MH/s.\n"
	for want, rates := range map[string][]kernelRate{
		fastest + "On all 4 cores, b is 3.0 times as fast as on one.\n": {{"a", 1, 12}, {"a", 4, 20}, {"b", 1, 10}, {"b", 4, 30}},
		"On all 2 cores, b is 0.9 times as fast as on one.\n":           {{"b", 1, 10}, {"b", 2, 9}},
		fastest: {{"a", 3, 20}, {"b", 3, 30}},
		"":      {{"a", 1, 20}},
	} {
		if got := describeFastest(rates); got != want {
			t.Errorf("%v: %q, want %q", rates, got, want)
		}
	}
}
