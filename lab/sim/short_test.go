package sim

import (
	"sort"
	"testing"
	"time"

	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/lab/scenario"
)

// A scenario that passes must not fail if it ends earlier, at any time after its last event.
func TestPassingScenarioDoesNotFailIfEndedEarly(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	for _, name := range scenario.Builtin() {
		p := played(t, builtin(t, name), 5, nil, nil)
		last := p.s.Events[len(p.s.Events)-1].At
		for _, part := range []time.Duration{0, 1, 2, 4, 8, 16} {
			at := last + (p.s.Until-last)*part/20
			for _, c := range p.judgeAt(t, at, false).Checks {
				if c.Verdict == judge.Fail {
					t.Errorf("%s until %v: %s: %s", name, at, c.Name, c.Detail)
				}
			}
		}
	}
}

// During a run, the judge returns no verdict that changes later.
func TestVerdictsGivenDuringRunNeverChange(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	for _, name := range scenario.Builtin() {
		p := played(t, builtin(t, name), 5, nil, nil)
		end := p.judgeAt(t, p.s.Until, true)
		decided := 0
		for part := range time.Duration(12) {
			at := p.s.Until * part / 12
			r := p.judgeAt(t, at, true)
			if r.Verdict != judge.Open {
				t.Errorf("%s at %v is judged %s", name, at, r.Verdict)
			}
			for i, c := range r.Checks {
				if c.Verdict == judge.Open {
					continue
				}
				decided++
				if c.Verdict != end.Checks[i].Verdict {
					t.Errorf("%s at %v: %s: %s, %s; at the end %s, %s", name, at, c.Name, c.Verdict, c.Detail, end.Checks[i].Verdict, end.Checks[i].Detail)
				}
			}
		}
		if end.Verdict != judge.Pass || decided == 0 {
			t.Errorf("%s: %s at the end, %d checks were decided before", name, end.Verdict, decided)
		}
	}
}

// judgeAt judges a run by its records up to a time of the scenario, either as finished or as still running.
func (p *play) judgeAt(t *testing.T, at time.Duration, goesOn bool) *judge.Report {
	t.Helper()
	now := int64(p.n.start+p.zero) + at.Milliseconds()
	j := &judge.Judge{Params: p.params, Txs: p.n.world.Txs, Now: now}
	lab := upTo(p.rec.labLines, now)
	if !goesOn {
		lab = append(lab[:len(lab):len(lab)], history.Entry{Time: now, Record: &history.Record{Kind: history.End}})
	}
	j.AddLab(lab)
	for i, lines := range p.rec.lines {
		j.AddNode(p.s.Nodes[i].Name, upTo(lines, now))
	}
	report, err := j.Report()
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// upTo returns the records up to a time.
func upTo(lines []history.Entry, end int64) []history.Entry {
	return lines[:sort.Search(len(lines), func(i int) bool { return lines[i].Time > end })]
}
