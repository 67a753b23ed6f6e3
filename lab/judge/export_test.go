package judge

import "cairn/lab/scenario"

// NodeAt returns a node's conditions at a time, according to the timeline.
func (r *Report) NodeAt(i int, time int64) (up, isPaused bool, skew int64, byzantine bool) {
	n := r.judge.nodes[i]
	state := n.process.at(time)
	return state != scenario.Stopped, state == scenario.Paused, n.clock.at(time).Milliseconds(), n.behaviour.at(time) != scenario.Honest
}

// LinkAt returns the faults of a directed link at a time, according to the timeline.
func (r *Report) LinkAt(from, to int, time int64) (blocked bool, lost, slow int64) {
	for _, f := range r.judge.conditionsAt(time).faults {
		if f.affects(from, to, time) {
			lost, slow = lost+f.event.Percent, slow+f.event.By.Milliseconds()
		}
	}
	return r.judge.isLinkBlocked(from, to, time), lost, slow
}

// FaultyAt reports whether any link had a fault at a time, according to the timeline.
func (r *Report) FaultyAt(time int64) bool { return len(r.judge.conditionsAt(time).faults) > 0 }
