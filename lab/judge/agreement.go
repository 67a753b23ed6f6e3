package judge

import (
	"fmt"
	"slices"

	"cairn/lab/scenario"
)

// Correct nodes have different tips while a block travels, so agreement means that they share a recent block.

// agreement returns the verdict on the claim that all nodes agree.
func (j *Judge) agreement(c *scenario.Expectation, s span) (Verdict, string) {
	switch {
	case c.Quantifier() == scenario.EveryMoment:
		return j.agreeThroughout(s)
	case c.Span == scenario.AtEnd:
		return j.agreeAtEnd(s)
	}
	return j.agree(s)
}

// agreeThroughout checks that the nodes were never left split, that their shared chain kept advancing, and that they
// agreed at the end.
func (j *Judge) agreeThroughout(s span) (Verdict, string) {
	var worst finding
	for _, p := range j.periods { // separated nodes have drifted furthest apart just before the faults change
		if p.from < p.to && s.from < p.to && p.to <= s.to {
			worst.add(j.split(p.to - 1))
		}
	}
	worst.add(j.advancing(s))
	if !j.goesOn() {
		worst.add(j.agreeAtEnd(s))
	}
	return worst.verdict, worst.detail
}

// agreeAtEnd checks that the nodes were not split at the end of a period, and shared a recent block from that period.
func (j *Judge) agreeAtEnd(s span) (Verdict, string) {
	if v, text := j.split(s.to); v == Fail {
		return v, text
	}
	return j.agree(span{max(s.from, s.to-j.recent()), s.to})
}

// split returns Fail if honest nodes had no path to each other at the given time, and their chains had drifted apart.
// It returns no verdict otherwise.
func (j *Judge) split(time int64) (Verdict, string) {
	nodes := j.honest(nil)
	shared, best := sharedBlock(nodes, time)
	if shared == nil || best-shared.height < agreeBlocks {
		return "", ""
	}
	groups := j.groups(nodes, j.nodes, time)
	if len(groups) < 2 {
		return "", ""
	}
	return Fail, fmt.Sprintf("%s at %s, and the last common block, at height %d, was %d blocks behind", noPath(groups), j.seconds(time), shared.height, best-shared.height)
}

// advancing checks that the chain that honest nodes share kept advancing: from any moment of the period on, they come
// to share a newer block within j.recent(), or by the time they have found agreeBlocks blocks if that takes longer.
func (j *Judge) advancing(s span) (Verdict, string) {
	worst := finding{Pass, fmt.Sprintf("the shared chain kept advancing from %s to %s", j.seconds(s.from), j.seconds(s.to))}
	nodes := j.honest(nil)
	for wait := (span{s.from, j.deadline(s.from)}); wait.to <= s.to && worst.verdict != Fail; {
		if shared := j.newlyShared(nodes, wait); shared != nil {
			wait = span{shared.found + 1, max(wait.to, j.deadline(shared.found+1))}
			continue
		}
		v, text := j.agree(wait)
		worst.add(v, fmt.Sprintf("the shared chain stood still from %s to %s: %s", j.seconds(wait.from), j.seconds(wait.to), text))
		wait.to += j.recent()
	}
	return worst.verdict, worst.detail
}

// best returns the tip with the most work that any honest node had at the given time. If no node is honest, it
// considers all nodes.
func (j *Judge) best(time int64) *block { return j.heaviestTip(preferHonest(j.nodes), time) }

// heaviestTip returns the tip with the most work that any of the nodes had at the given time. If several tips have the
// same work, it returns that of the first node.
func (j *Judge) heaviestTip(nodes []*node, time int64) *block {
	best := j.tree.genesis
	for _, n := range nodes {
		if tip := n.tipAt(time); tip != nil && tip.state.Work.Cmp(best.state.Work) > 0 {
			best = tip
		}
	}
	return best
}

// deadline returns the time by which honest nodes must share a block that was found at the given time or later.
func (j *Judge) deadline(from int64) int64 {
	found := 0
	for _, b := range j.tree.foundIn(span{from, j.end}) {
		if maker := j.maker(b); maker == nil || maker.honest {
			found++
			if found == agreeBlocks {
				return max(from+j.recent(), b.found+1)
			}
		}
	}
	return j.end + 1
}

// newlyShared returns a block that was found during a period, and that the running nodes shared at some moment in it. It
// returns nil if there is none.
func (j *Judge) newlyShared(nodes []*node, s span) *block {
	at := func(time int64) *block {
		if shared, _ := sharedBlock(nodes, time); shared != nil && shared.found >= s.from {
			return shared
		}
		return nil
	}
	if shared := at(s.to); shared != nil {
		return shared
	}
	for time := range j.moments(nodes, s.from, s.to) { // a node that has just started may lack blocks that all others shared
		if shared := at(time); shared != nil {
			return shared
		}
	}
	for _, p := range j.periods { // they also share more once a node that lags behind has stopped
		if s.has(p.from) && at(p.from) != nil {
			return at(p.from)
		}
	}
	return nil
}

// j.agree(s) checks that the best chains of all honest nodes at the end of a period have a block in common that was
// found during this period.
func (j *Judge) agree(s span) (Verdict, string) {
	running := slices.DeleteFunc(j.honest(nil), func(n *node) bool { return n.tipAt(s.to) == nil || !n.runs(s.to) })
	common, _ := sharedBlock(running, s.to)
	switch {
	case common == nil:
		return Unknown, "no node was running at the end of that time"
	case len(running) == 1:
		return Unknown, fmt.Sprintf("only %s was running at the end of that time", running[0].name)
	case common.found >= s.from && common != j.tree.genesis:
		return Pass, fmt.Sprintf("all nodes share block %s, at height %d, at %s", common.id.Short(), common.height, j.seconds(s.to))
	}
	if c := j.conditionsBefore(s.to); c.lossy() {
		return j.lagUnderLoss(common, c, s.to)
	}
	calm := span{j.since(s.from, s.to), s.to}
	found, needed := j.blocks(calm, nil), j.pace.blocksToAgree(agreeBlocks)
	if j.conditionsAt(s.to).disturbance() != "" {
		needed = max(needed, settleBlocks)
	}
	why := fmt.Sprintf("the last common block, at height %d, is older", common.height)
	switch {
	case needed >= endless && !(j.goesOn() && s.to >= j.end):
		return Unknown, why + ": " + j.pace.whyTooSlow()
	case found < needed:
		return j.luck(found, needed, j.nodes, calm, why)
	}
	return Fail, fmt.Sprintf("%d blocks were found, but %s", found, why)
}

// sidesGrow checks that each side of a partition found at least one block.
func (j *Judge) sidesGrow(s span) (Verdict, string) {
	verdict, detail := Unknown, "the cut has no sides"
	for _, c := range j.cuts {
		open := c.overlap(s)
		if c.event.Action != scenario.Cut || open.length() == 0 {
			continue
		}
		verdict, detail = Pass, "each side found blocks"
		for _, group := range c.event.Groups {
			nodes := j.pick(group)
			if j.blocks(open, nodes) == 0 {
				return j.luck(0, 1, nodes, open, "the side of "+nodes[0].name+" found no block")
			}
		}
	}
	return verdict, detail
}
