package judge

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// behaviourChangeHadEffect reports whether a change of a node's behaviour had an effect: the node's history must
// contain an action that only a Byzantine node performs. The returned text describes the result.
func (j *Judge) behaviourChangeHadEffect(e *event) (bool, string) {
	n := j.nodes[e.Nodes[0]]
	at := n.behaviourChangeIndex(e)
	if at < 0 {
		return false, fmt.Sprintf("%s stayed honest", n.name)
	}
	deed, until := "", j.end
	for _, r := range n.list[at+1:] {
		if r.Kind == history.Turn {
			until = r.Time
			break
		}
		if r.Kind == history.Deviated {
			deed = cmp.Or(deed, r.Why)
		}
	}
	if deed == "" && e.Behaviour == scenario.DoubleSpending && j.neverMinedOwnPayment(n, span{e.time, until + 1}) {
		return false, fmt.Sprintf("%s had its second payment, but found no block for the secret branch before the attack ended: "+
			"try another seed, or give it more hash power", n.name)
	}
	if deed == "" {
		m, _ := e.Behaviour.Describe()
		return false, fmt.Sprintf("%s was %s, but acted like an honest node: it needs %s", n.name, e.Behaviour, m.Needs)
	}
	if e.Behaviour == scenario.Eclipsing {
		return j.eclipseHadEffect(e, span{n.list[at].Time, until})
	}
	return true, fmt.Sprintf("%s was %s: it %s", n.name, e.Behaviour, deed)
}

// neverMinedOwnPayment reports whether a node accepted a payment of its own during a period, and found no block that
// contains it.
func (j *Judge) neverMinedOwnPayment(n *node, s span) bool {
	for r := range j.lab.ofKind(history.Pay, s) {
		if r.ID != nil && r.From == n.name && r.Via == n.name {
			return !slices.ContainsFunc(j.tree.blocksWith[*r.ID], func(id chain.Hash) bool { return j.finderOf(j.tree.blocks[id]) == n })
		}
	}
	return false
}

// behaviourChangeIndex returns the index of the record that the node wrote when the event e changed its behaviour, or
// −1 if there is none. The lab and the node record the event at slightly different times, so the record closest to the
// lab's time is chosen.
func (n *node) behaviourChangeIndex(e *event) int {
	best, off := -1, int64(0)
	for i, r := range n.list {
		if r.Kind != history.Turn || r.Why != string(e.Behaviour) || r.Time < e.time-settleMS {
			continue
		}
		if away := max(r.Time-e.time, e.time-r.Time); best < 0 || away < off {
			best, off = i, away
		}
	}
	return best
}

// eclipseHadEffect reports whether an eclipse attack had an effect: some blocks that other nodes found during the
// attack must not have reached the victim before it ended. They would have reached it through any peer other than the
// attacker. The attack ends with the behaviour, or with an event that gives the victim another peer.
func (j *Judge) eclipseHadEffect(e *event, while span) (bool, string) {
	eve, victim := j.nodes[e.Nodes[0]], j.nodes[e.Others[0]]
	periods := []span{while}
	for _, end := range j.events {
		if end.Action.Has(scenario.EndsFault) && while.has(end.time) {
			periods = append(periods, span{while.from, end.time - recordingMS})
		}
	}
	for _, s := range periods {
		if hidden, found := j.countHiddenBlocks(eve, victim, s); hidden > 0 {
			return true, fmt.Sprintf("%s did not receive %d of the %d blocks that others found", victim.name, hidden, found)
		}
	}
	_, found := j.countHiddenBlocks(eve, victim, while)
	return false, fmt.Sprintf("%s received all %d blocks that others found: a cut must leave it no other peer", victim.name, found)
}

// recordingMS is the time in milliseconds by which an event may take effect before the lab records it.
const recordingMS = 1000

// countHiddenBlocks returns how many blocks third nodes found during a period, and how many of these the victim had not
// heard of at its end. It ignores a block unless the victim ran for long enough to receive it.
func (j *Judge) countHiddenBlocks(eve, victim *node, while span) (hidden, found int) {
	heard := map[chain.Hash]bool{}
	for id := range victim.blocksHeardOf(while) {
		heard[id] = true
	}
	for _, b := range j.tree.blocksFoundIn(while) {
		if m := j.finderOf(b); m == nil || m == eve || m == victim || victim.runningTime(b.found, while.to) <= settleMS {
			continue
		}
		found++
		if !heard[b.id] {
			hidden++
		}
	}
	return hidden, found
}
