package sweep

import (
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/test/testenv"
)

// swept runs a whole sweep with the seeds from 1.
func swept(t *testing.T, text string, seeds uint64, sets ...string) (*Table, []PointSummary) {
	t.Helper()
	s := newSweep(t, "9.0.0", text, 1, seeds, sets...)
	_, file := play(t, s, everyRow)
	table := read(t, file)
	return table, table.Summarise()
}

// The attacker gives up her secret branch, which undoes blocks and a payment on her own node only.
func TestTotalsIgnoreAttackerWhoGivesUp(t *testing.T) {
	text, err := scenario.Text("double-spend")
	if err != nil {
		t.Fatal(err)
	}
	_, points := swept(t, text, 8)
	n := points[0].Numbers
	if n["nodes.eve.payments_undone"].Mean == 0 || n["nodes.ben.payments_undone"].Mean != 0 {
		t.Fatalf("the attacks did not fail: %v", n)
	}
	for _, name := range []string{"payments_undone", "deepest_undone", "stale_fraction", "delay_ms"} {
		if n[name].Mean != 0 {
			t.Errorf("%s is %v on links without delay, want 0", name, n[name].Mean)
		}
	}
	if got := [3]float64{n["payments_planned"].Mean, n["payments_refused"].Mean, n["payments_confirmed"].Mean}; got != [3]float64{2, 0, 1} {
		t.Errorf("payments planned, refused and confirmed: %v", got)
	}
}

func TestStaleTheoryFitsUnequalMiners(t *testing.T) {
	testenv.SkipIfShort(t)
	const network = "nodes ann ben cat dan\npower 85 5 5 5\nblocks every 10s\ndifficulty fixed\nlinks 1s\nuntil 2h\n"
	for name, text := range map[string]string{
		"full mesh":                       network,
		"star whose centre does not mine": strings.Replace(network, "85 5 5 5", "0 50 50 0\ntopology star", 1),
	} {
		_, points := swept(t, text, 4)
		got, want := points[0].Numbers["stale_fraction"].Mean, points[0].Numbers["stale_fraction.theory"].Mean
		if blocks := 4 * points[0].Numbers["blocks"].Mean; math.Abs(got-want) > 4*math.Sqrt(want/blocks) {
			t.Errorf("%s: %v stale, theory %v", name, got, want)
		}
	}
}

// Node 2 finds a rival after 300 ms, and from then on wastes no work, although the two blocks cross only much later.
func TestLagEndsWithAnyBlockOfTheHeight(t *testing.T) {
	blocks := []judge.TracedBlock{
		{Height: 1, Finder: 0, Found: 1000, Best: true, Taken: []judge.Arrival{{Node: 1, Time: 1100}, {Node: 2, Time: 9000}}},
		{Height: 1, Finder: 2, Found: 1300, Taken: []judge.Arrival{{Node: 0, Time: 8000}}},
	}
	if got, want := lag(blocks, []float64{6, 1, 3}), (100+3*300)/4.0; got != want {
		t.Errorf("got %v ms, want %v", got, want)
	}
}

func TestStaleTheoryIsMissingIfDelayIsTooLong(t *testing.T) {
	table, points := swept(t, "nodes 3\nuntil 1m\n", 2, "links=10ms,2s")
	s := table.Sections(points, []string{"stale_fraction"})[0]
	if last := len(s.Rows[0]) - 1; s.Rows[0][last] != "theory" || s.Rows[1][last] == "–" || s.Rows[2][last] != "–" || len(s.Notes) != 1 {
		t.Errorf("%+v", s)
	}
}

func TestApproximateTheoryHasItsOwnColumn(t *testing.T) {
	table, _ := swept(t, "experiment stale\nminers 2\ninterval 1s\nblocks 50\n", 1)
	if names := table.Numbers(); slices.Contains(names, "fork_probability.theory") ||
		!slices.Contains(names, "fork_probability.approximation") {
		t.Errorf("results: %q", names)
	}
}

