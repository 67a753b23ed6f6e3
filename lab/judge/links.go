package judge

import (
	"fmt"
	"iter"
	"slices"
	"sort"

	"cairn/lab/scenario"
)

// linkSet is the set of directed links that an event names. A link is in the set if both of its ends have a number,
// and these differ. The zero value contains all links.
type linkSet struct{ senders, receivers []int16 }

func newLinkSet(e *scenario.Event, nodes int) linkSet {
	number := func(groups ...[]int) []int16 {
		numbers := make([]int16, nodes)
		for k, group := range groups {
			for _, n := range group {
				numbers[n] = int16(k + 1)
			}
		}
		return numbers
	}
	switch {
	case len(e.Groups) > 0:
		sides := number(e.Groups...)
		return linkSet{sides, sides}
	case len(e.Others) > 0 && len(e.Nodes)+len(e.Others) < 2*nodes:
		return linkSet{number(e.Nodes), number(nil, e.Others)}
	}
	return linkSet{}
}

func (l linkSet) has(from, to int) bool {
	return l.senders == nil || l.senders[from] != 0 && l.receivers[to] != 0 && l.senders[from] != l.receivers[to]
}

// linkFault is a cut, loss or delay. It lasts until it has ended on all of its links, or until the end of the run.
type linkFault struct {
	span
	event *event
	lifts []*event // later events that ended the fault on some or all of its links
}

func (f *linkFault) isCut() bool { return f.event.Action.Has(scenario.Separates) }

// affects reports whether the fault, which has begun, is still in effect on a directed link at the given time.
func (f *linkFault) affects(from, to int, time int64) bool {
	return f.event.links.has(from, to) &&
		!slices.ContainsFunc(f.lifts, func(e *event) bool { return e.time <= time && e.links.has(from, to) })
}

// periodBeforeFirstLift returns the period in which the fault was in effect on all of its links.
func (f *linkFault) periodBeforeFirstLift() span {
	if len(f.lifts) == 0 {
		return f.span
	}
	return span{f.from, min(f.to, f.lifts[0].time)}
}

// liftedBy reports whether an event ends the fault on the links that both name. A link has only one rate of loss,
// which a one-way cut sets to 100 %, whereas delays add up.
func (f *linkFault) liftedBy(e *event) bool {
	replacesLoss := f.event.Action.Has(scenario.LosesMessages) && e.Action.Has(scenario.LosesMessages)
	continuesCut := f.isCut() && e.Action.Has(scenario.Separates)
	return e.Action == scenario.Heal || (replacesLoss && !continuesCut)
}

// affectsNamedOrOtherLinks reports whether the fault still affects links that an event names, and links that it does
// not name.
func (t *timeline) affectsNamedOrOtherLinks(f *linkFault, e *event) (named, others bool) {
	if e.links.senders == nil {
		return true, false
	}
	for from := range t.nodes {
		for to := 0; to < len(t.nodes) && !(named && others); to++ {
			if from != to && f.affects(from, to, e.time) {
				named, others = named || e.links.has(from, to), others || !e.links.has(from, to)
			}
		}
	}
	return named, others
}

// restoresLinks reports whether the event is a heal, or a `lose 0%` that has ended a loss.
func (e *event) restoresLinks() bool {
	return e.Action == scenario.Heal || (e.OnlyEndsLoss() && e.whyIdle == "")
}

// applyToLinks applies an event to the period c, which begins with it.
func (t *timeline) applyToLinks(e *event, c *conditions) {
	lifted := false
	c.faults = slices.DeleteFunc(slices.Clone(c.faults), func(f *linkFault) bool {
		if !f.liftedBy(e) {
			return false
		}
		named, others := t.affectsNamedOrOtherLinks(f, e)
		if named {
			f.lifts, lifted = append(f.lifts, e), true
		}
		if !others {
			f.to = min(f.to, e.time)
		}
		return !others
	})
	if e.Action == scenario.Heal {
		e.endsAllCuts = !c.partitioned()
		if !lifted {
			e.whyIdle = "there was nothing to heal"
		}
		return
	}
	if e.OnlyEndsLoss() {
		if !lifted {
			e.whyIdle = "no messages were being lost"
		}
		return
	}
	e.fault = &linkFault{span: c.span, event: e}
	c.faults = append(c.faults, e.fault)
	if e.fault.isCut() {
		t.cuts = append(t.cuts, e.fault)
	}
}

// steadyLossUntil returns until when the receivers of a loss lost messages at the same rate. A node counts them for all
// of its links together, and once a second, so changes in the first second are ignored.
func (t *timeline) steadyLossUntil(f *linkFault) int64 {
	receives := func(n int) bool { return slices.Contains(f.event.Others, n) }
	for _, e := range t.events[sort.Search(len(t.events), func(i int) bool { return t.events[i].time > f.from+1000 }):] {
		loses := e.Action.Has(scenario.LosesMessages)
		if e.time >= f.to || slices.Contains(f.lifts, e) || loses && slices.ContainsFunc(e.Others, receives) {
			return min(f.to, e.time)
		}
	}
	return f.to
}

// isLinkBlocked reports whether no message could get from one node directly to another at the given time.
func (t *timeline) isLinkBlocked(from, to int, time int64) bool {
	return slices.ContainsFunc(t.conditionsAt(time).faults, func(f *linkFault) bool {
		return (f.isCut() || f.event.Percent == 100) && f.affects(from, to, time)
	})
}

// partitionSideOf returns the nodes on the same side as n of a partition that lasted for a whole period, or all nodes
// if there is no such partition.
func (t *timeline) partitionSideOf(n *node, s span) []*node {
	for _, c := range t.conditionsAt(s.from).faults {
		for _, group := range c.event.Groups {
			if side := t.nodesByIndex(group); c.periodBeforeFirstLift().to >= s.to && slices.Contains(side, n) {
				return side
			}
		}
	}
	return t.nodes
}

// connectedGroups divides those of the given nodes that were running at a time into groups that had no path to each
// other. A path consists of links that work in at least one direction, between running nodes of the list relays, which
// includes the given nodes.
func (t *timeline) connectedGroups(nodes, relays []*node, time int64) (groups [][]*node) {
	relay, usable := setOf(relays), make([]bool, len(t.nodes))
	for i, n := range t.nodes {
		usable[i] = relay[n] && n.runningAt(time)
	}
	var network scenario.EdgeList
	for link := range t.allLinks() {
		if a, b := link[0], link[1]; usable[a] && usable[b] && !(t.isLinkBlocked(a, b, time) && t.isLinkBlocked(b, a, time)) {
			network.Edges = append(network.Edges, link)
		}
	}
	left := setOf(nodes)
	for first, n := range t.nodes {
		if !left[n] || !usable[first] {
			continue
		}
		var group []*node
		for i, hops := range network.Hops(first, len(t.nodes)) {
			if hops >= 0 && left[t.nodes[i]] {
				group, left[t.nodes[i]] = append(group, t.nodes[i]), false
			}
		}
		groups = append(groups, group)
	}
	return groups
}

func noPath(groups [][]*node) string {
	return fmt.Sprintf("%s and %s had no path to each other", groups[0][0].name, groups[1][0].name)
}

// allLinks yields the links of the network, as pairs of indexes in t.nodes.
func (t *timeline) allLinks() iter.Seq[[2]int] {
	if t.links != nil {
		return slices.Values(t.links)
	}
	return func(yield func([2]int) bool) {
		for a := range t.nodes {
			for b := range a {
				if !yield([2]int{a, b}) {
					return
				}
			}
		}
	}
}
