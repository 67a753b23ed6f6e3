package judge

import (
	"fmt"
	"math"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/daemon/history"
	"cairn/internal/english"
)

// In a short run, bad luck can make an expectation fail. The functions named odds… therefore compute how unlikely a
// result is: they return N if it occurs by chance in one of N runs.

const (
	failureOdds     = 100_000 // an unmet expectation is a failure only if this happens by chance in less than 1 of this many runs
	significantOdds = 1_000   // a node earns more than its share if an honest node would find as many blocks in at most 1 of this many runs
	// a node earns at most a given share if a node above that share would find as few blocks in at most 1 of this many
	// runs
	upperLimitOdds = 100
	agreeBlocks    = 3 // nodes are expected to have at least one of this many new blocks in common
)

// explainTooFewBlocks returns the verdict on an expectation that was not met because the given miners found too few
// blocks during a period. The verdict is Fail only if this is very unlikely to happen by chance. The returned text
// begins with why.
func (j *Judge) explainTooFewBlocks(found, needed int64, miners []*node, s span, why string) (Verdict, string) {
	why += ": " + english.PluralInWords(found, "block was", "blocks were")
	if j.unfinished() && s.to >= j.end {
		return Open, fmt.Sprintf("%s found so far, and %d are needed", why, needed)
	}
	power, all := j.hashShare(miners, s)
	interval := j.slowestBlockInterval(s) + j.pace.propagation // adding the delay accounts for stale blocks
	odds := converge.OddsOfFewer(needed, power*s.length(), all*interval)
	text := fmt.Sprintf("%s found in %s, %d were needed. By chance, that happens in %s",
		why, RoundSeconds(s.length()), needed, runsWithOdds(odds))
	return failIfUnlikely(odds), text
}

// publicMiners returns the nodes that have not withheld blocks during a period. Only their blocks are sure to lengthen
// the chains of others.
func publicMiners(nodes []*node, s span) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool {
		for _, b := range n.behaviour.within(s) {
			if m, _ := b.Describe(); m.Withholds {
				return true
			}
		}
		return false
	})
}

// runsWithOdds says in which runs a result with the given odds occurs.
func runsWithOdds(odds int64) string {
	if odds <= 1 {
		return "most runs"
	}
	return fmt.Sprintf("1 of %d runs", odds)
}

// failIfUnlikely returns the verdict on an unmet expectation that chance causes in one of the given number of runs.
func failIfUnlikely(odds int64) Verdict {
	if odds > failureOdds {
		return Fail
	}
	return Unknown
}

// oddsOfPaymentOmitted returns N if, in one of N runs, a payment is by chance in none of the given blocks. A miner may
// omit the payment if it is Byzantine or had not received the payment yet. side contains the miners that could find the
// blocks: those on one side of a partition, or all.
func (j *Judge) oddsOfPaymentOmitted(id chain.Hash, blocks []*block, side []*node) int64 {
	isPooled := func(r *history.Record) bool { return r.Kind == history.Pool && r.ID != nil && *r.ID == id }
	taken := map[*node]int64{} // when the payment first entered the mempool of each honest node
	for _, n := range side {
		if r := n.firstRecord(isPooled); n.honest && r.Record != nil {
			taken[n] = r.Time
		}
	}
	const precision = 1000
	odds := int64(precision)
	for _, b := range blocks {
		now := span{b.found - 1, b.found}
		var sure []*node
		for n, at := range taken {
			if at+j.blockInterval() <= b.found { // the miner received the payment early enough to include it in this block
				sure = append(sure, n)
			}
		}
		part, _ := j.hashShare(sure, now)
		all, _ := j.hashShare(side, now)
		if part == all || odds > failureOdds*precision {
			return math.MaxInt64
		}
		odds = odds * all / (all - part)
	}
	return odds / precision
}

// oddsOfMajorityBehind returns N if, in one of N runs, Byzantine nodes with most of the hash rate find at most half of
// the blocks during a period. Only such bad luck keeps them from undoing any block. Without a majority, it returns
// math.MaxInt64.
func (j *Judge) oddsOfMajorityBehind(s span) int64 {
	honest, all := j.hashShare(j.honestNodes(nil), s)
	if 2*honest >= all {
		return math.MaxInt64
	}
	found := j.countBlocks(s, nil)
	return converge.OddsOfMore((found+1)/2, found, honest, all)
}

// countBlocks returns the number of blocks that the given nodes found during a period. If the list of nodes is
// nil, it counts the blocks of all nodes.
func (j *Judge) countBlocks(s span, by []*node) int64 {
	if by != nil {
		return int64(len(j.blocksFoundBy(by, s)))
	}
	return int64(len(j.tree.blocksFoundIn(s)))
}
