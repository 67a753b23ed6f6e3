package judge

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"cairn/daemon/history"
	"cairn/internal/english"
	"cairn/lab/scenario"
)

const ruleFinal = "final blocks stay, and only traitors are convicted"

// Numbers of epochs within which a block that is deep enough must become final.
const (
	finalEpochs = 8  // if all validators vote, and all messages arrive in time
	luckyEpochs = 60 // otherwise; if a third of the epochs fail, fewer than 1 in 10,000 such periods lack three good ones in a row
)

// finalBlockAt returns the last block that had become final on the node at the given time. Its block is nil if there is
// none.
func (n *node) finalBlockAt(time int64) tip {
	if i := sort.Search(len(n.finals), func(i int) bool { return n.finals[i].time > time }); i > 0 {
		return n.finals[i-1]
	}
	return tip{}
}

// finalityAllows reports whether a branch contains the block that was final on the node at the given time.
func (n *node) finalityAllows(b *block, time int64) bool {
	final := n.finalBlockAt(time).block
	return final == nil || b.branchContains(final)
}

// firstRecord returns the first record for which is returns true. If there is none, its time is math.MaxInt64.
func (n *node) firstRecord(is func(*history.Record) bool) history.Entry {
	if i := slices.IndexFunc(n.list, func(r history.Entry) bool { return is(r.Record) }); i >= 0 {
		return n.list[i]
	}
	return history.Entry{Time: math.MaxInt64}
}

// stallReasonAt returns why finality had stalled on the node at the given time, or "" if it had not.
func (n *node) stallReasonAt(time int64) (why string) {
	for _, r := range n.list {
		if r.Time <= time && (r.Kind == history.Stall || r.Kind == history.Start) {
			why = r.Why
		}
	}
	return why
}

// firstFinalityConflict returns the first time at which conflicting blocks had become final on honest nodes, and a
// description. The time is math.MaxInt64 if that never happened.
func (j *Judge) firstFinalityConflict() (time int64, text string) {
	type final struct {
		tip
		on *node
	}
	var all []final
	for _, n := range j.honestNodes(nil) {
		for _, f := range n.finals {
			all = append(all, final{f, n})
		}
	}
	slices.SortStableFunc(all, func(a, b final) int { return cmp.Compare(a.time, b.time) })
	top := final{tip: tip{block: j.tree.genesis}}
	for _, f := range all {
		if f.block.branchContains(top.block) {
			top = f
		} else if !top.block.branchContains(f.block) {
			return f.time, fmt.Sprintf("at %s, block %s was final on %s, and the conflicting block %s on %s",
				j.formatTime(f.time), top.block.id.Short(), top.on.name, f.block.id.Short(), f.on.name)
		}
	}
	return math.MaxInt64, ""
}

// describeUndoneFinalBlock describes how a node left a final block during a period, or returns "". A wipe is an excuse.
func (j *Judge) describeUndoneFinalBlock(n *node, s span) string {
	for _, move := range n.tips {
		if f := n.finalBlockAt(move.time - 1); s.has(move.time) && f.block != nil && !move.block.branchContains(f.block) &&
			!n.wipedBetween(f.time, move.time) {
			return fmt.Sprintf("%s undid the final block %s at %s", n.name, f.block.id.Short(), j.formatTime(move.time))
		}
	}
	return ""
}

// lostFinalBlock returns a final block of which wipes have destroyed every copy, or nil.
func (j *Judge) lostFinalBlock() *block {
	for _, n := range j.honestNodes(nil) {
		final := n.finalBlockAt(j.end).block
		if final != nil && !slices.ContainsFunc(j.nodes, func(o *node) bool { return o.stillStores(final) }) {
			return final
		}
	}
	return nil
}

// stillStores reports whether the node has stored or followed a block since its last wipe.
func (n *node) stillStores(b *block) bool {
	wiped := slices.Max(append([]int64{math.MinInt64}, n.wipes...))
	stored := func(r history.Entry) bool {
		return r.Time > wiped && r.Kind == history.Block && r.ID != nil && *r.ID == b.id
	}
	followed := func(t tip) bool { return t.time > wiped && t.block.branchContains(b) }
	return slices.ContainsFunc(n.list, stored) || slices.ContainsFunc(n.tips, followed)
}

