package judge

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/lab/scenario"
)

// IdleEvent describes an event that did nothing, such as a refused payment or a heal without a fault. Unlike a fault
// without an effect, which has a Check, it does not change the verdict.
type IdleEvent struct {
	Event string `json:"event"`          // the event in the syntax of scenario files
	Line  int    `json:"line,omitempty"` // line of the scenario that planned the first such event; 0 if a user added it
	Times int    `json:"times"`          // how often the event did nothing
	At    int64  `json:"first_ms"`       // first time at which it did nothing, relative to the start of the scenario
	Why   string `json:"why"`            // the reason at that time
}

func (e IdleEvent) String() string {
	text, when := e.Event, "at "+RoundSeconds(e.At)
	if e.Line > 0 {
		text += fmt.Sprintf(" (line %d)", e.Line)
	}
	if e.Times > 1 {
		when = fmt.Sprintf("%d times, first %s", e.Times, when)
	}
	return fmt.Sprintf("%s did nothing %s: %s", text, when, e.Why)
}

// eventsWithoutEffect returns the events that did nothing and have no Check, sorted by time. Events with the same text
// share an element.
func (j *Judge) eventsWithoutEffect() []IdleEvent {
	all := slices.Concat(j.refusedPayments(), j.eventsWithoutChange(), j.unexecutedEvents())
	slices.SortStableFunc(all, func(a, b IdleEvent) int { return cmp.Compare(a.At, b.At) })
	list, places := []IdleEvent{}, map[string]int{}
	for _, e := range all {
		if _, known := places[e.Event]; !known {
			places[e.Event], list = len(list), append(list, e)
		}
		list[places[e.Event]].Times++
	}
	if j.plan != nil {
		for _, e := range j.plan.Events {
			if i, idle := places[e.Text]; idle && e.At.Milliseconds() <= list[i].At {
				list[i].Line = e.Line
			}
		}
	}
	return list
}

func (j *Judge) refusedPayments() (list []IdleEvent) {
	for r, refusal := range j.paymentRecords() {
		if refusal != "" {
			list = append(list, IdleEvent{Event: paymentText(r.Record), At: r.Time - j.zero, Why: refusal})
		}
	}
	return list
}

// eventsWithoutChange returns the executed events that asked for a state in which the network already was.
func (j *Judge) eventsWithoutChange() (list []IdleEvent) {
	for _, e := range j.events {
		if e.whyIdle != "" {
			list = append(list, IdleEvent{Event: e.Text, At: e.time - j.zero, Why: e.whyIdle})
		}
	}
	return list
}

// unexecutedEvents returns the planned events without a Check that the lab did not execute.
func (j *Judge) unexecutedEvents() (list []IdleEvent) {
	if j.plan == nil {
		return nil
	}
	left := map[string]int{} // executed events that have not been matched with a planned one, by text
	for _, e := range j.events {
		left[e.Text]++
	}
	for i := range j.plan.Events {
		e := &j.plan.Events[i]
		idle := IdleEvent{Event: e.Text, At: e.At.Milliseconds()}
		switch {
		case j.effectTestFor(e) != nil:
		case e.At >= j.plan.Until:
			idle.Why = fmt.Sprintf("the run ends at %v", j.plan.Until)
		case left[e.Text] > 0:
			left[e.Text]--
		case e.Action != scenario.Pay && j.unixMS(e.At)+lateMS < j.end:
			idle.Why = "the lab could not apply it"
		}
		if idle.Why != "" {
			list = append(list, idle)
		}
	}
	return list
}
