package judge

import (
	"slices"
	"time"

	"cairn/lab/scenario"
)

// While a run is in progress, a check has the verdict Open until its result is final. Events that a user might still
// trigger by hand are not taken into account.

// progress says how far a run has got. Times are in Unix milliseconds.
type progress struct {
	zero        int64             // start of the scenario
	end         int64             // time up to which the run is judged: the last record or, while the run is in progress, Judge.Now
	plannedEnd  int64             // planned end of the scenario, or end if that is later
	ended       bool              // whether the lab has recorded the end of the scenario
	interrupted bool              // whether the run is over although the lab did not record its end
	upcoming    []*scenario.Event // planned events that have not happened yet
}

// unfinished reports whether the histories end before the scenario does: the run is in progress, or was interrupted.
func (p *progress) unfinished() bool { return p.plannedEnd > p.end }

// unixMS converts a time relative to the start of the scenario to Unix milliseconds.
func (p *progress) unixMS(d time.Duration) int64 { return p.zero + d.Milliseconds() }

// formatTime formats a time in Unix milliseconds as the seconds since the start of the scenario.
func (p *progress) formatTime(t int64) string { return RoundSeconds(t - p.zero) }

// lateMS is the maximum time, in milliseconds, between the planned time of an event and its execution by the lab.
const lateMS = 1000

// readUpcomingEvents lists the planned events that have not happened yet. It also marks the nodes that these events
// will start or resume, and those that they will make Byzantine.
func (j *Judge) readUpcomingEvents() {
	j.interrupted = j.Now == 0
	if j.plan == nil || j.interrupted && len(j.plan.Claims) == 0 {
		return
	}
	if !j.interrupted {
		j.end = j.Now
	}
	j.plannedEnd = max(j.end, j.unixMS(j.plan.Until))
	for i := range j.plan.Events {
		e := &j.plan.Events[i]
		if at := j.unixMS(e.At); at+lateMS < j.end || at >= j.plannedEnd {
			continue
		}
		j.upcoming = append(j.upcoming, e)
		for _, i := range e.Nodes {
			switch n := j.nodes[i]; {
			case e.Action.Scope() == scenario.OnProcess && e.Action.Has(scenario.EndsFault):
				n.willReturn = true
			case e.Action == scenario.Turn:
				n.honest = n.honest && e.Behaviour == scenario.Honest
			}
		}
	}
}

// upcomingTimes returns the times of those planned events that have not happened yet, and whose action is selected.
func (p *progress) upcomingTimes(selects func(scenario.Action) bool) (times []int64) {
	for _, e := range p.upcoming {
		if selects(e.Action) {
			times = append(times, p.unixMS(e.At))
		}
	}
	return times
}

func beginsCut(a scenario.Action) bool { return a.Has(scenario.Separates) }

func isHeal(a scenario.Action) bool { return a == scenario.Heal }

// openUnlessDecided returns the verdict v on a claim for the period s or, if the rest of the run can still change it,
// Open.
func (j *Judge) openUnlessDecided(c *scenario.Expectation, s span, v Verdict) Verdict {
	over := min(s.to, j.plannedEnd) <= j.end // a period cannot outlast the scenario
	if c.Kind == scenario.SomeUndone || c.Kind == scenario.NoneUndone {
		over = !j.unfinished() // a block that was deep enough during the period can still be undone after it
	}
	if q := c.Quantifier(); over || q == scenario.Sometime && v == Pass || q == scenario.EveryMoment && v == Fail {
		return v
	}
	return Open
}

// markUndecidedRulesOpen replaces verdicts on the rules with Open while the run is in progress. It keeps violations
// that the rest of the run cannot remedy.
func (j *Judge) markUndecidedRulesOpen(rules []Check) []Check {
	for i := range rules {
		c := &rules[i]
		if j.unfinished() && !j.interrupted && (c.Verdict != Fail || c.Text == ruleUndone || c.Text == ruleConverge) {
			c.Verdict = Open
		}
	}
	return rules
}

// effectUndecided reports whether the rest of the run can still change the verdict on an event. proven states whether
// the histories so far prove that the event had an effect.
func (j *Judge) effectUndecided(e *event, proven bool) bool {
	switch {
	case e.Action == scenario.Lose:
		return j.steadyLossUntil(e.fault) >= j.end
	case e.Action.Has(scenario.Separates):
		return e.fault.periodBeforeFirstLift().to >= j.end
	case e.Action == scenario.Slow:
		return !proven && e.fault.to >= j.end
	case e.Action.Halts():
		return slices.ContainsFunc(j.nodesByIndex(e.Nodes), func(n *node) bool { return n.haltedAt(j.end) })
	case e.Action == scenario.Turn:
		return j.nodes[e.Nodes[0]].behaviour.last().from <= e.time && (!proven || e.Behaviour == scenario.Eclipsing)
	}
	return !proven && j.end < e.time+6*settleMS
}
