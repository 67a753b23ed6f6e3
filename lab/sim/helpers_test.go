package sim

import (
	"slices"
	"strings"
	"testing"

	"cairn/lab/judge"
	"cairn/lab/scenario"
)

const convergeRule = "rule: after the last heal honest nodes reach one tip"

func parse(t testing.TB, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse(text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return s
}

func builtin(t *testing.T, name string) *scenario.Scenario {
	t.Helper()
	text, err := scenario.Text(name)
	if err != nil {
		t.Fatal(err)
	}
	return parse(t, text)
}

func playSeed(t testing.TB, s *scenario.Scenario, seed uint64) *Result {
	t.Helper()
	r, err := Play(t.Context().Err, s, Run{Seed: seed})
	if err != nil {
		t.Fatalf("seed %d: %v\n%s", seed, err, s.Text)
	}
	return r
}

// playReport plays a scenario with seed 1.
func playReport(t *testing.T, text string) *judge.Report {
	t.Helper()
	return playSeed(t, parse(t, text), 1).Report
}

// played returns a finished run. The functions change and prepare may be nil: change is passed to newPlay, and prepare
// is called before the run.
func played(t testing.TB, s *scenario.Scenario, seed uint64, change func(*Config), prepare func(*play)) *play {
	t.Helper()
	p, err := newPlay(s, seed, change)
	if err != nil {
		t.Fatal(err)
	}
	if prepare != nil {
		prepare(p)
	}
	if err := p.run(t.Context().Err); err != nil {
		t.Fatal(err)
	}
	return p
}

func judgedReport(t testing.TB, p *play) *judge.Report {
	t.Helper()
	r, err := p.judgeRun()
	if err != nil {
		t.Fatal(err)
	}
	return r.Report
}

// checkNamed returns the last check with the given name.
func checkNamed(t testing.TB, r *judge.Report, name string) judge.Check {
	t.Helper()
	for _, c := range slices.Backward(r.Checks) {
		if c.Name == name {
			return c
		}
	}
	t.Fatalf("no check %q among %+v", name, r.Checks)
	return judge.Check{}
}

// wantCheck plays a scenario, and expects that the named check has the given verdict, and a detail that contains says.
func wantCheck(t *testing.T, text, name string, want judge.Verdict, says string) {
	t.Helper()
	if got := checkNamed(t, playReport(t, text), name); got.Verdict != want || !strings.Contains(got.Detail, says) {
		t.Errorf("%s\n%q is %s, %q; want %s with %q", text, name, got.Verdict, got.Detail, want, says)
	}
}
