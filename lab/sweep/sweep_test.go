package sweep

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"cairn/lab/scenario"
	"cairn/test/testenv"
)

func axes(t *testing.T, texts ...string) (list []Axis) {
	t.Helper()
	for _, text := range texts {
		a, err := ParseAxis(text)
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, a)
	}
	return list
}

func newSweep(t *testing.T, version, text string, from, to uint64, sets ...string) *Sweep {
	t.Helper()
	s, err := New(version, text, axes(t, sets...), from, to)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

const small = `# A cut.
title  "Cut # and heal"
nodes  ann ben cat
until  40s
at 5s  cut ann | ben cat   # the shorter side loses
at 20s heal
expect something 1 deep is undone
`

func TestSettingsBecomeScenarioStatements(t *testing.T) {
	for set, want := range map[string]string{
		"links=exponential 50ms":              "links exponential 50ms",
		"until=60s":                           "until 60s",
		"blocks every=3s":                     "blocks every 3s",
		"at _ heal=30s":                       "at 30s heal",
		"at 5s cut=ann ben | cat":             "at 5s cut ann ben | cat",
		"expect something _ deep is undone=2": "expect something 2 deep is undone",
	} {
		s, err := New("", small, axes(t, set), 1, 1)
		if err != nil {
			t.Errorf("%s: %v", set, err)
			continue
		}
		lines := strings.Split(s.Points[0].Text, "\n")
		if !slices.Contains(lines, want) || strings.Count(s.Points[0].Text, want[:5]) != max(1, strings.Count(small, want[:5])) {
			t.Errorf("%s:\n%s", set, s.Points[0].Text)
		}
	}
}

func TestSettingReplacesValueBeforeColon(t *testing.T) {
	const others = "nodes 2\nexpect all agree\nexpect after 5s: all agree\n"
	for _, set := range []string{"expect by _: all agree=80s", "expect by _ all agree=80s:"} {
		if got, err := Set(others+"expect by 9s: all agree\n", []string{set}); err != nil || got != others+"expect by 80s: all agree\n" {
			t.Errorf("%s: %v\n%s", set, err, got)
		}
	}
	got, err := Set(others, []string{"expect _: all agree=always"})
	if err != nil || !strings.HasSuffix(got, "agree\nexpect always: all agree\n") {
		t.Errorf("%v\n%s", err, got)
	}
}

// Invalid values are rejected before the first run. The error names the statement and an allowed form.
func TestInvalidSettingsAreRejectedBeforeFirstRun(t *testing.T) {
	for set, want := range map[string]string{
		"links=50ms,fast":  `links=fast: "fast" is not a valid time: write, for example, 50ms`,
		"lnks=50ms":        `did you mean "links"?`,
		"at=5s heal":       "lines 5 and 6 both match",
		"at _ wipe ann=5s": "no statement has the form",
		"nodes=ann ben":    `nodes=ann ben: line 5: unknown node "cat"`,
		"until=10000h":     "a simulated run can have at most",
	} {
		if _, err := New("", small, axes(t, set), 1, 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", set, err, want)
		}
	}
	for set, want := range map[string]string{
		"depth=1,0":      "depth=0: give a number from 1 to 200",
		"adversary=half": "such as 0.1 or 10%",
		"convention=x":   "write tie-wins, strictly-longer or in-advance",
		"alpha=0.3":      `unexpected statement "alpha"`,
		"experiment=x":   "write race, stale or selfish",
	} {
		if _, err := New("", "experiment race", axes(t, set), 1, 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", set, err, want)
		}
	}
	if _, err := New("", "experiment race\ndifficulty dev", axes(t, "convention=in-advance"), 1, 1); err == nil ||
		!strings.Contains(err.Error(), "needs a fixed difficulty") {
		t.Errorf("mining in advance with a difficulty that adjusts: %v", err)
	}
	for _, set := range []string{"links", "links=", "=5", "links=1s,,2s", "links=1s,1s", "seed=1,2", "at _ slow _=1s"} {
		if a, err := ParseAxis(set); err == nil {
			t.Errorf("%q: %+v", set, a)
		}
	}
	if _, err := New("", small, axes(t, "blocks every=2s,4s", "blocks=every 6s,every 8s"), 1, 1); err == nil ||
		!strings.Contains(err.Error(), `blocks: this is the same statement as in "blocks every"`) {
		t.Errorf("two settings for one statement: %v", err)
	}
	for _, last := range []uint64{maxRuns + 1, math.MaxUint64 - 1, math.MaxUint64} {
		if _, err := New("", small, nil, 0, last); err == nil {
			t.Errorf("a sweep of the seeds 0 to %d is accepted", last)
		}
	}
}

// Runs of different points never share a seed. Without axes, the seeds are the user's.
func TestParameterCombinationsGetDistinctSeeds(t *testing.T) {
	s := newSweep(t, "", small, 5, 104, "links=1ms,2ms,3ms", "until=30s,40s")
	seen := map[uint64]bool{}
	for i, r := range s.Table().Rows {
		if seen[r.seed] || r.seed%seedsApart != uint64(5+i%100) || r.seed > 1<<53 {
			t.Errorf("run %d has the seed %d", i, r.seed)
		}
		seen[r.seed] = true
	}
	if s, err := New("", small, nil, 7, 7); err != nil || s.Table().Rows[0].seed != 7 {
		t.Errorf("%+v, %v", s, err)
	}
}

func everyRow(int) bool { return true }

// play finishes the rows for which the function mine returns true, in random order.
func play(t *testing.T, s *Sweep, mine func(i int) bool) (*Table, string) {
	t.Helper()
	table := s.Table()
	for _, i := range rand.Perm(len(table.Rows)) {
		if !mine(i) {
			continue
		}
		numbers, err := table.Rows[i].Run(t.Context().Err, func(float64) {})
		if err != nil {
			t.Fatal(err)
		}
		table.Finish(table.Rows[i], numbers)
	}
	return table, written(t, table)
}

// A node that lost its chain in a crash did not reorganise it.
func TestChainLostInCrashDoesNotCountAsReorg(t *testing.T) {
	s := newSweep(t, "", "nodes ann ben cat\nuntil 60s\ndifficulty fixed\nat 50s wipe ann", 1, 1)
	table, text := play(t, s, everyRow)
	if deepest := table.cellText(table.Rows[0], "deepest_undone"); deepest != "0" {
		t.Errorf("%s blocks were undone:\n%s", deepest, text)
	}
}

func written(t *testing.T, table *Table) string {
	t.Helper()
	var b bytes.Buffer
	if err := table.Write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// The parts of a sweep result in the same bytes as the whole, even if their columns differ.
func TestMergedPartsEqualWholeSweep(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newSweep(t, "1.0", small, 1, 4, "nodes=ann ben cat,ann ben cat dan", "expect something _ deep is undone=1,2")
	_, whole := play(t, s, everyRow)
	merged := s.Table()
	for part := range 3 {
		_, text := play(t, s, func(i int) bool { return i%3 == part })
		saved := read(t, text)
		if written(t, saved) != text {
			t.Error("a table changes when it is read and written")
		}
		if err := merged.Take(saved); err != nil {
			t.Fatal(err)
		}
		if done := written(t, merged) == whole; done != (part == 2) {
			t.Errorf("after part %d, the table is complete: %v", part, done)
		}
	}
	if !strings.Contains(whole, ",checks.expect something _ deep is undone,") || !strings.Contains(whole, ",cuts.1.sides.2.served,") ||
		!strings.Contains(whole, ",nodes.dan.blocks,") {
		t.Error(whole)
	}
}

func TestMergeRejectsRunsOfDifferentSweep(t *testing.T) {
	table := func(version, text string, to uint64, sets ...string) *Table {
		table := newSweep(t, version, text, 1, to, sets...).Table()
		for _, r := range table.Rows {
			table.Finish(r, Numbers{{"blocks", "1"}})
		}
		return table
	}
	one := table("1", small, 2, "links=1ms")
	for name, other := range map[string]*Table{
		"other settings": table("1", small, 2, "links=2ms"), "other seeds": table("1", small, 3, "links=1ms"),
		"other axis": table("1", small, 2, "until=30s"), "other text": table("1", small+"\n", 2, "links=1ms"),
		"other version": table("2", small, 2, "links=1ms"),
	} {
		if err := one.Take(other); (err == nil) != (name == "other text") { // the end of the file does not matter
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := table("1", small, 9, "links=1ms").Take(one); err != nil {
		t.Errorf("a sweep cannot be extended: %v", err)
	}
	for _, text := range []string{"", "a,b\n1,2\n", "seed,source\nx,y\n", "seed,source,n\n1\n"} {
		if _, err := Read(strings.NewReader(text)); err == nil {
			t.Errorf("%q is read as a table", text)
		}
	}
}

func TestMeansAndConfidenceIntervalsMatchReferenceValues(t *testing.T) {
	near := func(got, want float64) bool { return math.Abs(got-want) < 5e-4 }
	s := summarise([]float64{5, 1, 2, 4, 3}, false)
	if s.Runs != 5 || s.Mean != 3 || !near(s.Low, 1.0368) || !near(s.High, 4.9632) || s.Quantiles != [5]float64{1.2, 2, 3, 4, 4.8} {
		t.Errorf("%+v", s)
	}
	// Intervals of R's prop.test(x, n, correct = FALSE).
	if low, high := wilson(0, 10); !near(low, 0) || !near(high, 0.2775) {
		t.Errorf("none of ten: %v to %v", low, high)
	}
	if low, high := wilson(0.3, 100); !near(low, 0.2189) || !near(high, 0.3958) {
		t.Errorf("30 of 100: %v to %v", low, high)
	}
	for freedom, want := range map[int]float64{1: 12.7062, 6: 2.4469, 10: 2.2281, 30: 2.0423, 1000: 1.9623} {
		if got := student(freedom); math.Abs(got-want) > 2e-3 {
			t.Errorf("%d degrees of freedom: %v, want %v", freedom, got, want)
		}
	}
}

func TestSettingValuesAreConvertedToNumericPlotAxes(t *testing.T) {
	for text, want := range map[string]string{
		"50ms,200ms,1s":                        "[0.05 0.2 1], s",
		"exponential 50ms,exponential 1m":      "[0.05 60], s",
		"10%,20%":                              "[10 20], %",
		"1,2,10":                               "[1 2 10]",
		"5 deep,6 deep":                        "[5 6]",
		"50ms rate 1Mbit/s,50ms rate 20Mbit/s": "[]",
		"rate 1Mbit/s,rate 20Mbit/s":           "[1 20], Mbit/s",
		"20 20 60,30 20 60":                    "[]",
		"50ms,exponential 50ms":                "[]",
		"10 90,20 80":                          "[]",
		"full,ring":                            "[]",
		"0.1,20%":                              "[]",
	} {
		numbers, unit := quantities(strings.Split(text, ","))
		if got := fmt.Sprint(numbers, unit); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

// The report contains a figure for each number, and no text can become markup.
func TestReportPlotsEveryResultAndEscapesText(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newSweep(t, "1", "# <b>\nexperiment race\n", 1, 2, "depth=1,2", "adversary=0.1,0.4", "races=50")
	table, _ := play(t, s, everyRow)
	points := table.Summarise()
	f := table.Figure("undone", points)
	svg := f.SVG()
	if strings.Count(svg, `class="dot"`) != 4+2 || strings.Count(svg, "stroke-dasharray") != 2*4 ||
		!strings.Contains(svg, ">adversary 0.1, theory<") {
		t.Errorf("the figure has %d dots:\n%s", strings.Count(svg, `class="dot"`), svg)
	}
	p := s.Page()
	p.Tables, p.Figures = table.Sections(points, []string{"undone"}), []*Figure{f}
	if html := p.HTML(); !strings.HasPrefix(html, Mark) || strings.Contains(html, "<b>") || !strings.Contains(html, svg) ||
		!strings.Contains(html, "<td>adversary") && !strings.Contains(html, "<th>adversary") {
		t.Error(html)
	}
	if table.Figure("nothing", points) != nil {
		t.Error("there is a figure without points")
	}
}

// Every built-in scenario can be swept.
func TestEveryBuiltInScenarioCanBeSwept(t *testing.T) {
	for _, name := range scenario.Builtin() {
		text, err := scenario.Text(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := New("", text, axes(t, "links=10ms,20ms"), 1, 2); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// On links with a rate, a block now and then waits for a periodic claim, unless that is skipped.
func TestNoSkipRunsAreWholeAndNeverMixedWithOthers(t *testing.T) {
	const text = "nodes 16\ntopology ring\nblocks every 61s\nlinks 30ms rate 40kbit/s\nuntil 100 blocks\nexpect all agree\n"
	skipping, whole := newSweep(t, "1", text, 1, 1), newSweep(t, "1", text, 1, 1)
	whole.NoSkip = true
	a, _ := play(t, skipping, everyRow)
	b, _ := play(t, whole, everyRow)
	if delay := a.cellText(a.Rows[0], "delay_ms"); delay == b.cellText(b.Rows[0], "delay_ms") {
		t.Errorf("both runs have a delay of %s ms", delay)
	}
	if _, err := whole.Restore(b); err != nil {
		t.Error(err)
	}
	if _, err := whole.Restore(a); err == nil || !strings.Contains(err.Error(), "--no-skip") {
		t.Errorf("restoring runs that skip: %v", err)
	}
}
