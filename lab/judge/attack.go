package judge

import (
	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// Attack describes the attempt of a double-spending node to undo its purchase.
type Attack struct {
	PublishesAt int64 // see scenario.Conduct.PublishesAt
	Secret      bool  // whether the run ended before the node had published its branch or given up
}

// attacksByPayment returns the attacks of the run, by the ids of their purchases and refunds.
func (j *Judge) attacksByPayment() map[chain.Hash]Attack {
	attacks := map[chain.Hash]Attack{}
	for _, e := range j.events {
		if e.Behaviour != scenario.DoubleSpending {
			continue
		}
		n := j.nodes[e.Nodes[0]]
		last, turnedAgain := n.lastAttackStage(e, j.end)
		if last == nil {
			continue
		}
		continues := !turnedAgain && n.behaviour.at(j.end) == scenario.DoubleSpending // a stop ends the behaviour
		for _, id := range []*chain.Hash{last.ID, last.By} {
			if id != nil {
				attacks[*id] = Attack{e.PublishesAt(), continues && last.Why == history.Secret}
			}
		}
	}
	return attacks
}

// lastAttackStage returns the last record up to the given time of the attack that a `turn` has caused, or nil if none
// has begun. It also reports whether the node was turned again.
func (n *node) lastAttackStage(turn *event, until int64) (last *history.Record, turnedAgain bool) {
	at := n.behaviourChangeIndex(turn)
	if at < 0 {
		return nil, false
	}
	for _, r := range n.list[at+1:] {
		switch {
		case r.Time > until:
			return last, false
		case r.Kind == history.Turn:
			return last, true
		case r.Kind == history.Attack:
			last = r.Record
		}
	}
	return last, false
}
