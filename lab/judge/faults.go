package judge

import (
	"fmt"
	"math"
	"slices"
	"time"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/internal/english"
	"cairn/lab/scenario"
)

// checkFaultsHadEffect checks for every planned fault whether the histories show an effect. If a fault had no effect,
// the scenario proves nothing.
func (j *Judge) checkFaultsHadEffect() []Check {
	var checks []Check
	// for each line number in the scenario, the index of its check; an event that is repeated has only one check
	seen := map[int]int{}
	left := map[string][]*event{} // events that the lab executed, by text; each is removed when it is matched with a planned event
	for _, e := range j.events {
		left[e.Text] = append(left[e.Text], e)
	}
	for i := range j.plan.Events {
		planned := &j.plan.Events[i]
		proof := j.effectTestFor(planned)
		if proof == nil {
			continue
		}
		c := j.checkFaultHadEffect(planned, proof, left)
		if i, repeated := seen[planned.Line]; repeated {
			if Worse(checks[i].Verdict, c.Verdict) != checks[i].Verdict {
				checks[i] = c
			}
			continue
		}
		seen[planned.Line] = len(checks)
		checks = append(checks, c)
	}
	return checks
}

// checkFaultHadEffect checks that the lab executed a planned event, and that the event had an effect according to the
// function proof. The map left contains the executed events that have not been matched with a planned event yet.
func (j *Judge) checkFaultHadEffect(planned *scenario.Event, proof func(*event) (bool, string), left map[string][]*event) Check {
	for list := left[planned.Text]; len(list) > 0; list = list[1:] {
		if list[0].time < j.unixMS(planned.At) {
			continue
		}
		left[planned.Text] = list[1:] // so that no other planned event is matched with it
		ok, detail := proof(list[0])
		if j.unfinished() && j.effectUndecided(list[0], ok) {
			return newCheck(OfFault, planned.Text, planned.Line, Open, "%s", detail)
		}
		if ok {
			return newCheck(OfFault, planned.Text, planned.Line, Pass, "%s", detail)
		}
		return newCheck(OfFault, planned.Text, planned.Line, Unknown, "the fault had no effect: %s", detail)
	}
	if slices.Contains(j.upcoming, planned) {
		return newCheck(OfFault, planned.Text, planned.Line, Open, "planned for %v", planned.At)
	}
	return newCheck(OfFault, planned.Text, planned.Line, Unknown, "the fault had no effect: the run has no such event at %v", planned.At)
}

// effectTestFor returns the function that checks whether a planned event had an effect, or nil if the event needs no
// check.
func (j *Judge) effectTestFor(planned *scenario.Event) func(*event) (bool, string) {
	switch planned.Action {
	case scenario.Cut, scenario.Mute:
		return j.cutHadEffect
	case scenario.Stop, scenario.Kill, scenario.Start:
		return j.stopOrStartHadEffect
	case scenario.Pause:
		return j.pauseHadEffect
	case scenario.Wipe:
		return j.wipeHadEffect
	case scenario.Lose:
		if !planned.OnlyEndsLoss() {
			return j.lossHadEffect
		}
	case scenario.Skew:
		return j.skewHadEffect
	case scenario.Slow:
		return j.delayHadEffect
	case scenario.Turn:
		if planned.Behaviour != scenario.Honest {
			return j.behaviourChangeHadEffect
		}
	}
	return nil
}

// cutHadEffect reports whether a partition was effective: before the heal, no node knew a block that was found on the
// other side.
func (j *Judge) cutHadEffect(e *event) (bool, string) {
	made, during := 0, e.fault.periodBeforeFirstLift()
	for _, way := range j.blockedDirections(&e.Event) {
		// ignore blocks from the first millisecond, which may have crossed the partition
		finders := j.blocksFoundBy(way.from, span{during.from + 1, during.to})
		made += len(finders)
		for _, n := range way.to {
			for id := range n.blocksHeardOf(during) {
				if finder := finders[id]; finder != nil && finder != n {
					return false, fmt.Sprintf("block %s, found by %s during the cut, was known to %s before the heal",
						id.Short(), finder.name, n.name)
				}
			}
		}
	}
	if made == 0 {
		return false, "no block was found that could have crossed it"
	}
	return true, fmt.Sprintf("%s found during the cut, and none crossed it", english.PluralInWords(made, "block was", "blocks were"))
}

