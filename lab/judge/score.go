package judge

import (
	"math"

	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// Score summarises what a node contributed and earned between the start of the scenario and the end of the run.
type Score struct {
	Name   string             `json:"name"`
	Turned scenario.Behaviour `json:"behaviour,omitempty"` // the node's last Byzantine behaviour; empty if it was always honest
	// the node's share of the hashes that the scenario planned, in thousandths; a node that is down has none
	Power  int64 `json:"power_permille"`
	Found  int   `json:"found"`  // number of blocks that the node found, on any branch
	Blocks int   `json:"blocks"` // number of blocks that the node found and that are on the best chain at the end
	// number of payments that a reorganisation on this node disconnected, and that are not confirmed at the end
	Undone int `json:"payments_undone"`
	Banned int `json:"banned_by"` // number of nodes that banned this node

	// number of payments that reorganisations on this node disconnected; most were confirmed again
	EverUndone int `json:"payments_ever_undone"`
	Lost       int `json:"payments_lost"` // those of EverUndone whose fate is RuledOut

	// Withheld is the number of the node's blocks that are not on the best chain, but on a branch that the node still
	// withholds at the end, and that has at least as much work.
	Withheld int `json:"withheld"`
}

// nodeScores returns the score of each node, in the order of j.nodes. It also returns each node's share of the hash
// rate, in millionths.
func (j *Judge) nodeScores() (scores []Score, power []int64) {
	run := span{j.zero, j.end}
	all, banned, best := max(1, j.countHashes(j.nodes, run)), j.banCounts(), j.bestTipAt(j.end)
	for _, n := range j.nodes {
		share, undone := mulDiv(j.countHashes([]*node{n}, run), million, all), undonePayments([]*node{n}, always)
		s := Score{Name: n.name, Power: share / 1000, Banned: banned[n.peerID()], EverUndone: len(undone)}
		s.Turned = n.lastMisbehaviour(math.MaxInt64).value
		for b := range j.withheldTip(n, j.end).ancestorsFoundSince(j.zero) {
			if j.finderOf(b) == n && !best.branchContains(b) {
				s.Withheld++
			}
		}
		for id := range undone {
			if j.tree.paymentDepth(n.tipAt(j.end), id) <= 0 {
				s.Undone++
			}
			if j.fateOf(id) == RuledOut {
				s.Lost++
			}
		}
		scores, power = append(scores, s), append(power, share)
	}
	for _, b := range j.tree.blocksFoundIn(span{j.zero, math.MaxInt64}) {
		if i := j.finderIndex(b); i >= 0 {
			scores[i].Found++
			if best.branchContains(b) {
				scores[i].Blocks++
			}
		}
	}
	return scores, power
}

// Hashes returns how many hashes the node with the given index computed between two times in Unix milliseconds. The
// unit is a millionth of what all nodes together compute in a millisecond at the initial hash rate.
func (r *Report) Hashes(node int, from, to int64) int64 {
	return r.judge.countHashes(r.judge.nodes[node:node+1], span{from, to})
}

// banCounts returns how many nodes banned each node, by peer id.
func (j *Judge) banCounts() map[string]int {
	count := map[string]int{}
	for _, n := range j.nodes {
		told := map[string]bool{}
		for _, r := range n.list {
			if r.Kind == history.Peer && r.Is == history.Banned && !told[r.Who] {
				told[r.Who] = true
				count[r.Who]++
			}
		}
	}
	return count
}
