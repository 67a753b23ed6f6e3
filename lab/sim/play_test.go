package sim

import (
	"testing"

	"cairn/lab/judge"
)

func TestBuiltInScenariosPassWithSeveralSeeds(t *testing.T) {
	seeds := []uint64{0, 1, 3, 4, 5}
	if testing.Short() {
		seeds = seeds[:1]
	}
	for i, name := range []string{
		"partition", "asymmetric-partition", "flapping-partition", "lossy-messengers",
		"clock-skew", "crash-storm", "churn", "late-joiner", "generals", "51-percent", "double-spend", "censorship",
		"eclipse", "equivocation", "selfish-mining", "spam", "withholding", "finality-partition", "finality-minority",
		"finality-51-percent", "finality-traitors",
	} {
		if testing.Short() && i%9 != 0 {
			continue
		}
		s := builtin(t, name)
		seeds := seeds
		if name == "lossy-messengers" {
			seeds = append([]uint64{2, 14, 24, 45}, seeds...) // these failed before nodes repeated lost requests
		}
		for _, seed := range seeds {
			r := playSeed(t, s, seed)
			if r.Report.Verdict != judge.Pass {
				t.Errorf("%s, seed %d: %s", name, seed, r.Report.Verdict)
				for _, c := range r.Report.Checks {
					if c.Verdict != judge.Pass {
						t.Logf("  %+v", c)
					}
				}
			}
		}
	}
}
