package nodecmd

import (
	"strings"
	"testing"
)

func TestDescribeFastestGivesOnlyMeasuredRates(t *testing.T) {
	const fastest = "\nIts fastest kernel in this run is b."
	for want, rates := range map[string][]kernelRate{
		"10 MH/s on 1 thread, and at 30 MH/s on all 4 cores." + fastest: {{"a", 1, 12}, {"a", 4, 20}, {"b", 1, 10}, {"b", 4, 30}},
		"10 MH/s on 1 thread, and at 9 MH/s on both cores.":             {{"b", 1, 10}, {"b", 2, 9}},
		"30 MH/s on 3 threads." + fastest:                               {{"a", 3, 20}, {"b", 3, 30}},
		"20 MH/s on 1 thread.":                                          {{"a", 1, 20}},
	} {
		if got := describeFastest(rates); got != "This computer mines at "+want {
			t.Errorf("%v: %q, want %q", rates, got, want)
		}
	}
}

func TestRateTableHasOneRowForEachKernel(t *testing.T) {
	var out strings.Builder
	rateTable([]kernelRate{{"a", 1, 0.5}, {"a", 4, 2}, {"b family", 1, 10}, {"b family", 4, 30}}, []int{1, 4}).Print(&out, "")
	const want = "KERNEL    1 THREAD  4 THREADS\na         500 kH/s  2 MH/s\nb family  10 MH/s   30 MH/s\n"
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}
