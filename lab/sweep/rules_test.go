package sweep

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
)

// near reports whether a mean is within about four standard errors of the wanted value.
func near(s Summary, want float64) bool { return math.Abs(s.Mean-want) <= 2*(s.High-s.Mean) }

// asertTheory returns the value in the named column of the table of ASERT's theory, for a half-life in blocks.
func asertTheory(t *testing.T, halfLife, column string) float64 {
	t.Helper()
	rows := testfile.Table(t, "testdata/theory/28_asert_theory.csv")
	row := rows[slices.IndexFunc(rows, func(row map[string]string) bool { return row["halflife_T"] == halfLife })]
	return testfile.Float(t, row[column])
}

func TestSeriesFollowTheoryAfterHalfOfHashRateLeaves(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	table, points := swept(t, "nodes 1\nblocks every 10s\nuntil 440 blocks\nat 20 blocks hashrate 50%\n",
		20, "half-life=20 blocks,60 blocks")
	for _, p := range points {
		missing := asertTheory(t, strings.Fields(p.Values[0])[0], "excess_blocks_x2")
		if got := p.Numbers["blocks"]; !near(got, 440-missing) {
			t.Errorf("%s: %+v blocks, want %v fewer than 440", p.Values, got, missing)
		}
		periods, predicted := table.periods(intervalSeries), 0.0
		for _, during := range periods {
			got, want := p.Numbers[during.column], p.Numbers[during.column+".theory"].Mean
			predicted += float64(during.to-during.from) / want
			if !near(got, want) {
				t.Errorf("%s: %s is %+v, want %v", p.Values, during.column, got, want)
			}
		}
		if math.Abs(440-predicted-missing) > missing/50 { // the run ends after seven half-lives
			t.Errorf("%s: the curve of the theory has %v blocks, want %v fewer than 440", p.Values, predicted, missing)
		}
		if got := p.Numbers["over_time.4290-4400s.difficulty"]; !near(got, 0.5) {
			t.Errorf("%s: the last difficulty is %+v, want 0.5", p.Values, got)
		}
	}
}

// Most periods have no block. The mean of the runs' intervals would be less than 100 s.
func TestSeriesOfIntervalsCountsRunsWithoutBlock(t *testing.T) {
	_, points := swept(t, "nodes 1\ndifficulty fixed\nblocks every 10s\nuntil 100s\nat 0s hashrate 5%\n", 300)
	if got := points[0].Numbers["over_time.000-100s.interval_s"]; got.Runs != 300 || !near(got, 200) || near(got, 100) {
		t.Errorf("got %+v, want 200", got)
	}
}

func TestSeriesEndWithLongerPeriod(t *testing.T) {
	table, _ := swept(t, "nodes 1\nuntil 61s\n", 1)
	if got := table.periods(intervalSeries); len(got) != 3 || got[2].from != 40 || got[2].to != 61 {
		t.Errorf("got %v, want a third and last period from 40 to 61 s", got)
	}
}

func TestSeriesHaveNoTheoryWhereItDoesNotApply(t *testing.T) {
	for _, statement := range []string{"links 1s", "at 5s stop node1", "at 2s hashrate 1%"} {
		table, _ := swept(t, "nodes 2\nuntil 20s\nat 1s hashrate 50%\n"+statement, 1)
		if got := table.periods(intervalSeries + ".theory"); got != nil {
			t.Errorf("%s: %v", statement, got)
		}
	}
}

func TestSeriesAreDrawnFromSavedTable(t *testing.T) {
	table, points := swept(t, "nodes 2\nuntil 100s\nat 20s hashrate 50%\n", 3, "subsidy=1,2")
	svg := table.Figure(intervalSeries, points).SVG()
	for _, want := range []string{">time, s<", ">block interval, s<", ">subsidy 2<", ">subsidy 2, theory<"} {
		if !strings.Contains(svg, want) {
			t.Errorf("the figure lacks %s:\n%s", want, svg)
		}
	}
}

func TestRevenueIsSubsidiesAndFees(t *testing.T) {
	const text = "nodes ann ben cat\npower 1 1 0\nlinks 500ms\nuntil 100s\nat 5s cat pays ann 1 fee 0.25\n"
	_, points := swept(t, text, 1, "subsidy=0.00000001,3")
	for _, p := range points {
		subsidy, _ := strconv.ParseFloat(p.Values[0], 64)
		var fees []float64
		for _, miner := range []string{"nodes.ann", "nodes.ben"} {
			fees = append(fees, p.Numbers[miner+revenueColumn].Mean-subsidy*p.Numbers[miner+".blocks"].Mean)
		}
		if math.Abs(slices.Min(fees)) > 1e-9 || math.Abs(slices.Max(fees)-0.25) > 1e-9 {
			t.Errorf("subsidy %v: the miners earned %v in fees, want 0.25 for one of them", subsidy, fees)
		}
		if _, has := p.Numbers["nodes.cat"+revenueColumn]; has {
			t.Error("cat does not mine, but has a revenue")
		}
	}
}

func TestSelfishRevenueWithRandomTiesDoesNotDependOnGamma(t *testing.T) {
	testenv.SkipIfShort(t)
	_, points := swept(t, "experiment selfish\nalpha 0.2\nties random\nblocks 1000\n", 4, "gamma=0,1")
	for _, p := range points {
		const want = 0.182418 // equation 8 of Eyal and Sirer, with gamma 0.5; 0.13 with gamma 0, and 0.235 with gamma 1
		if got := p.Numbers["revenue"]; math.Abs(got.Mean-want) > 0.025 || math.Abs(p.Numbers["revenue.theory"].Mean-want) > 1e-6 {
			t.Errorf("gamma %s: the revenue is %+v, and its theory %v, want %v", p.Values, got, p.Numbers["revenue.theory"].Mean, want)
		}
	}
}
