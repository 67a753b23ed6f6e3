package judge

import (
	"fmt"
	"slices"

	"cairn/converge"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// income compares a node's share of the blocks on the best chain with its share of the hash rate.
type income struct {
	own, all     int64 // number of blocks on the best chain: the node's own, and all
	power, total int64
	honest       bool
}

// checkBlockShare returns the verdict on a claim about a node's share of the blocks on the best chain: either that it
// exceeds the node's share of the hash rate, or that it does not exceed a given percentage. If a Byzantine node could
// change the verdict by publishing its branch, the claim is undecided.
func (j *Judge) checkBlockShare(c *scenario.Expectation, s span) (Verdict, string) {
	n := j.nodes[c.Nodes[0]]
	in := j.incomeOn(j.bestTipAt(s.to), n, s)
	verdict, text := in.checkShareClaim(c, n.name)
	for _, holder := range j.nodes {
		if tip := j.withheldTip(holder, s.to); tip != nil {
			published := j.incomeOn(tip, n, s)
			if v, _ := published.checkShareClaim(c, n.name); v != verdict {
				return Unknown, fmt.Sprintf("%s has %d of %d blocks, with %s of the hash rate, "+
					"but would have %d of %d if %s published its withheld branch",
					n.name, in.own, in.all, percentage(in.power, in.total), published.own, published.all, holder.name)
			}
		}
	}
	return verdict, text
}

// withheldTip returns the tip of a Byzantine node at the given time if no honest node had stored it, and its branch
// could become the best chain: it contains the final blocks, and has no less work. Otherwise, it returns nil.
func (j *Judge) withheldTip(n *node, time int64) *block {
	tip := n.tipAt(time)
	if m, _ := n.behaviour.at(time - 1).Describe(); !m.Withholds || tip == nil || j.bestTipAt(time).state.Beats(tip.state) {
		return nil
	}
	for _, other := range j.honestNodes(nil) {
		stored := func(r history.Entry) bool {
			return r.Kind == history.Block && r.ID != nil && *r.ID == tip.id && r.Time <= time
		}
		if !other.finalityAllows(tip, time) || slices.ContainsFunc(other.within(span{tip.found, time + 1}), stored) {
			return nil
		}
	}
	return tip
}

// incomeOn returns a node's income during a period, on the branch that ends in tip.
func (j *Judge) incomeOn(tip *block, n *node, s span) income {
	in := income{honest: n.honest}
	in.power, in.total = j.hashShare([]*node{n}, s)
	for b := range tip.ancestorsFoundSince(s.from) {
		in.all++
		if j.finderOf(b) == n {
			in.own++
		}
	}
	return in
}

func (in *income) checkShareClaim(c *scenario.Expectation, name string) (Verdict, string) {
	if in.all == 0 {
		return Unknown, "no block was found in that time"
	}
	text := fmt.Sprintf("%s has %d of %d blocks, with %s of the hash rate", name, in.own, in.all, percentage(in.power, in.total))
	if c.Kind == scenario.EarnsMore {
		return in.checkMoreThanShare(text)
	}
	return in.checkAtMost(c.Percent, text)
}

func percentage(part, whole int64) string { return fmt.Sprintf("%d%%", (200*part+whole)/(2*whole)) }

func (in *income) checkMoreThanShare(text string) (Verdict, string) {
	if odds := converge.OddsOfMore(in.own, in.all, in.power, in.total); odds >= significantOdds {
		return Pass, fmt.Sprintf("%s. An honest node has this many in %s", text, runsWithOdds(odds))
	}
	odds := oddsOfFew(in.own, in.all, tenthMore(in.power, in.total), in.total)
	if !in.honest {
		odds = converge.OddsOfWithheld(in.own, in.all, tenthMore(in.power, in.total), in.total)
	}
	text = fmt.Sprintf("%s. A node that earns a tenth more than its share has this few in %s", text, runsWithOdds(odds))
	return failIfUnlikely(odds), text
}

func (in *income) checkAtMost(percent int64, text string) (Verdict, string) {
	if 100*in.own > percent*in.all {
		odds := converge.OddsOfMore(in.own, in.all, percent, 100)
		if !in.honest {
			odds = converge.OddsOfWithheld(in.own, in.all, percent, 100)
		}
		text = fmt.Sprintf("%s. A node that finds %d%% on average has this many in %s", text, percent, runsWithOdds(odds))
		return failIfUnlikely(odds), text
	}
	// a share that is clearly above the limit, and at least the node's share of the hash rate
	part, whole := max(100*in.power, tenthMore(percent*in.total, 100*in.total)), 100*in.total
	odds := oddsOfFew(in.own, in.all, part, whole)
	text = fmt.Sprintf("%s. A node that finds %s on average has this few in %s", text, percentage(part, whole), runsWithOdds(odds))
	if odds >= upperLimitOdds {
		return Pass, text
	}
	return Unknown, text
}

// oddsOfFew returns N if, in one of N runs, a miner finds own/all of the blocks or fewer. part/whole is the miner's
// share of the hash rate.
func oddsOfFew(own, all, part, whole int64) int64 {
	return converge.OddsOfMore(all-own, all, whole-part, whole)
}

// tenthMore returns the numerator of a share that is a tenth higher than part/whole. Above one half, it adds a tenth
// of the remaining share instead, so that the result stays below 1.
func tenthMore(part, whole int64) int64 { return part + min(part, whole-part)/10 }
