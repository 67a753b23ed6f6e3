package judge

import (
	"fmt"
	"slices"

	"cairn/lab/scenario"
)

// Correct nodes have different tips while a block travels, so agreement means that they share a recent block.

func (j *Judge) checkAgreement(c *scenario.Expectation, s span) (Verdict, string) {
	switch {
	case c.Quantifier() == scenario.EveryMoment:
		return j.checkAgreementThroughout(s)
	case c.Span == scenario.AtEnd:
		return j.checkAgreementAtEnd(s)
	}
	return j.checkRecentBlockShared(s)
}

// checkAgreementThroughout checks that the nodes were never left split, that their shared chain kept advancing, and
// that they agreed at the end.
func (j *Judge) checkAgreementThroughout(s span) (Verdict, string) {
	var worst worstVerdict
	for _, p := range j.periods { // separated nodes have drifted furthest apart just before the faults change
		if p.from < p.to && s.from < p.to && p.to <= s.to {
			worst.keepIfWorse(j.checkNotSplit(p.to - 1))
		}
	}
	worst.keepIfWorse(j.checkSharedChainAdvances(s))
	if !j.unfinished() {
		worst.keepIfWorse(j.checkAgreementAtEnd(s))
	}
	return worst.verdict, worst.detail
}

// checkAgreementAtEnd checks that the nodes were not split at the end of a period, and shared a recent block from that
// period.
func (j *Judge) checkAgreementAtEnd(s span) (Verdict, string) {
	if v, text := j.checkNotSplit(s.to); v == Fail {
		return v, text
	}
	return j.checkRecentBlockShared(span{max(s.from, s.to-j.maxRecentBlockAge()), s.to})
}

// checkNotSplit returns Fail if honest nodes had no path to each other at the given time, and their chains had drifted
// apart. It returns no verdict otherwise.
func (j *Judge) checkNotSplit(time int64) (Verdict, string) {
	nodes := j.honestNodes(nil)
	shared, best := sharedBlock(nodes, time)
	if shared == nil || best-shared.height < agreeBlocks {
		return "", ""
	}
	groups := j.connectedGroups(nodes, j.nodes, time)
	if len(groups) < 2 {
		return "", ""
	}
	return Fail, fmt.Sprintf("%s at %s, and the last common block, at height %d, was %d blocks behind",
		noPath(groups), j.formatTime(time), shared.height, best-shared.height)
}

// checkSharedChainAdvances checks that the chain that honest nodes share kept advancing: from any moment of the period
// on, they come to share a newer block within maxRecentBlockAge, or by the time they have found agreeBlocks blocks if
// that takes longer.
func (j *Judge) checkSharedChainAdvances(s span) (Verdict, string) {
	worst := worstVerdict{Pass, fmt.Sprintf("the shared chain kept advancing from %s to %s", j.formatTime(s.from), j.formatTime(s.to))}
	nodes := j.honestNodes(nil)
	for wait := (span{s.from, j.sharingDeadline(s.from)}); wait.to <= s.to && worst.verdict != Fail; {
		if shared := j.newlySharedBlock(nodes, wait); shared != nil {
			wait = span{shared.found + 1, max(wait.to, j.sharingDeadline(shared.found+1))}
			continue
		}
		v, text := j.checkRecentBlockShared(wait)
		worst.keepIfWorse(v, fmt.Sprintf("the shared chain stood still from %s to %s: %s", j.formatTime(wait.from), j.formatTime(wait.to), text))
		wait.to += j.maxRecentBlockAge()
	}
	return worst.verdict, worst.detail
}

// bestTipAt returns the tip with the most work that any honest node had at the given time. If no node is honest, it
// considers all nodes.
func (j *Judge) bestTipAt(time int64) *block { return j.heaviestTip(preferHonest(j.nodes), time) }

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

// sharingDeadline returns the time by which honest nodes must share a block that was found at the given time or later.
func (j *Judge) sharingDeadline(from int64) int64 {
	found := 0
	for _, b := range j.tree.blocksFoundIn(span{from, j.end}) {
		if maker := j.finderOf(b); maker == nil || maker.honest {
			found++
			if found == agreeBlocks {
				return max(from+j.maxRecentBlockAge(), b.found+1)
			}
		}
	}
	return j.end + 1
}

// newlySharedBlock returns a block that was found during a period, and that the running nodes shared at some moment in
// it. It returns nil if there is none.
func (j *Judge) newlySharedBlock(nodes []*node, s span) *block {
	at := func(time int64) *block {
		if shared, _ := sharedBlock(nodes, time); shared != nil && shared.found >= s.from {
			return shared
		}
		return nil
	}
	if shared := at(s.to); shared != nil {
		return shared
	}
	for time := range j.tipChangeTimes(nodes, s.from, s.to) { // a node that has just started may lack blocks that all others shared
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

// checkRecentBlockShared checks that the best chains of all honest nodes at the end of a period have a block in common
// that was found during this period.
func (j *Judge) checkRecentBlockShared(s span) (Verdict, string) {
	running := slices.DeleteFunc(j.honestNodes(nil), func(n *node) bool { return n.tipAt(s.to) == nil || !n.runningAt(s.to) })
	common, _ := sharedBlock(running, s.to)
	switch {
	case common == nil:
		return Unknown, "no node was running at the end of that time"
	case len(running) == 1:
		return Unknown, fmt.Sprintf("only %s was running at the end of that time", running[0].name)
	case common.found >= s.from && common != j.tree.genesis:
		return Pass, fmt.Sprintf("all nodes share block %s, at height %d, at %s", common.id.Short(), common.height, j.formatTime(s.to))
	}
	if c := j.conditionsBefore(s.to); c.lossy() {
		return j.explainLagUnderLoss(common, c, s.to)
	}
	calm := span{j.lastRecoveryTime(s.from, s.to), s.to}
	found, needed := j.countBlocks(calm, nil), j.pace.blocksNeededToAgree(agreeBlocks)
	miners := publicMiners(j.nodes, calm)
	if len(miners) < len(j.nodes) {
		found = j.countBlocks(calm, miners)
	}
	if j.conditionsAt(s.to).describeDisturbance() != "" {
		needed = max(needed, settleBlocks)
	}
	why := fmt.Sprintf("the last common block, at height %d, is older", common.height)
	switch {
	case needed >= endless && !(j.unfinished() && s.to >= j.end):
		return Unknown, why + ": " + j.pace.whyTooSlow()
	case found < needed:
		return j.explainTooFewBlocks(found, needed, miners, calm, why)
	}
	return Fail, fmt.Sprintf("%d blocks were found, but %s", found, why)
}

func (j *Judge) checkEachSideGrows(s span) (Verdict, string) {
	verdict, detail := Unknown, "the cut has no sides"
	for _, c := range j.cuts {
		open := c.overlap(s)
		if c.event.Action != scenario.Cut || open.length() == 0 {
			continue
		}
		verdict, detail = Pass, "each side found blocks"
		for _, group := range c.event.Groups {
			nodes := j.nodesByIndex(group)
			if j.countBlocks(open, nodes) == 0 {
				return j.explainTooFewBlocks(0, 1, nodes, open, "the side of "+nodes[0].name+" found no block")
			}
		}
	}
	return verdict, detail
}
