package sim

import (
	"slices"
	"testing"

	"cairn/lab/judge"
	"cairn/lab/scenario"
)

// idleSeeds is the number of seeds with which each scenario is tried without a fault.
const idleSeeds = 3

// A scenario that passes without its fault proves nothing about the fault. For each line with events other than
// payments, the events are recorded as done but not applied.
func TestScenariosDoNotPassIfFaultInjectionIsDisabled(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for _, name := range []string{
		"partition", "asymmetric-partition", "flapping-partition", "lossy-messengers",
		"clock-skew", "crash-storm", "churn", "late-joiner",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := builtin(t, name)
			tried := map[int]bool{}
			for i := range s.Events {
				line := s.Events[i].Line
				if s.Events[i].Action == scenario.Pay || tried[line] {
					continue
				}
				tried[line] = true
				mustNotPass(t, s, s.Events[i].Text, func(e *scenario.Event) bool { return e.Line == line })
			}
			mustNotPass(t, s, "every fault", func(*scenario.Event) bool { return true })
		})
	}
}

// A node that was present from the beginning is not a late joiner, even if the scenario says so.
func TestLateJoinCheckDoesNotPassIfNodeWasAlwaysOnline(t *testing.T) {
	s := builtin(t, "late-joiner")
	s.Nodes = slices.Clone(s.Nodes)
	for i := range s.Nodes {
		s.Nodes[i].Absent = false
	}
	mustNotPass(t, s, "the absence", func(*scenario.Event) bool { return true })
}

func mustNotPass(t *testing.T, s *scenario.Scenario, what string, idle func(*scenario.Event) bool) {
	t.Helper()
	for seed := range uint64(idleSeeds) {
		r := judgedReport(t, played(t, s, seed, nil, func(p *play) { p.idle = idle }))
		if r.Verdict == judge.Pass {
			t.Errorf("seed %d passes although %q did nothing", seed, what)
			continue
		}
		for _, c := range r.Checks {
			if c.Verdict == r.Verdict {
				t.Logf("%s, seed %d: %s: %s: %s", what, seed, c.Verdict, c.Name, c.Detail)
				break
			}
		}
	}
}
