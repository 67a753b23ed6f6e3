package judge

import (
	"fmt"
	"math/bits"
	"slices"

	"cairn/internal/english"
	"cairn/lab/scenario"
)

// While messages are lost, nodes rarely have the same tip, but the chain that they share must keep growing. The limit
// is a number of blocks, not a time, so that luck in mining does not matter.
const (
	ruleLive     = "the shared chain grows although messages are lost"
	stallBlocks  = 60  // maximum number of blocks that honest nodes may find while their shared chain does not grow
	heaviestLoss = 60  // percentage of lost messages above which correct nodes exceed stallBlocks in some runs
	backlogShare = 100 // one more block is allowed for each of this many blocks that a node lacks when a period begins
)

// checkLiveness checks that the chain that honest nodes share kept growing while messages were lost. It returns false
// if the run has no such period.
func (j *Judge) checkLiveness() (Check, bool) {
	var worst worstVerdict
	var longest int64
	for _, c := range j.periods {
		if !c.lossy() {
			continue
		}
		blocks, check := j.checkLivenessDuring(&c)
		if check.Verdict != Pass && len(j.connectedGroups(j.honestNodes(nil), j.nodes, c.to-1)) > 1 {
			continue
		}
		longest = max(longest, blocks)
		worst.keepIfWorse(check.Verdict, check.Detail)
	}
	if worst.verdict == Pass {
		worst.detail = fmt.Sprintf("at most %s found while it did not grow", english.PluralInWords(longest, "block was", "blocks were"))
	}
	return newRuleCheck(ruleLive, worst.verdict, "%s", worst.detail), worst.verdict != ""
}

// checkLivenessDuring checks one period, and also returns the number of blocks in its longest stall.
func (j *Judge) checkLivenessDuring(c *conditions) (int64, Check) {
	s := j.longestStall(c.span)
	if s.blocks <= s.allowed {
		return s.blocks, newRuleCheck(ruleLive, Pass, "the shared chain kept growing")
	}
	what := fmt.Sprintf("honest nodes found %d blocks from %s to %s, but the last block that they share stayed at height %d",
		s.blocks, j.formatTime(s.from), j.formatTime(s.to), s.shared.height)
	if why := j.whyStallIsAllowed(c); why != "" {
		return s.blocks, newRuleCheck(ruleLive, Unknown, "%s. Correct nodes may do that, because %s", what, why)
	}
	return s.blocks, newRuleCheck(ruleLive, Fail, "%s", what)
}

// explainLagUnderLoss returns the verdict on the claim that all nodes agree, if messages are lost at the given time and
// the last block that the nodes share is too old.
func (j *Judge) explainLagUnderLoss(shared *block, c *conditions, at int64) (Verdict, string) {
	found := j.countBlocks(span{max(c.from, shared.found+1), at}, nil)
	what := fmt.Sprintf("the last common block, at height %d, is older, and %s found after it while messages were lost",
		shared.height, english.PluralInWords(found, "block was", "blocks were"))
	if found <= stallBlocks {
		return Unknown, fmt.Sprintf("%s. Correct nodes may need %d", what, stallBlocks)
	}
	return Fail, what
}

// stall is a period in which the chain that honest nodes share did not grow.
type stall struct {
	span
	shared          *block // last block of that chain
	blocks, allowed int64  // how many blocks honest nodes found in the meantime, and how many they may find
}

func (j *Judge) longestStall(s span) (longest stall) {
	nodes := slices.DeleteFunc(j.honestNodes(nil), func(n *node) bool { return n.overriddenAt < s.to })
	var now stall
	for _, b := range j.tree.blocksFoundIn(s) {
		shared, best := sharedBlock(nodes, b.found)
		if maker := j.finderOf(b); shared == nil || maker != nil && !maker.honest {
			continue
		}
		switch {
		case now.shared == nil:
			now = stall{span{s.from, 0}, shared, 0, stallBlocks + int64(best-shared.height)/backlogShare}
		case shared.state.Work.Cmp(now.shared.state.Work) > 0:
			now = stall{span{b.found, 0}, shared, 0, now.allowed}
		}
		now.to, now.blocks = b.found, now.blocks+1
		if now.blocks > longest.blocks {
			longest = now
		}
	}
	return longest
}

// sharedBlock returns the last block that all running nodes had on their best chains at the given time, or nil if no
// node was running. It also returns the height of the longest of these chains.
func sharedBlock(nodes []*node, time int64) (shared *block, best uint64) {
	for _, n := range nodes {
		at := n.tipAt(time)
		if at == nil || !n.runningAt(time) {
			continue
		}
		if shared == nil {
			shared = at
		}
		shared, best = commonAncestor(shared, at), max(best, at.height)
	}
	return shared, best
}

// whyStallIsAllowed returns why the shared chain of correct nodes may stall under the given conditions, or "" if it
// must not. It uses only the scenario's figures: with measured delays, nodes that synchronise badly would extend their
// own deadline.
func (j *Judge) whyStallIsAllowed(c *conditions) string {
	var links scenario.Links
	var shape scenario.Topology
	if j.plan != nil {
		links, shape = j.plan.Links, j.plan.Topology
	}
	roundTrip := max(2*(max(links.Delay+links.Jitter, links.Most)+c.addedDelay()).Milliseconds(), 100)
	kept := 100 - c.highestLoss()
	crossing := diameter(shape, len(j.nodes)) * roundTrip * 100 * 100 / max(kept*kept, 1) // both a request and its answer must get through
	switch {
	case len(c.skews) > 0:
		return "a clock is wrong"
	case len(j.honestNodes(nil)) < len(j.nodes):
		return "a node is Byzantine"
	case (j.links != nil || shape.Shape != scenario.Full) &&
		slices.ContainsFunc(j.nodes, func(n *node) bool { return !n.runningAt(c.to - 1) }):
		return "a node that is not running may lengthen or break the paths between the others"
	case links.Rate > 0 || links.Delays != scenario.Constant && links.Delays != scenario.Uniform:
		return "the delay of these links has no upper bound"
	case c.highestLoss() > heaviestLoss:
		return fmt.Sprintf("more than %d%% of the messages are lost", heaviestLoss)
	case 2*crossing > j.pace.fastest:
		return fmt.Sprintf("with %d%% loss, a block needs about %s to reach all nodes, which is more than half the block interval",
			c.highestLoss(), RoundSeconds(crossing))
	}
	return ""
}

// diameter returns the number of links between the two most distant nodes. For a random topology, it is an estimate;
// for a graph, an upper bound.
func diameter(t scenario.Topology, nodes int) int64 {
	ring := max(int64(nodes)/2, 1)
	switch {
	case t.Shape == scenario.Full:
		return 1
	case t.Shape == scenario.Star:
		return 2
	case t.Shape == scenario.Graph:
		return min(int64(nodes-1), 2*int64(slices.Max(t.Graph.Hops(0, nodes))))
	case t.Shape == scenario.Random && t.Links > 1:
		return min(ring, int64(bits.Len(uint(nodes))))
	}
	return ring
}
