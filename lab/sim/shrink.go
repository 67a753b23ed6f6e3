package sim

import (
	"cmp"
	"slices"
	"strings"

	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/lab/scenario"
)

// maxTries is the maximum number of shortened scenarios that Shrink runs.
const maxTries = 200

// Shrink removes events from the scenario of a failed check, as long as the same check still fails. It first removes
// large groups of events, and then single ones (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing
// input", 2002). If ended() returns an error, Shrink returns the shortest failing run that it has found so far.
func Shrink(ended func() error, c *Checked) *Checked {
	if len(c.Violations) == 0 {
		return c
	}
	lines := strings.Split(strings.TrimSuffix(c.Scenario, "\n"), "\n")
	best := c
	for size, tries := len(lines)/2, 0; size > 0; size /= 2 {
		for at := 0; at < len(lines) && tries < maxTries && ended() == nil; {
			fewer := slices.Concat(lines[:at], lines[min(len(lines), at+size):])
			tries++
			if shorter := fails(ended, fewer, c); shorter != nil {
				lines, best = fewer, shorter
				continue
			}
			at += size
		}
	}
	return best
}

// fails(ended, lines, as) runs a shortened scenario, and returns the result if the run fails the same check as the
// original run. Otherwise, it returns nil. It also returns nil if the shortened scenario does not end all faults in
// time, because the nodes then need not agree.
func fails(ended func() error, lines []string, as *Checked) *Checked {
	text := strings.Join(lines, "\n") + "\n"
	s, err := scenario.Parse(text)
	if err != nil || !calmAtEnd(s) {
		return nil
	}
	got, err := checkText(ended, text, as.Seed)
	if err != nil || len(got.Violations) == 0 || kindOf(got.Violations[0]) != kindOf(as.Violations[0]) {
		return nil
	}
	return got
}

// calmAtEnd reports whether all faults of a scenario end at least calmFor before the scenario ends. The loss of some
// messages need not end, if it begins early enough for the judge to decide.
func calmAtEnd(s *scenario.Scenario) bool {
	faultyLinks := false
	skewed := make([]bool, len(s.Nodes))
	processes := make([]scenario.Process, len(s.Nodes))
	for i, n := range s.Nodes {
		if n.Absent {
			processes[i] = scenario.Stopped
		}
	}
	for _, e := range s.Events {
		scope := e.Action.Scope()
		switch {
		case e.At > s.Until-calmFor && e.Action.Has(scenario.NeedsRecovery):
			return false
		case e.Action == scenario.Lose:
			faultyLinks = faultyLinks || e.At > s.Until-lossyFor
		case scope == scenario.OnLinks:
			faultyLinks = !e.Action.Has(scenario.EndsFault)
		case scope == scenario.OnClock:
			skewed[e.Nodes[0]] = e.By != 0
		case scope == scenario.OnProcess:
			for _, n := range e.Nodes {
				processes[n], _ = processes[n].After(e.Action)
			}
		}
	}
	halted := slices.ContainsFunc(processes, func(p scenario.Process) bool { return p != scenario.Running })
	return !faultyLinks && !halted && !slices.Contains(skewed, true)
}

// kindOf returns the kind of a violation: its description without the details.
func kindOf(violation string) string {
	kind, _, _ := strings.Cut(strings.TrimPrefix(violation, judge.OfRule.Name("")), ":")
	return kind
}

// Line is one record of a run's histories, with the node that wrote it.
type Line struct {
	Node string // name of the node; "" for records of the lab
	history.Entry
}

// Replay runs a checked scenario again, and returns the records of all histories, sorted by time.
func Replay(ended func() error, c *Checked) ([]Line, error) {
	p, err := playText(ended, c.Scenario, c.Seed)
	if err != nil {
		return nil, err
	}
	var all []Line
	for _, r := range p.rec.labLines {
		all = append(all, Line{"", r})
	}
	for i, lines := range p.rec.lines {
		for _, r := range lines {
			all = append(all, Line{p.s.Nodes[i].Name, r})
		}
	}
	slices.SortStableFunc(all, func(a, b Line) int { return cmp.Compare(a.Time, b.Time) })
	return all, nil
}