func (j *Judge) byzantineValidators() (names []string) {
	for _, m := range j.tree.params.Validators.Members {
		if slices.ContainsFunc(j.nodes, func(n *node) bool { return n.name == m.Name && !n.honest }) {
			names = append(names, m.Name)
		}
	}
	return names
}

// whyNoConflictPossible says why no final blocks can conflict, or returns "" if they can. A conflict needs as many
// traitors as any two quorums have in common, which is more than a third of the validators. The quorum is not taken
// from package finality, so that a mistake there cannot excuse a conflict.
func (j *Judge) whyNoConflictPossible() string {
	all, traitors := len(j.tree.params.Validators.Members), len(j.byzantineValidators())
	if needed := 2*(2*all/3+1) - all; traitors < needed {
		return fmt.Sprintf("that needs %d of the %d validators as traitors, not %d", needed, all, traitors)
	}
	return ""
}

// checkFinalitySafety checks the safety of finality. Without the lab's history, it is unknown which validators are
// traitors.
func (j *Judge) checkFinalitySafety() Check {
	traitors, finals := j.byzantineValidators(), 0
	for _, n := range j.honestNodes(nil) {
		finals += len(n.finals)
		if text := j.describeUndoneFinalBlock(n, always); text != "" {
			return newRuleCheck(ruleFinal, Fail, "%s", text)
		}
		r := n.firstRecord(func(r *history.Record) bool { return r.Kind == history.Convicted && !slices.Contains(traitors, r.Who) })
		if r.Record != nil && j.wallets != nil {
			return newRuleCheck(ruleFinal, Fail, "%s convicted %s, which was honest: it %s", n.name, r.Who, r.Why)
		}
	}
	_, conflict := j.firstFinalityConflict()
	switch {
	case conflict == "":
		return newRuleCheck(ruleFinal, Pass, "%d checked", finals)
	case j.wallets == nil:
		return newRuleCheck(ruleFinal, Unknown, "%s. Without the lab's history, the number of traitors is unknown", conflict)
	case j.whyNoConflictPossible() != "":
		return newRuleCheck(ruleFinal, Fail, "%s, although %s", conflict, j.whyNoConflictPossible())
	}
	return newRuleCheck(ruleFinal, Pass, "no node undid its own final blocks, "+
		"but more than a third of the validators were traitors (%s): %s", strings.Join(traitors, " "), conflict)
}

// checkNoFinalUndone checks that no honest node undid a final block during a period. A conflict counts too, because one
// of the two blocks must be undone to end it.
func (j *Judge) checkNoFinalUndone(s span) (Verdict, string) {
	if time, text := j.firstFinalityConflict(); time < s.to {
		return Fail, text
	}
	var height uint64
	for _, n := range j.honestNodes(nil) {
		if text := j.describeUndoneFinalBlock(n, s); text != "" {
			return Fail, text
		}
		if f := n.finalBlockAt(s.to); f.block != nil {
			height = max(height, f.block.height)
		}
	}
	if height == 0 {
		return Unknown, "no block was ever final"
	}
	return Pass, fmt.Sprintf("blocks up to height %d were final, and none of them was undone", height)
}

func (j *Judge) finalityConflictState() *state {
	time, text := j.firstFinalityConflict()
	return &state{
		nodes:  j.honestNodes(nil),
		holds:  func(s span) []span { return []span{{time, s.to}} },
		actual: func(int64) string { return text },
		missed: func(s span) (Verdict, string) {
			if why := j.whyNoConflictPossible(); why != "" {
				return Fail, "no final blocks conflicted: " + why
			}
			return Unknown, "no final blocks conflicted by " + j.formatTime(s.to) +
				": the traitors need a cut that lasts until both sides have finalised new blocks"
		},
	}
}

// convictedState returns the state in which all honest nodes have evidence against a validator.
func (j *Judge) convictedState(traitor *node) *state {
	nodes := j.honestNodes(nil)
	record := func(n *node) history.Entry {
		return n.firstRecord(func(r *history.Record) bool { return r.Kind == history.Convicted && r.Who == traitor.name })
	}
	st := &state{nodes: nodes}
	st.holds = func(s span) []span {
		return periodsOnAll(nodes, s, func(n *node) []span { return []span{{record(n).Time, s.to}} })
	}
	st.actual = func(time int64) (text string) {
		for _, n := range remainingNodes(nodes, time) {
			if record(n).Time > time {
				return fmt.Sprintf("%s had no evidence against %s at %s", n.name, traitor.name, j.formatTime(time))
			}
			text = fmt.Sprintf("at %s, all had evidence that %s %s", j.formatTime(time), traitor.name, record(n).Why)
		}
		return cmp.Or(text, "no honest node was running")
	}
	st.missed = func(s span) (Verdict, string) {
		if traitor.honest {
			return Fail, traitor.name + " was honest"
		}
		return Unknown, st.actual(s.to) + ": a node needs two conflicting votes, for example from both sides of a healed cut"
	}
	return st
}

