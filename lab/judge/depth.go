package judge

import (
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/lab/scenario"
)

// j.taken(name) reports whether a node accepted the scenario's payment with this name.
func (j *Judge) taken(name string) bool {
	p := j.pays[name]
	return p != nil && p.id != (chain.Hash{})
}

// notTaken returns the verdict on a claim about a payment that no node accepted. The text contains the reason for the
// rejection.
func (j *Judge) notTaken(name string) (Verdict, string) {
	text := "no node accepted " + name
	if p := j.pays[name]; p != nil && p.record.Why != "" {
		text += ": " + p.record.Why
	}
	return Unknown, text
}

// j.deep(name, depth, nodes) returns the state in which a payment has the required depth on all of the given nodes.
// depth is a number of confirmations, or converge.Off if the nodes must have confirmed a conflicting payment.
func (j *Judge) deep(name string, depth int64, nodes []*node) *state {
	p := j.pays[name]
	return &state{
		nodes: nodes,
		holds: func(s span) []span {
			return onAll(nodes, s, func(n *node) []span { return j.deepOn(n, p.id, depth, s) })
		},
		actual: func(time int64) string {
			worst, text := j.farthest(name, depth, remaining(nodes, time), time)
			if reaches(worst, depth) {
				return "true at " + j.seconds(time)
			}
			return text
		},
		missed: func(s span) (Verdict, string) { return j.shallow(name, depth, remaining(nodes, s.to), s) },
	}
}

// confirmed returns the state in which a payment is confirmed on all honest nodes.
func (j *Judge) confirmed(name string) *state {
	return j.deep(name, int64(j.plan.Confirmed), j.honest(nil))
}

// reaches reports whether a payment's depth meets the required one, which may be converge.Off.
func reaches(depth, required int64) bool {
	return required > 0 && depth >= required || required < 0 && depth < 0
}

// deepOn returns the parts of s in which a payment had the required depth on a node.
func (j *Judge) deepOn(n *node, payment chain.Hash, depth int64, s span) []span {
	return n.when(s, func(tip *block) bool { return reaches(j.tree.depth(tip, payment), depth) })
}

// farthest returns the depth of a payment on the node where it was farthest from the required depth, and a sentence that
// states it. The list of nodes must not be empty.
func (j *Judge) farthest(name string, required int64, nodes []*node, time int64) (int64, string) {
	worst, at := int64(0), nodes[0]
	for i, n := range nodes {
		if d := j.tree.depth(n.tipAt(time), j.pays[name].id); i == 0 || required > 0 && d < worst || required < 0 && d > worst {
			worst, at = d, n
		}
	}
	if worst < 0 {
		return worst, fmt.Sprintf("%s was ruled out on %s at %s", name, at.name, j.seconds(time))
	}
	return worst, fmt.Sprintf("%s was %d deep on %s at %s", name, worst, at.name, j.seconds(time))
}

// j.shallow(…) returns the verdict on a payment that never had enough confirmations on all of the given nodes at the
// same time. The verdict is Fail only if enough blocks were found: one block more than the required confirmations,
// because the first block may have been found before the payment reached its miner.
func (j *Judge) shallow(name string, depth int64, nodes []*node, s span) (Verdict, string) {
	if !slices.ContainsFunc(nodes, func(n *node) bool { return n.tipAt(s.to) != nil }) {
		return Unknown, "none of these nodes was running"
	}
	p := j.pays[name]
	last := j.beforeHeal(s.to)
	from := j.since(p.record.Time, last)
	var after []*block // blocks since the payment, newest first, on the best chain that has the fewest of them
	for i, n := range nodes {
		blocks := slices.Collect(n.tipAt(s.to).foundSince(from))
		if i == 0 || len(blocks) < len(after) {
			after = blocks
		}
	}
	worst, why := j.farthest(name, depth, nodes, s.to)
	side := j.sideOf(nodes[0], s)
	contrary := depth < 0 && worst >= int64(j.plan.Confirmed) && !j.conditionsBefore(last).partitioned() // the payment has won against its rival, so no miner was late
	depth = max(1, depth)
	if found := int64(len(after)); found <= depth {
		v, text := j.luck(found, depth+1, side, span{from, max(from+1, s.to)}, why)
		if j.conditionsAt(last).disturbance() != "" {
			v = Unknown // the odds do not take into account that lost or delayed messages cause stale blocks
		}
		return v, text
	}
	if 0 <= worst && worst < depth {
		why = fmt.Sprintf("%s, although %d blocks were found after it", why, len(after))
	}
	odds := j.oddsBehind(span{p.record.Time, s.to})
	if !contrary {
		odds = min(odds, j.oddsOmitted(p.id, after[depth:], side))
	}
	if odds <= certain {
		return Unknown, fmt.Sprintf("%s. By chance, that happens in 1 of %d runs", why, odds)
	}
	return Fail, why
}