func TestRaceWithDelayHasOnlyTheBound(t *testing.T) {
	table, _ := swept(t, "experiment race\ndelay 1s\ndepth 1\nraces 2\n", 1)
	if names := table.Numbers(); !slices.Equal(names, []string{"trials", "undone", "undone.bound"}) {
		t.Errorf("results: %q", names)
	}
}

func TestIntervalsStayInPossibleRangeAndAreNeverEmpty(t *testing.T) {
	summary := func(name string, values ...string) Summary {
		table := &Table{columns: map[string]int{}}
		for _, v := range values {
			table.Rows = append(table.Rows, &Row{})
			table.Finish(table.Rows[len(table.Rows)-1], Numbers{{name, v}, {"blocks", "30"}})
		}
		return table.summariseColumn(table.Rows, name)
	}
	// The upper end for none of 120 is that of R's prop.test(0, 120, correct = FALSE).
	if s := summary("stale_fraction", "0", "0", "0", "0"); s.Low != 0 || math.Abs(s.High-0.03102) > 1e-5 {
		t.Errorf("no stale block: %+v", s)
	}
	if s := summary("stale_fraction", "0", "0", "0", "0.029"); s.Low != 0 || s.High < 0.03 {
		t.Errorf("one stale block: %+v", s)
	}
	if s := summary("undone", "1", "1", "0.9"); s.High != 1 || s.Low > 0.9 {
		t.Errorf("almost always undone: %+v", s)
	}
	if s := summary("deepest_undone", "0", "0", "9"); s.Low != 0 || s.High < 9 {
		t.Errorf("one deep reorganisation: %+v", s)
	}
	if s := summary("gain", "-0.01", "0.01"); s.Low >= 0 {
		t.Errorf("a gain can be negative: %+v", s)
	}
}

func TestTotalsOfFirstVersionAreLabelledWithTheirMeaning(t *testing.T) {
	old := read(t, saved(t, "0.3.0/cut.csv"))
	s := old.Sections(old.Summarise(), []string{"stale_fraction"})[0]
	if !strings.HasSuffix(s.Label, "(all nodes)") || !strings.Contains(strings.Join(s.Notes, " "), "included Byzantine nodes") {
		t.Errorf("version 0.3.0: %+v", s)
	}
	table, points := swept(t, small, 1)
	if s := table.Sections(points, []string{"stale_fraction"})[0]; !strings.HasSuffix(s.Label, "(honest nodes)") {
		t.Errorf("this version: %+v", s)
	}
}

func TestVerdictsAreCountedSeparately(t *testing.T) {
	table := &Table{Names: []string{"until"}, columns: map[string]int{}}
	for _, v := range []string{"pass", "unknown", "unknown", "fail", "pass"} {
		table.Rows = append(table.Rows, &Row{Values: []string{"1m"}})
		table.Finish(table.Rows[len(table.Rows)-1], Numbers{{"verdict", v}})
	}
	points := table.Summarise()
	rows := table.Sections(points, []string{"verdict"})[0].Rows
	if got := strings.Join(rows[0][1:5], " ") + ": " + strings.Join(rows[1][1:5], " "); got != "runs pass fail unknown: 5 0.4 0.2 0.4" {
		t.Error(got)
	}
	if svg := table.Figure("verdict", points).SVG(); !strings.Contains(svg, ">unknown<") || !strings.Contains(svg, ">fail<") {
		t.Error(svg)
	}
}

func TestQuantilesOfIntervalIncludeRunsWithoutBlock(t *testing.T) {
	table, points := swept(t, "nodes ann ben\nuntil 20s\nat 0s hashrate 1%", 30)
	interval, blocks := points[0].Numbers["over_time.00-20s.interval_s"], points[0].Numbers["over_time.00-20s.best_blocks"]
	if interval.Runs != 30 || math.Abs(interval.Mean*blocks.Mean-20) > 1e-6 || !math.IsInf(interval.Quantiles[2], 1) {
		t.Errorf("interval %+v, blocks %+v", interval, blocks)
	}
	if text, err := json.Marshal(interval); err != nil || !strings.Contains(string(text), "null,null,null]") {
		t.Errorf("%s, %v", text, err)
	}
	if row := table.Sections(points, []string{intervalSeries})[0].Rows[1]; !slices.Contains(row, "no block") {
		t.Error(row)
	}
}

