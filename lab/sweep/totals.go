package sweep

import (
	"cmp"
	"slices"
	"strconv"

	"cairn/converge"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// honestTotals lists the totals that cover only honest nodes. In tables of firstVersion, they cover all nodes.
var honestTotals = append([]string{"blocks", "stale_fraction", "payments_undone", "deepest_undone"}, delayColumns[:]...)

// totals returns the results that describe the whole network, not a single node. Like the judge's claims, they ignore
// nodes that are Byzantine at any time, unless all nodes are.
func totals(s *scenario.Scenario, r *sim.Result, t *judge.Trace) []number {
	honest, paid := honestNodes(r.Report.Scores), r.Report.Payments
	var found, best, undone, deepest, withheld int
	for i, n := range r.Report.Scores {
		withheld += n.Withheld
		if honest[i] {
			found, best, undone = found+n.Found, best+n.Blocks, max(undone, n.Undone)
			deepest = max(deepest, deepestOf(r, i, t.Zero))
		}
	}
	list := []number{
		{"verdict", string(r.Report.Verdict)},
		{"blocks", strconv.Itoa(found)},
		{"blocks_withheld", strconv.Itoa(withheld)},
		{"stale_fraction", decimal(ratio(found-best, found))},
		{"payments_undone", strconv.Itoa(undone)},
		{"deepest_undone", strconv.Itoa(deepest)},
		{"payments_planned", strconv.Itoa(paid.Planned)},
		{"payments_confirmed", strconv.Itoa(paid.InBlock)},
	}
	blocks := travels(t, honest)
	if stale, applies := staleTheory(s, blocks); applies {
		list = append(list, number{"stale_fraction.theory", decimal(stale)})
	}
	return append(list, delays(blocks)...)
}

// honestNodes reports for each node whether the totals cover it.
func honestNodes(scores []judge.Score) []bool {
	honest := make([]bool, len(scores))
	for i, n := range scores {
		honest[i] = n.Turned == ""
	}
	if !slices.Contains(honest, true) {
		return slices.Repeat([]bool{true}, len(scores))
	}
	return honest
}

// deepestOf returns the largest number of blocks that a node disconnected in a single reorganisation after the given
// time.
func deepestOf(r *sim.Result, node int, zero int64) (most int) {
	for _, e := range r.Record[node] {
		if e.Time >= zero {
			most = max(most, len(e.Undo))
		}
	}
	return most
}

// travels returns the blocks that honest nodes found during the scenario. The field Taken of each block lists only the
// other honest nodes.
func travels(t *judge.Trace, honest []bool) (list []judge.TracedBlock) {
	for _, b := range t.Blocks[1:] {
		if b.Found >= t.Zero && b.Finder >= 0 && honest[b.Finder] {
			b.Taken = slices.DeleteFunc(slices.Clone(b.Taken), func(a judge.Arrival) bool { return a.Node == b.Finder || !honest[a.Node] })
			list = append(list, b)
		}
	}
	return list
}

// delayColumns names the results of delaysOf.
var delayColumns = [...]string{"delay_ms", "median_delay_ms", "p90_delay_ms", "slowest_delay_ms"}

// delays returns the averages of delaysOf over the blocks. They are empty if no block reached another node.
func delays(blocks []judge.TracedBlock) (list []number) {
	var sums [len(delayColumns)]float64
	count := 0
	for _, b := range blocks {
		if len(b.Taken) == 0 {
			continue
		}
		count++
		for i, ms := range delaysOf(b) {
			sums[i] += ms
		}
	}
	for i, name := range delayColumns {
		list = append(list, quotient(name, sums[i], float64(count)))
	}
	return list
}

// delaysOf returns the mean time until a block reached a node, and the times until it had reached half, 90 % and all of
// the nodes that it ever reached.
func delaysOf(b judge.TracedBlock) [len(delayColumns)]float64 {
	took, sum := make([]float64, len(b.Taken)), 0.0
	for i, a := range b.Taken {
		took[i] = float64(a.Time - b.Found)
		sum += took[i]
	}
	slices.Sort(took)
	percentile := func(p int) float64 { return took[(p*len(took)+99)/100-1] }
	return [...]float64{sum / float64(len(took)), percentile(50), percentile(90), percentile(100)}
}

// staleTheory returns the share of stale blocks that theory predicts from the measured delays. The theory applies if
// the only events are payments, the network is connected, and the delay is short enough.
func staleTheory(s *scenario.Scenario, blocks []judge.TracedBlock) (stale float64, applies bool) {
	if slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Action != scenario.Pay }) ||
		!slices.ContainsFunc(blocks, func(b judge.TracedBlock) bool { return len(b.Taken) == len(s.Nodes)-1 }) {
		return 0, false
	}
	powers := make([]float64, len(s.Nodes))
	for i, n := range s.Nodes {
		powers[i] = float64(n.Power)
	}
	return converge.StaleFractionOf(powers, lag(blocks, powers), float64(s.Until.Milliseconds())/float64(len(blocks)))
}

// lag returns the mean time in milliseconds from the first block of a height until another node has any block of that
// height, weighted by the node's hash rate. Only during this time does the node waste its work. The delay of one
// particular block is longer, because nodes that have a sibling of it are late to fetch and relay it.
func lag(blocks []judge.TracedBlock, powers []float64) float64 {
	var heights [][]judge.Arrival // for each height, the arrivals of all its blocks; the first is that at the first finder
	for _, b := range blocks {
		for uint64(len(heights)) <= b.Height {
			heights = append(heights, nil)
		}
		heights[b.Height] = slices.Concat(heights[b.Height], []judge.Arrival{{Node: b.Finder, Time: b.Found}}, b.Taken)
	}
	var sum, weight float64
	for _, arrivals := range heights {
		slices.SortStableFunc(arrivals, func(a, b judge.Arrival) int { return cmp.Compare(a.Time, b.Time) })
		has := make([]bool, len(powers))
		for i, a := range arrivals {
			if i > 0 && !has[a.Node] {
				sum, weight = sum+powers[a.Node]*float64(a.Time-arrivals[0].Time), weight+powers[a.Node]
			}
			has[a.Node] = true
		}
	}
	return sum / max(1, weight)
}