// j.since(from, until) returns the time since which all nodes could follow the same chain: the time of the last heal,
// start, resume, wipe or change of a clock. Only events between the two given times count. If there are none, the
// result is the earlier of these times.
func (j *Judge) since(from, until int64) int64 {
	for _, e := range j.done {
		if (e.endsFault() || e.Action == scenario.Wipe || e.Action == scenario.Skew) && e.time <= until {
			from = max(from, e.time)
		}
	}
	return from
}

// j.beforeHeal(end) returns the time whose conditions explain the state at the end of a period. That is the end itself,
// unless the period ends with nothing but a heal, which has had no effect yet. A heal at the end of the run does count,
// because a longer run might have met the claim.
func (j *Judge) beforeHeal(end int64) int64 {
	if end >= j.end {
		return end
	}
	last := end
	for _, e := range j.done {
		if e.time != end {
			continue
		}
		if e.Action != scenario.Heal {
			return end
		}
		last = end - 1
	}
	return last
}

// oneConfirmed returns the state in which exactly one of the payments is confirmed on all honest nodes.
func (j *Judge) oneConfirmed(names []string) *state {
	confirmedAt := func(time int64) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return len(j.confirmed(name).holds(span{time, time + 1})) == 0 })
	}
	st := &state{nodes: j.honest(nil)}
	st.holds = func(s span) []span {
		var some, several []span
		for _, name := range names {
			held := j.confirmed(name).holds(s)
			several = append(several, outside(append(outside(held, s), outside(some, s)...), s)...)
			some = append(some, held...)
		}
		return outside(append(outside(some, s), several...), s)
	}
	st.actual = func(time int64) string {
		switch confirmed := confirmedAt(time); len(confirmed) {
		case 0:
			return "none of them was confirmed on all at " + j.seconds(time)
		case 1:
			return confirmed[0] + " is confirmed on all"
		default:
			return strings.Join(confirmed, " and ") + " are both confirmed"
		}
	}
	st.missed = func(s span) (verdict Verdict, detail string) {
		if len(confirmedAt(s.to)) > 1 {
			return Fail, st.actual(s.to)
		}
		for _, name := range names {
			if v, text := j.confirmed(name).missed(span{s.to - 1, s.to}); detail == "" || Worse(verdict, v) != v { // keep the best verdict, because one confirmed payment is enough
				verdict, detail = v, text
			}
		}
		return verdict, detail
	}
	return st
}

// neverBoth checks that at most one of two conflicting payments reached c.Deep confirmations on an honest node during
// a period.
func (j *Judge) neverBoth(c *scenario.Expectation, s span) (Verdict, string) {
	var seen []string
	for _, name := range c.Payments {
		for _, n := range j.honest(nil) {
			if len(j.deepOn(n, j.pays[name].id, c.Deep, s)) > 0 {
				seen = append(seen, fmt.Sprintf("%s was %d deep on %s", name, c.Deep, n.name))
				break
			}
		}
	}
	switch len(seen) {
	case 0:
		return Unknown, fmt.Sprintf("neither was ever %d deep", c.Deep)
	case 1:
		return Pass, seen[0] + ", the other never was"
	}
	return Fail, strings.Join(seen, ", ")
}