// blocksFoundBy returns the blocks that the given nodes found during a period, each with the node that found it.
func (j *Judge) blocksFoundBy(of []*node, s span) map[chain.Hash]*node {
	among, finders := setOf(of), map[chain.Hash]*node{}
	for _, b := range j.tree.blocksFoundIn(s) {
		if n := j.finderOf(b); among[n] {
			finders[b.id] = n
		}
	}
	return finders
}

func setOf(nodes []*node) map[*node]bool {
	set := make(map[*node]bool, len(nodes))
	for _, n := range nodes {
		set[n] = true
	}
	return set
}

type direction struct{ from, to []*node }

// blockedDirections returns the directions in which a partition blocks messages. It omits those in which other nodes
// may relay blocks around the partition. Byzantine nodes on neither side of a cut, as in an eclipse attack, may relay
// only the blocks of its first side.
func (j *Judge) blockedDirections(e *scenario.Event) (list []direction) {
	sides := e.Groups
	if e.Action == scenario.Mute {
		sides = [][]int{e.Nodes, e.Others}
	}
	named := setOf(j.nodesByIndex(slices.Concat(sides...)))
	relays := slices.DeleteFunc(slices.Clone(j.nodes), func(n *node) bool { return named[n] })
	switch {
	case e.Action == scenario.Mute && len(relays) == 0:
		return []direction{{j.nodesByIndex(sides[0]), j.nodesByIndex(sides[1])}}
	case e.Action == scenario.Mute || slices.ContainsFunc(relays, func(n *node) bool { return n.honest }):
		return nil
	case len(relays) > 0:
		return []direction{{j.nodesByIndex(sides[1]), j.nodesByIndex(sides[0])}}
	}
	for a, from := range sides {
		for b, to := range sides {
			if a != b {
				list = append(list, direction{j.nodesByIndex(from), j.nodesByIndex(to)})
			}
		}
	}
	return list
}

// finderIndex returns the index of the node that found the block, or −1 if it is unknown. The coinbase pays to that
// node's address.
func (j *Judge) finderIndex(b *block) int {
	if i, known := j.wallets[b.miner]; known {
		return i
	}
	return -1
}

// finderOf returns the node that found the block, or nil if it is unknown.
func (j *Judge) finderOf(b *block) *node {
	if i := j.finderIndex(b); i >= 0 {
		return j.nodes[i]
	}
	return nil
}

// stopOrStartHadEffect reports whether nodes were stopped, killed or started as requested. After a stop, the node's
// history must have a gap. After a start, it must contain a start record.
func (j *Judge) stopOrStartHadEffect(e *event) (bool, string) {
	for _, i := range e.Nodes {
		n := j.nodes[i]
		if e.Action == scenario.Start {
			if !n.startedAround(e.time) {
				return false, fmt.Sprintf("%s did not start", n.name)
			}
			continue
		}
		d, ended := n.process.periodBegunAt(e.time, scenario.Stopped)
		if !ended {
			return false, fmt.Sprintf("%s was not running", n.name)
		}
		if r := n.firstActivityIn(span{d.from + settleMS/10, d.to}); r != nil {
			return false, fmt.Sprintf("%s kept running and recorded %q %s later", n.name, r.Kind, RoundSeconds(r.Time-e.time))
		}
	}
	return true, "the histories have the expected gap"
}

func (n *node) startedAround(time int64) bool {
	return slices.ContainsFunc(n.uptimes, func(l span) bool { return l.from >= time-settleMS && l.from <= time+6*settleMS })
}

// firstActivityIn returns the first record that the node wrote during a period, except for start records. It also
// ignores clock records, which the simulator writes on behalf of a paused node.
func (n *node) firstActivityIn(s span) *history.Entry {
	list := n.within(s)
	for i := range list {
		if r := &list[i]; s.has(r.Time) && r.Kind != history.Start && r.Kind != history.Clock {
			return r
		}
	}
	return nil
}