// finalSince returns the time at which a payment became final on a node, or math.MaxInt64.
func (j *Judge) finalSince(n *node, p history.Entry) int64 {
	for _, f := range n.finals {
		if f.time >= p.Time-settleMS && j.tree.paymentDepth(f.block, *p.ID) > 0 {
			return f.time
		}
	}
	return math.MaxInt64
}

// paymentFinalState returns the state in which a payment is final on all of the claim's honest nodes.
func (j *Judge) paymentFinalState(c *scenario.Expectation) *state {
	name, nodes := c.Payments[0], j.honestNodes(c.Nodes)
	waiting := func(time int64) []*node {
		return slices.DeleteFunc(remainingNodes(nodes, time), func(n *node) bool { return j.finalSince(n, j.namedPayments[name]) <= time })
	}
	st := &state{nodes: nodes}
	st.holds = func(s span) []span {
		return periodsOnAll(nodes, s, func(n *node) []span { return []span{{j.finalSince(n, j.namedPayments[name]), s.to}} })
	}
	st.actual = func(time int64) string {
		late := waiting(time)
		if len(late) == 0 {
			since := j.zero
			for _, n := range remainingNodes(nodes, time) {
				since = max(since, j.finalSince(n, j.namedPayments[name]))
			}
			return "true since " + j.formatTime(since)
		}
		text := fmt.Sprintf("%s was not final on %s at %s", name, late[0].name, j.formatTime(time))
		if why := late[0].stallReasonAt(time); why != "" {
			text += ": " + why
		}
		return text
	}
	st.missed = func(s span) (Verdict, string) {
		late := waiting(s.to)
		if len(late) == 0 {
			return Unknown, "none of these nodes was running"
		}
		conflict, _ := j.firstFinalityConflict()
		unchanged := c.Span == scenario.DuringCut || j.lastRecoveryTime(s.from, j.endBeforeHeal(s.to)) == s.from
		if conflict <= s.to || unchanged && !j.couldReachQuorum(late[0], s) {
			return Fail, st.actual(s.to)
		}
		return j.explainNotFinal(name, late, s, st.actual(s.to))
	}
	return st
}

// couldReachQuorum reports whether a node may have been able to reach a quorum of validators during a period.
func (j *Judge) couldReachQuorum(n *node, s span) bool {
	side, votes := j.partitionSideOf(n, s), 0
	for _, v := range j.nodesByIndex(j.plan.Validators) {
		if !v.goneAt(s.from) && (!v.honest || slices.Contains(side, v)) {
			votes++
		}
	}
	return 3*votes > 2*len(j.plan.Validators)
}

// explainNotFinal returns the verdict on a payment that was not final on some nodes at the end of a period. It is Fail
// only if the payment was deep enough for the validators' votes for a long time.
func (j *Judge) explainNotFinal(name string, nodes []*node, s span, why string) (Verdict, string) {
	deep := j.paymentAtDepthState(name, int64(j.plan.Checkpoints.Depth), nodes)
	held := deep.holds(span{j.zero, s.to + 1})
	if len(held) == 0 || !held[len(held)-1].has(s.to) {
		return deep.missed(s)
	}
	needed, last := int64(finalEpochs), j.endBeforeHeal(s.to)
	absent := func(v *node) bool { return !v.honest || !v.runningAt(last) }
	if j.conditionsAt(last).describeDisturbance() != "" || j.conditionsBefore(last).partitioned() ||
		slices.ContainsFunc(j.nodesByIndex(j.plan.Validators), absent) {
		needed = luckyEpochs
	}
	if epochs := (s.to - j.lastRecoveryTime(held[len(held)-1].from, last)) / j.plan.Checkpoints.Epoch.Milliseconds(); epochs < needed {
		return Unknown, fmt.Sprintf("%s. The validators had %s, but may need %d", why, english.PluralInWords(epochs, "epoch", "epochs"), needed)
	}
	return Fail, why
}
