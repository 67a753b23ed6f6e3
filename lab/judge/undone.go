package judge

import (
	"fmt"
	"math"
	"slices"

	"cairn/converge"
	"cairn/lab/scenario"
)

// checkBlockUndoneClaim returns the verdict on the claim that some block with at least c.Deep confirmations is undone,
// or on the opposite claim, that none is.
func (j *Judge) checkBlockUndoneClaim(c *scenario.Expectation, s span) (Verdict, string) {
	found, nothing := j.describeDeepReorg(c.Deep, s), fmt.Sprintf("nothing %d deep was undone", c.Deep)
	switch {
	case found != "" && c.Kind == scenario.NoneUndone:
		return Fail, found
	case found != "":
		return Pass, found
	case !j.anyBlockWasDeep(c.Deep, s):
		return Unknown, fmt.Sprintf("no block was ever %d deep", c.Deep)
	case c.Kind == scenario.NoneUndone:
		return Pass, nothing
	}
	return j.explainNotUndone(c.Deep, s, nothing)
}

// explainNotUndone returns the verdict on a period in which no block of the given depth was undone, although one was
// expected to be. It is Fail only if no cause of forks lacked luck. The returned text begins with why.
func (j *Judge) explainNotUndone(depth int64, s span, why string) (Verdict, string) {
	odds := j.oddsOfMajorityBehind(s)
	if odds <= failureOdds {
		return Unknown, fmt.Sprintf("%s, but Byzantine nodes have most of the hash rate. They need this long in %s",
			why, runsWithOdds(odds))
	}
	explained := why
	for _, c := range j.cuts {
		if c.event.Action != scenario.Cut || c.overlap(s).length() == 0 {
			continue
		}
		during := span{c.from, min(c.to, s.to)}
		side, found := j.secondLongestSide(c, during)
		if found < depth {
			v, text := j.explainTooFewBlocks(found, depth, side, during, why+", because of the side of "+side[0].name)
			if v != Fail {
				return v, text
			}
			explained = text
		} else if _, agreed := j.firstAgreementAfter(c); !agreed && c.to < j.end {
			return Unknown, why + ", but the run ended before the nodes had agreed again"
		}
	}
	if cause := j.causeOfForks(depth, s); cause != "" && odds == math.MaxInt64 {
		return Unknown, fmt.Sprintf("%s, but chance decides how long the forks get that %s", why, cause)
	}
	return Fail, explained
}

// secondLongestSide returns the side of a cut that added the second most blocks to its own chain during a period, and
// their number.
func (j *Judge) secondLongestSide(c *linkFault, s span) (side []*node, blocks int64) {
	var leader []*node
	most, blocks := int64(-1), int64(-1)
	for _, group := range c.event.Groups {
		nodes, added := j.nodesByIndex(group), int64(0)
		own := j.blocksFoundBy(nodes, s)
		for b := range j.heaviestTip(nodes, s.to-1).ancestorsFoundSince(s.from) {
			if own[b.id] != nil {
				added++
			}
		}
		switch {
		case added > most:
			leader, most, side, blocks = nodes, added, leader, most
		case added > blocks:
			side, blocks = nodes, added
		}
	}
	return side, blocks
}

// causeOfForks names a condition, other than a cut with separate sides, under which forks of the given length can arise
// during a period. Its result completes the words "the forks that …". It returns "" if there is none.
func (j *Judge) causeOfForks(length int64, s span) string {
	for _, n := range j.nodes {
		if m, _ := n.lastMisbehaviour(s.to).value.Describe(); m.Withholds && j.countHashes([]*node{n}, s) > 0 {
			return n.name + " causes by withholding blocks"
		}
	}
	for _, e := range j.events {
		if e.fault != nil && e.Action != scenario.Cut && e.fault.overlap(s).length() > 0 {
			return "`" + e.Text + "` causes"
		}
	}
	if converge.OddsOfNoPause(length, j.pace.propagation-1, j.pace.fastest) <= significantOdds*j.countBlocks(s, nil) {
		return "the delay of the links causes"
	}
	return ""
}

func (j *Judge) anyBlockWasDeep(depth int64, s span) bool {
	return slices.ContainsFunc(j.honestNodes(nil), func(n *node) bool {
		return len(n.periodsWithTip(s, func(tip *block) bool { return int64(tip.height) >= depth })) > 0
	})
}

// describeDeepReorg describes a reorganisation on an honest node, at any time, that disconnected a block that had
// reached the given number of confirmations during a period. It returns "" if there is none.
func (j *Judge) describeDeepReorg(depth int64, s span) string {
	for _, n := range j.honestNodes(nil) {
		for i, move := range n.tips {
			if len(move.undo) == 0 {
				continue
			}
			oldest := move.undo[len(move.undo)-1]
			if d := n.depthBeforeReorg(i, oldest, s); d >= depth {
				return fmt.Sprintf("%s undid block %s at %s, which had been %d deep", n.name, oldest.id.Short(), j.formatTime(move.time), d)
			}
		}
	}
	return ""
}

// depthBeforeReorg returns the maximum number of confirmations that a block had on this node during a period.
// n.tips[move] is the reorganisation that disconnected the block; later confirmations are ignored.
func (n *node) depthBeforeReorg(move int, b *block, s span) (depth int64) {
	for i := move - 1; i >= 0 && n.tips[i].block.branchContains(b); i-- {
		until := n.tips[i+1].time
		if n.tips[i].time < s.to && until > s.from {
			depth = max(depth, int64(n.tips[i].block.height-b.height)+1)
		}
	}
	return depth
}
