package judge

import (
	"math"
	"math/big"
	"slices"

	"cairn/chain"
	"cairn/converge"
)

// pace contains the times, in milliseconds, on which deadlines and odds depend.
type pace struct {
	easiest, hardest int64 // expected time between two blocks at the initial hash rate, for the run's lowest and highest difficulty
	fastest          int64 // shortest expected time between two blocks, for the odds that blocks compete
	propagation      int64 // see Judge.propagationDelay
}

// year is an upper limit of expected times that prevents overflows.
const year = 365 * 24 * 3600 * 1000

// measureBlockPace takes the scenario's block interval for granted, unless the hash rate changes or the scenario sets a
// half-life. The difficulty can then be far from the hash rate.
func (j *Judge) measureBlockPace() pace {
	p := pace{easiest: j.blockInterval(), hardest: j.blockInterval(), propagation: j.propagationDelay()}
	highest, changes := int64(100), false
	for _, rate := range j.mining {
		highest, changes = max(highest, rate.value.percent), changes || rate.value.percent != 100
	}
	if changes || j.plan != nil && j.plan.HalfLife != 0 {
		for _, b := range j.tree.found {
			if b.reachesGenesis() && b.invalid == nil {
				ms := j.meanBlockIntervalAfter(b)
				p.easiest, p.hardest = min(p.easiest, ms), max(p.hardest, ms)
			}
		}
	}
	p.fastest = max(1, p.easiest*100/highest)
	return p
}

// meanBlockIntervalAfter returns the mean time until a block is found on top of b, at the initial hash rate. That rate
// needs one block interval for the target of the genesis block.
func (j *Judge) meanBlockIntervalAfter(b *block) int64 {
	ms := new(big.Int).Mul(chain.NextBits(j.tree.params, b.state).Work().Big(), big.NewInt(j.blockInterval()))
	ms.Quo(ms, j.tree.genesis.header.Bits.Work().Big())
	if !ms.IsInt64() {
		return year
	}
	return min(max(1, ms.Int64()), year)
}

// Blocks returns the number of blocks that were found since the start of the scenario, on all branches.
func (r *Report) Blocks() int64 { return r.judge.countBlocksSinceStart() }

func (j *Judge) countBlocksSinceStart() int64 { return j.countBlocks(span{j.zero, math.MaxInt64}, nil) }

// ExpectedBlocks returns the mean of Blocks if each node mines at its planned hash rate, on the tips that it had. Real
// nodes fall short of it on a busy machine. It returns 0 if the histories are not those of a whole scenario.
func (r *Report) ExpectedBlocks() int64 {
	j, millionths := r.judge, int64(0)
	if !j.ended || j.plan == nil {
		return 0
	}
	for _, n := range j.nodes {
		for part, tip := range n.tipsDuring(span{j.zero, j.end}) {
			if tip.invalid == nil {
				millionths += j.countHashes([]*node{n}, part) / j.meanBlockIntervalAfter(tip)
			}
		}
	}
	return (millionths + million/2) / million
}

// slowestBlockInterval returns an upper bound of the expected time between two blocks during a period, given the hashes
// that were computed in it.
func (j *Judge) slowestBlockInterval(s span) int64 {
	s.from = min(s.from, s.to-1)
	return min(year, mulDiv(j.pace.hardest*million, s.length(), j.countHashes(j.nodes, s)))
}

// propagationDelay returns the time in milliseconds within which nine of ten new blocks reach the slowest honest node.
// It ignores blocks that a node fetched later, after a partition or downtime. On slow links, most blocks from distant
// nodes look like that, so the result is at least the delay of the links between the two most distant nodes.
func (j *Judge) propagationDelay() int64 {
	delay := int64(1)
	if j.plan != nil {
		delay = max(1, diameter(j.plan.Topology, len(j.nodes))*j.plan.Links.Delay.Milliseconds())
	}
	for _, n := range j.honestNodes(nil) {
		var took []int64
		for i := 1; i < len(n.tips); i++ {
			if move := n.tips[i]; !move.start && move.block.found >= n.tips[i-1].time && j.finderOf(move.block) != n {
				took = append(took, move.time-move.block.found)
			}
		}
		slices.Sort(took)
		if len(took) > 0 {
			delay = max(delay, took[9*len(took)/10])
		}
	}
	return delay
}

// endless is a number of blocks that no run reaches.
const endless = 1 << 30

// blocksNeededToAgree returns a number of consecutive blocks during which honest nodes almost certainly agree at least
// once: the given number, doubled as often as necessary. Nodes are sure to agree on a block if no other is found within
// one delay before or after it. A pause after the block is not enough, because it may tie with an earlier one. If
// blocks are so slow that this hardly ever happens, the result is at least endless.
func (p pace) blocksNeededToAgree(blocks int64) int64 {
	for converge.OddsOfNoPause(blocks, 2*p.propagation, p.fastest) <= failureOdds && blocks < endless {
		blocks *= 2
	}
	return blocks
}

// whyTooSlow explains why blocksNeededToAgree has returned endless.
func (p pace) whyTooSlow() string {
	return "blocks can need about " + RoundSeconds(p.propagation) + " to reach the slowest node, which is too long to expect agreement"
}
