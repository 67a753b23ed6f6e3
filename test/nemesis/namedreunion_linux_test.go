package nemesis_test

import (
	"slices"
)

// observeOutcome records what becomes of a payment after its waits. If other nodes have other blocks, that takes a
// reunion, which ends the fork. So it happens only if the plan wants it.
func (u *namedRun) observeOutcome(waits []namedWait, mayReunite bool) {
	w := &waits[len(waits)-1]
	if askHistory(u.run, func(h *history) bool { return h.isChallenged(u.state, w.Node) }) {
		if !mayReunite {
			return
		}
		u.holdReunion(w.Node, w.Subject)
	}
	u.record(func(h *history) { h.Outcomes = append(h.Outcomes, outcome{waits, slices.Clone(u.state)}) })
}

// holdReunion starts and reconnects the nodes of a network, without mining and with their own settings. It ends as soon
// as the payer has given up the payment, because a further chain would hide which one has undone it.
func (u *namedRun) holdReunion(payer int, subject string) {
	u.note("→ reunion")
	stands := func() bool {
		return askHistory(u.run, func(h *history) bool { return h.stands(&u.state[payer], subject) })
	}
	stoodBefore := stands()
	u.liftCuts(payer)
	for _, node := range u.state.others(payer) {
		if u.belongsToReunion(payer, node) && stands() == stoodBefore {
			u.start(node)
			u.liftCuts(node)
			u.redial(payer)
		}
	}
	u.look()
	u.note("after the reunion:" + u.state.String())
}

// belongsToReunion reports whether the user starts a node. Two folders with one id must not run together, so a copy
// takes its turn after the original, and only if it has something new.
func (u *namedRun) belongsToReunion(payer, node int) bool {
	if node == homeBackup || slices.Contains(u.state.twins(payer), node) {
		return false
	}
	return !isCopy(node) || askHistory(u.run, func(h *history) bool { return h.lacks(&u.state[payer], u.state[node].Tip) })
}

// redial restarts each running node of a network that misses a peer of its settings, instead of waiting for its next
// attempt to connect.
func (u *namedRun) redial(payer int) {
	u.look()
	for _, node := range u.state.on(u.state[payer].Network) {
		if m := &u.state[node]; m.Running && !m.Off && !m.Old && u.state.missingPeer(node) != nobody {
			u.stop(node)
			u.start(node)
		}
	}
}

// liftCuts switches a running node's network on, and lifts its bans.
func (u *namedRun) liftCuts(node int) {
	m := u.state[node]
	if m.Off {
		u.mustUse(node, "peers", "on")
	}
	for _, id := range m.Bans {
		u.mustUse(node, "peers", "unban", id)
	}
}

// askHistory returns the result of a function that reads the history.
func askHistory[T any](r *run, question func(h *history) T) (result T) {
	r.record(func(h *history) { result = question(h) })
	return result
}
