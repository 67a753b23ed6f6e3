package nemesis_test

import (
	"slices"
)

// observeOutcome records what becomes of a payment after its waits. If other nodes have other blocks, that takes a
// reunion, which ends the fork. So it happens only if the plan wants it.
func (r *namedRun) observeOutcome(waits []namedWait, mayReunite bool) {
	w := &waits[len(waits)-1]
	if askHistory(r.run, func(h *history) bool { return h.isChallenged(r.state, w.Node) }) {
		if !mayReunite {
			return
		}
		r.note("→ reunion")
		if r.state[w.Node].Network == market {
			r.mendMarket()
		} else {
			r.holdReunion(w.Node, w.Subject)
		}
		r.note("after the reunion:" + r.state.String())
	}
	r.record(func(h *history) { h.Outcomes = append(h.Outcomes, outcome{waits, slices.Clone(r.state)}) })
}

// holdReunion starts and reconnects the nodes of a network, without mining and with their own settings. It ends as soon
// as the payer has given up the payment, because a further chain would hide which one has undone it.
func (r *namedRun) holdReunion(payer int, subject string) {
	stands := func() bool {
		return askHistory(r.run, func(h *history) bool { return h.stands(&r.state[payer], subject) })
	}
	stoodBefore := stands()
	r.liftCuts(payer)
	for _, node := range r.state.others(payer) {
		if r.belongsToReunion(payer, node) && stands() == stoodBefore {
			r.start(node)
			r.liftCuts(node)
			r.redial(payer)
		}
	}
	r.look()
}

// belongsToReunion reports whether the user starts a node. Two folders with one id must not run together, so a copy
// takes its turn after the original, and only if it has something new.
func (r *namedRun) belongsToReunion(payer, node int) bool {
	if node == homeBackup || slices.Contains(r.state.twins(payer), node) {
		return false
	}
	return !isCopy(node) || askHistory(r.run, func(h *history) bool { return h.lacks(&r.state[payer], r.state[node].Tip) })
}

// redial restarts each running node of a network that misses a peer of its settings, instead of waiting for its next
// attempt to connect.
func (r *namedRun) redial(payer int) {
	r.look()
	for _, node := range r.state.on(r.state[payer].Network) {
		if m := &r.state[node]; m.Running && !m.Off && r.state.missingPeer(node) != nobody {
			r.stop(node)
			r.start(node)
		}
	}
}

// liftCuts switches a running node's network on, and lifts its bans.
func (r *namedRun) liftCuts(node int) {
	m := r.state[node]
	if m.Off {
		r.mustUse(node, "peers", "on")
	}
	for _, id := range m.Bans {
		r.mustUse(node, "peers", "unban", id)
	}
}

// askHistory returns the result of a function that reads the history.
func askHistory[T any](r *run, question func(h *history) T) (result T) {
	r.record(func(h *history) { result = question(h) })
	return result
}