// pauseHadEffect reports whether a pause was effective: the paused nodes recorded nothing although other nodes found
// blocks.
func (j *Judge) pauseHadEffect(e *event) (bool, string) {
	for _, i := range e.Nodes {
		n := j.nodes[i]
		s, begun := n.process.periodBegunAt(e.time, scenario.Paused)
		if !begun {
			return false, fmt.Sprintf("%s was already paused or stopped", n.name)
		}
		s.to = min(s.to, j.end)
		if r := n.firstActivityIn(span{s.from + settleMS/10, s.to}); r != nil {
			return false, fmt.Sprintf("%s kept running and recorded %q", n.name, r.Kind)
		}
		if j.countBlocks(s, nil) == 0 {
			return false, "no block was found in the meantime, so a running node would have recorded nothing either"
		}
	}
	return true, "nothing was recorded in the meantime"
}

func (j *Judge) wipeHadEffect(e *event) (bool, string) {
	for _, i := range e.Nodes {
		n := j.nodes[i]
		if !slices.ContainsFunc(n.tips[n.tipIndexAfter(e.time-settleMS-1):n.tipIndexAfter(e.time+6*settleMS)], func(t tip) bool {
			return t.start && t.block == j.tree.genesis
		}) {
			return false, fmt.Sprintf("%s did not restart from the genesis block", n.name)
		}
	}
	return true, "restarted from the genesis block"
}

// lossHadEffect reports whether messages were lost at about the rate that the event requested.
func (j *Judge) lossHadEffect(e *event) (bool, string) {
	var got, dropped int64
	meanwhile := span{e.time + 1, j.steadyLossUntil(e.fault) + 1} // each record counts the messages since the previous one
	for _, i := range e.Others {
		for r := range j.nodes[i].ofKind(history.Link, meanwhile) {
			got, dropped = got+r.Got, dropped+r.Dropped
		}
	}
	all := got + dropped
	if all == 0 {
		return false, "no message was counted"
	}
	share := 100 * dropped / all
	// the rate is off by more than 10 percentage points and by more than four standard deviations
	if off := share - e.Percent; off*off > 100 && off*off*all > 160_000 {
		return false, fmt.Sprintf("%d of %d messages were lost, %d%% instead of %d%%", dropped, all, share, e.Percent)
	}
	return dropped > 0, fmt.Sprintf("%d of %d messages were lost", dropped, all)
}

func (j *Judge) skewHadEffect(e *event) (bool, string) {
	n := j.nodes[e.Nodes[0]]
	if e.By == n.clock.at(e.time-1) {
		return false, fmt.Sprintf("the clock of %s was already %s", n.name, describeClock(e.By))
	}
	for r := range n.ofKind(history.Clock, span{e.time - settleMS, math.MaxInt64}) {
		if r.Offset == e.By.Milliseconds() {
			return true, fmt.Sprintf("the clock of %s was %s", n.name, describeClock(e.By))
		}
	}
	return false, fmt.Sprintf("the clock of %s was never %s", n.name, describeClock(e.By))
}

func describeClock(by time.Duration) string {
	if by == 0 {
		return "right"
	}
	return fmt.Sprintf("%v off", by)
}

// delayHadEffect reports whether the lab measured the requested delay on at least one of the affected links.
func (j *Judge) delayHadEffect(e *event) (bool, string) {
	if e.By == 0 {
		return false, "a delay of 0s has no effect"
	}
	from, to := namesOf(j.nodesByIndex(e.Nodes)), namesOf(j.nodesByIndex(e.Others))
	for r := range j.lab.ofKind(history.Link, span{e.time, math.MaxInt64}) {
		if r.Took >= e.By.Milliseconds() && slices.Contains(from, r.From) && slices.Contains(to, r.To) {
			return true, fmt.Sprintf("messages from %s to %s took %d ms", r.From, r.To, r.Took)
		}
	}
	return false, "no message took that long"
}
