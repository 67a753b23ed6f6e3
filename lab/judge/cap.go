package judge

import (
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// CAP describes how partitions affected the network, in the terms of the CAP theorem: during a partition, nodes
// remain available, but their chains are inconsistent.
type CAP struct {
	Cuts []Partition `json:"cuts"`
}

// Partition contains the measurements for one partition. Times are in milliseconds.
type Partition struct {
	Text  string `json:"cut"`
	From  int64  `json:"from_ms"` // start of the partition, relative to the start of the scenario
	To    int64  `json:"to_ms"`
	Sides []Side `json:"sides"`
	// time from the end of the partition until all honest nodes had the same tip; null if they never had
	Healed *int64 `json:"one_history_after_ms"`
	// number of blocks disconnected by the deepest reorganisation from the cut until the nodes agreed again
	Deepest int `json:"deepest_undone"`
}

// Side describes how the nodes on one side of a partition handled the payments that the lab submitted to them.
type Side struct {
	Nodes   []string `json:"nodes"`
	Served  int      `json:"served"`
	Refused int      `json:"refused"`
	Median  int64    `json:"median_answer_ms"`
	Slowest int64    `json:"slowest_answer_ms"`
	// payments that were in a block on this side before the heal; by an honest node, if the side has one
	InBlock int `json:"confirmed"`
	Undone  int `json:"undone"` // those of them that were undone, and that are in no block at the end of the run

	// payments of InBlock that a reorganisation on this side disconnected; most of them entered a block again
	EverUndone int `json:"ever_undone"`
	Lost       int `json:"lost"` // those of EverUndone whose fate is RuledOut

	// whether the side got no probes because its nodes had no coins for them, while another side got some
	NoCoins bool `json:"no_test_coins,omitempty"`

	Waits []Wait `json:"waits,omitempty"` // with validators: the cost of waiting for confirmations, and of waiting for finality
}

func (j *Judge) measurePartitions() CAP {
	result := CAP{Cuts: []Partition{}}
	for _, c := range j.cuts {
		p := Partition{Text: c.event.Text, From: c.from - j.zero, To: c.to - j.zero}
		until, agreed := j.firstAgreementAfter(c)
		for _, group := range c.event.Sides() {
			p.Sides = append(p.Sides, j.measureSide(j.nodesByIndex(group), c.span, until))
		}
		if agreed {
			p.Healed = new(until - c.to)
		}
		for _, n := range j.honestNodes(nil) {
			for _, move := range n.tips[n.tipIndexAfter(c.from):n.tipIndexAfter(until)] {
				p.Deepest = max(p.Deepest, len(move.undo))
			}
		}
		result.Cuts = append(result.Cuts, p)
	}
	return result
}

// firstAgreementAfter returns the first time after the end of a partition at which all honest nodes had the same tip.
// If there is none, it returns the end of the run and false.
func (j *Judge) firstAgreementAfter(c *linkFault) (int64, bool) {
	nodes := j.honestNodes(nil)
	for t := range j.tipChangeTimes(nodes, c.to, j.end) {
		if c.to < j.end && j.haveSameTip(nodes, t) {
			return t, true
		}
	}
	return j.end, false
}

// measureSide measures how the nodes on one side of a partition handled the payments that were submitted to them during
// it. It counts the reorganisations until the time agreed.
func (j *Judge) measureSide(nodes []*node, s span, agreed int64) Side {
	side := Side{Nodes: namesOf(nodes), Waits: j.compareDepthAndFinality(nodes, s), NoCoins: j.lackedProbeCoins(nodes, s)}
	nodes = preferHonest(nodes) // a payment on a secret branch is not confirmed
	undone, undoneInCut := undonePayments(nodes, span{s.from, agreed + 1}), undonePayments(nodes, s)
	witnesses := nodes // these decide whether a payment is still undone at the end
	if s.to < j.end {
		witnesses = j.honestNodes(nil)
	}
	var took []int64
	for r := range j.lab.ofKind(history.Pay, s) {
		if !slices.Contains(side.Nodes, r.Via) {
			continue
		}
		took = append(took, r.Took)
		if r.ID == nil {
			side.Refused++
			continue
		}
		side.Served++
		inBlock := func(n *node) bool { return j.tree.paymentDepth(n.tipAt(s.to-1), *r.ID) > 0 }
		missing := func(n *node) bool { return !n.goneAt(j.end) && j.tree.paymentDepth(n.tipAt(j.end), *r.ID) <= 0 }
		if undoneInCut[*r.ID] == 0 && !slices.ContainsFunc(nodes, inBlock) {
			continue
		}
		side.InBlock++
		if undone[*r.ID] != 0 {
			side.EverUndone++
			if slices.ContainsFunc(witnesses, missing) {
				side.Undone++
			}
			if j.fateOf(*r.ID) == RuledOut {
				side.Lost++
			}
		}
	}
	side.Median, side.Slowest = medianAndMax(took)
	return side
}

// lackedProbeCoins reports whether only other nodes than the given ones made probes during a partition. A lab skips a
// node only if it is halted, or has no coin.
func (j *Judge) lackedProbeCoins(nodes []*node, s span) bool {
	names, probed := namesOf(nodes), false
	for r := range j.lab.ofKind(history.Pay, s) {
		if r.Probe && slices.Contains(names, r.Via) {
			return false
		}
		probed = probed || r.Probe
	}
	wasHalted := func(n *node) bool { return n.process.durationWithValue(scenario.Running, s) < s.length() }
	return probed && !slices.ContainsFunc(nodes, wasHalted)
}

// medianAndMax returns zeros for an empty list. It sorts the list.
func medianAndMax(list []int64) (median, highest int64) {
	if len(list) == 0 {
		return 0, 0
	}
	slices.Sort(list)
	return list[len(list)/2], list[len(list)-1]
}

// undonePayments returns the payments that reorganisations on the given nodes disconnected during a period, each with
// the time of the last such reorganisation.
func undonePayments(nodes []*node, s span) map[chain.Hash]int64 {
	times := map[chain.Hash]int64{}
	for _, n := range nodes {
		for _, move := range n.tips[n.tipIndexAfter(s.from-1):n.tipIndexAfter(max(s.from, s.to)-1)] {
			for _, b := range move.undo {
				for _, id := range b.txs {
					times[id] = max(times[id], move.time)
				}
			}
		}
	}
	return times
}