func TestRevenueOfWithheldBlocksIsReported(t *testing.T) {
	table, points := swept(t, "nodes ann eve\npower 30 70\ndifficulty fixed\nuntil 10m\nat 0s turn eve selfish", 3)
	n := points[0].Numbers
	if all := 50 * n["nodes.eve.found"].Mean; math.Abs(n["nodes.eve.revenue_crn.if_published"].Mean-all) > all/20 {
		t.Errorf("eve would earn %+v of %v", n["nodes.eve.revenue_crn.if_published"], all)
	}
	if n["blocks_withheld"].Mean < 100 || !slices.Contains(table.Shown(), "blocks_withheld") {
		t.Errorf("%+v are withheld, and %v are shown", n["blocks_withheld"], table.Shown())
	}
}

// At first, the network computes 2²¹ hashes in a block interval.
func TestSeriesHaveCoinsAndHashesOfEachMiner(t *testing.T) {
	table, points := swept(t, "nodes ann ben\nuntil 60s\nat 20s power ben 3\nat 40s stop ann", 1)
	n, coins := points[0].Numbers, 0.0
	for i, during := range table.periods("miners.ann.hashes") {
		if got, want := n[during.column].Mean, []float64{5 << 21, 5 << 20, 0}[i]; math.Abs(got-want) > want/1000 {
			t.Errorf("%s is %v, want %v", during.column, got, want)
		}
	}
	for _, during := range table.periods("miners.ben.revenue_crn") {
		coins += n[during.column].Mean
	}
	if want := n["nodes.ben.revenue_crn"].Mean; coins != want || want == 0 || !slices.Contains(table.Selectable(), "miners.ann.hashes") {
		t.Errorf("ben earns %v in all periods, want %v; series: %v", coins, want, table.Selectable())
	}
}

func TestRaceHasNoTheoryOfAnotherConvention(t *testing.T) {
	_, points := swept(t, "experiment race\nconvention strictly-longer\ndifficulty main\ndepth 1\nadversary 0.1\nraces 5", 1)
	if got := slices.Sorted(maps.Keys(points[0].Numbers)); !slices.Equal(got, []string{"trials", "undone"}) {
		t.Error(got)
	}
}

// On a line with one miner at its end, the tenth node has each block after ten links.
func TestDelayPercentilesCountNodes(t *testing.T) {
	_, points := swept(t, "nodes 11\npower 1 0 0 0 0 0 0 0 0 0 0\ntopology edges 0-1 1-2 2-3 3-4 4-5 5-6 6-7 7-8 8-9 9-10\n"+
		"links 10ms\nblocks every 1m\nuntil 10m\nexpect all agree", 1)
	for name, want := range map[string]float64{"delay_ms": 55, "median_delay_ms": 50, "p90_delay_ms": 90, "slowest_delay_ms": 100} {
		if got := points[0].Numbers[name].Mean; got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
}

// Ben mines only during the first half, and cat never.
func TestMinerSharesFollowBlocksAndHashes(t *testing.T) {
	_, points := swept(t, "nodes ann ben cat\npower 1 1 0\nuntil 100s\nat 50s stop ben\nexpect all agree", 1)
	n := points[0].Numbers
	share := n["nodes.ben.blocks"].Mean / (n["nodes.ann.blocks"].Mean + n["nodes.ben.blocks"].Mean)
	for name, want := range map[string]float64{
		"nodes.ben.share_of_chain": share, "nodes.ben.share_of_hashes": 1.0 / 3, "nodes.ben.gain": share - 1.0/3, "nodes.ann.gain": 1.0/3 - share,
	} {
		if got, has := n[name]; !has || !(math.Abs(got.Mean-want) < 1e-6) {
			t.Errorf("%s is %+v, want %v", name, got, want)
		}
	}
	if _, has := n["nodes.cat.gain"]; has {
		t.Error("a node that does not mine has a gain")
	}
}
