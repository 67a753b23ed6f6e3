package sim

import (
	"flag"
	"fmt"
	"testing"

	"cairn/chain"
	"cairn/converge"
	"cairn/test/testenv"
)

// grid makes the tests run all points of the experiments; see `make experiments`.
var grid = flag.Bool("grid", false, "run the experiments of the literature on all points, not a few")

// points returns the first n elements of a list, or all of them with -grid.
func points[T any](few int, all []T) []T {
	if *grid {
		return all
	}
	return all[:few]
}

func races(t *testing.T, c RaceConfig) (wins int) {
	t.Helper()
	for batch := range c.Batches() {
		won, err := Race(c, batch)
		if err != nil {
			t.Fatal(err)
		}
		wins += won.Wins
	}
	return wins
}

// wantNear logs a measured share beside its theory, and expects that chance explains the difference.
func wantNear(t *testing.T, what string, got float64, want converge.Expected) {
	t.Helper()
	if !want.Within(got) {
		t.Errorf("%s %v, want %.5f ± %.5f", what, got, want.Mean, 4*want.Deviation)
	}
	t.Logf("%s %.5f, theory %.5f, %+.1f deviations", what, got, want.Mean, (got-want.Mean)/want.Deviation)
}

// The share of undone payments is the one computed by Rosenfeld and by Grunspan and Pérez-Marco.
func TestExperimentDoubleSpendRateMatchesTheory(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	type point struct {
		attacker int64
		depth    int
	}
	all := []point{{300_000, 3}, {100_000, 1}}
	for _, q := range []int64{100_000, 200_000, 300_000, 400_000} {
		for z := range 6 {
			all = append(all, point{q, z + 1})
		}
	}
	count := 500
	if *grid {
		count = 1000
	}
	for _, p := range points(2, all) {
		for _, tieWins := range []bool{true, false} {
			c := RaceConfig{Attacker: p.attacker, Depth: p.depth, TieWins: tieWins, Races: count, Seed: 7}
			q, chance := float64(p.attacker)/Whole, converge.ReversalAhead
			if tieWins {
				chance = converge.Reversal
			}
			want := converge.OfTrials(chance(q, p.depth), count)
			got := float64(races(t, c)) / float64(count)
			wantNear(t, fmt.Sprintf("q %v, depth %d, a tie wins %v: undone", q, p.depth, tieWins), got, want)
		}
	}
}

// If difficulty adjusts, false timestamps help an attacker as much as theory predicts.
func TestExperimentGainFromFalseTimestampsMatchesTheory(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	count := 500
	if *grid {
		count = 5000
	}
	for _, like := range []*chain.Params{chain.Dev(), chain.Main()} {
		for _, depth := range []int{3, 12} {
			got := float64(races(t,
				RaceConfig{Attacker: 400_000, Depth: depth, TieWins: true, Races: count, Seed: 9, Like: like})) / float64(count)
			rule := converge.Difficulty{Spacing: float64(like.Spacing), HalfLife: float64(like.HalfLife)}
			want := converge.OfTrials(converge.ReversalByFalseTimes(0.4, depth, rule), count)
			wantNear(t, fmt.Sprintf("%s, depth %d: undone", like.Name, depth), got, want)
		}
	}
}

// Withholding blocks earns no more with adjusting difficulty than with fixed difficulty.
func TestExperimentRetargetingDoesNotRewardWithholding(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	blocks := 5000
	if *grid {
		blocks = 50_000
	}
	for _, attacker := range []int64{250_000, 300_000, 400_000} {
		got, err := Withhold(WithholdConfig{Attacker: attacker, Like: chain.Dev(), Blocks: blocks, Seed: 12})
		if err != nil {
			t.Fatal(err)
		}
		want, _ := converge.SelfishMining(float64(attacker)/Whole, 0, blocks)
		revenue := float64(got.Own) / float64(got.Heights)
		wantNear(t, fmt.Sprintf("alpha %v: revenue", float64(attacker)/Whole), revenue, want)
	}
}

// The number of stale blocks, and of heights with several blocks, is as theory predicts for a constant delay.
func TestExperimentStaleBlockRateMatchesTheory(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, p := range points(2, []struct {
		miners int
		delay  chain.Time // with 10 s between blocks
		blocks int
	}{
		{30, 500, 2000},
		{10, 2000, 2000},
		{1000, 500, 2000},
		{100, 100, 10_000},
		{100, 1000, 10_000},
		{100, 5000, 10_000},
		{100, 10_000, 10_000},
		{10, 1000, 50_000},
		{3, 1000, 50_000},
	}) {
		got, err := Stale(StaleConfig{Miners: p.miners, Interval: 10_000, Delay: p.delay, Blocks: p.blocks, Seed: 3})
		if err != nil {
			t.Fatal(err)
		}
		stale, forks := float64(got.Stale)/float64(got.Blocks), float64(got.Forked)/float64(got.Heights)
		wantStale := converge.StaleFraction(float64(p.delay), 10_000, p.miners, p.blocks)
		wantForks := converge.ForkProbability(float64(p.delay), 10_000, p.miners, p.blocks)
		point := fmt.Sprintf("%d miners, delay %d ms", p.miners, p.delay)
		wantNear(t, point+": stale", stale, wantStale)
		wantNear(t, point+": forked", forks, wantForks)
	}
}

// A selfish miner's revenue is the one computed by Eyal and Sirer.
func TestExperimentSelfishMiningRevenueMatchesTheory(t *testing.T) {
	testenv.SkipIfShort(t)
	type point struct{ attacker, near int64 }
	all := []point{{400_000, 500_000}, {250_000, 0}}
	for a := int64(100_000); a <= 450_000; a += 50_000 {
		all = append(all, point{a, 0}, point{a, 500_000}, point{a, Whole})
	}
	blocks := 5000
	if *grid {
		blocks = 20_000
	}
	for _, p := range points(2, all) {
		got, err := Selfish(SelfishConfig{Attacker: p.attacker, Near: p.near, Blocks: blocks, Seed: 11})
		if err != nil {
			t.Fatal(err)
		}
		a, g := float64(p.attacker)/Whole, float64(p.near)/Whole
		wantRevenue, wantStale := converge.SelfishMining(a, g, blocks)
		revenue, stale := float64(got.Own)/float64(got.Heights), float64(got.Stale)/float64(got.Blocks)
		point := fmt.Sprintf("alpha %v, gamma %v", a, g)
		wantNear(t, point+": revenue", revenue, wantRevenue)
		wantNear(t, point+": stale", stale, wantStale)
	}
}

// Without a selfish miner there are no stale blocks, because each block reaches all nodes before the next is found.
func TestExperimentHonestMiningProducesNoStaleBlocks(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range uint64(3) {
		got, err := Selfish(SelfishConfig{Near: 500_000, Blocks: 5000, Seed: seed})
		if err != nil || got.Stale != 0 || got.Heights != 5000 || got.Own != 0 {
			t.Errorf("seed %d: %+v, %v", seed, got, err)
		}
	}
}
