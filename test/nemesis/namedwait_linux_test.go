package nemesis_test

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	briefWait    = 2 * time.Second // timeout of a wait that has a reason to stay open
	rewardBlocks = 4               // after so many blocks, the first one's reward can be spent
)

// send pays a name, and returns the payment's id, or "" if the wallet refuses. An empty wallet first gets a reward.
func (r *namedRun) send(node int, payee string) string {
	if r.state[node].Mines { // the command would wait for its miner's first reward
		r.generate(node, rewardBlocks)
	}
	sent := r.use(node, "send", payee, "0.1", "--yes", "--quiet")
	if sent.Exit != 0 {
		r.generate(node, rewardBlocks)
		sent = r.use(node, "send", payee, "0.1", "--yes", "--quiet")
	}
	return strings.TrimSpace(sent.Out)
}

// pay returns the id of a new payment, after which it has mined the action's blocks, or else that of the node's tip.
func (r *namedRun) pay(a action) string {
	id := r.send(a.Node, r.state[a.Node].Name)
	if id == "" {
		id = r.nodes[a.Node].status().Tip
	}
	r.generate(a.Node, a.Blocks)
	r.look()
	return id
}

// wait waits for a payment or block, patiently if the wait must end. The caller must have called look.
func (r *namedRun) wait(node int, subject string) *namedWait {
	w := &namedWait{Subject: subject, Timeout: briefWait, Before: slices.Clone(r.state)}
	if r.state[node].Network == market { // a missing node holds up any wait until it is silent
		w.Timeout = silence
	}
	r.record(func(h *history) {
		if h.doubt(r.state, node, subject) == "" {
			w.Timeout = patientWait
		}
	})
	w.answer = r.use(node, "wait", subject, "--timeout", w.Timeout.String(), "--json").answer
	r.look()
	w.Node, w.Cause, w.After = node, stallOf(&w.answer), slices.Clone(r.state)
	r.note("after the wait:" + w.After.String())
	r.record(func(h *history) { h.NamedWaits = append(h.NamedWaits, *w) })
	return w
}

// waitWithCures pastes the first command of each wait that times out, until one ends. It returns all waits.
func (r *namedRun) waitWithCures(node int, subject string) (waits []namedWait) {
	for deadline := time.Now().Add(patience); ; r.look() {
		w := r.wait(node, subject)
		waits = append(waits, *w)
		if w.Exit != timedOut {
			return waits
		}
		if len(waits) == 1 { // the later waits depend on the program's cures
			r.observeOutcome(waits, false)
		}
		if time.Now().After(deadline) {
			r.giveUp(endless, fmt.Sprintf("after %v, %v still says: %+v", patience, &r.state[node], w.Cause))
		}
		switch {
		case w.Cause.firstCommand() != "":
			r.cureStall(w)
		case r.state[node].Network != regtest && r.depth(subject, r.state[node].Tip) < safeDepth: // it still expects a miner
			r.generate(node, safeDepth)
		}
	}
}

// cureStall types the first command of a wait. If that merely lists the peers, the user reads the sentence.
func (r *namedRun) cureStall(w *namedWait) {
	s, first := r.shellOf(w.Node), suggestions("`" + w.Cause.firstCommand() + "`")[0]
	switch {
	case slices.Equal(first.leading(), words{"peers"}):
		r.helpPeers(w)
	case first.is("mine", "start"): // a fast miner would keep the chains moving; the seeds u1, u2, … paste this cure
		r.generate(w.Node, safeDepth)
	case r.state.createsNode(s, first):
		r.giveUp(misdirected, fmt.Sprintf("%v said: %s", &r.state[w.Node], w.Cause.Text))
	case !r.paste(s, w.Cause.Text, first):
		r.t.FailNow()
	case first.is("node", "start"):
		var undone int
		r.record(func(h *history) { undone = h.silentlyUndone(w, w.After.reach(s, first)[0], r.state) })
		if undone > 0 {
			r.trouble(unannounced, fmt.Sprintf("%v lost %d blocks after this advice: %s%v", &r.state[w.Node], undone, w.Cause.Text, w.After))
		}
	}
}

// helpPeers starts and reconnects the nodes that a wait names. If all have been deleted, it pastes the last resort.
func (r *namedRun) helpPeers(w *namedWait) {
	named := r.state.where(func(m *member) bool { return m.Exists && slices.Contains(w.Cause.Peers, m.ID) })
	if len(named) == 0 {
		r.paste(r.shellOf(w.Node), w.Cause.Text, suggestions("`"+w.Cause.Commands[len(w.Cause.Commands)-1]+"`")...)
	}
	for _, node := range without(named, homeBackup) {
		r.start(node)
		r.endCuts(node)
	}
}

// waitUntilFinal waits for finality, and pastes the first cure if the validator is not running.
func (r *namedRun) waitUntilFinal(node int, subject string) {
	validator := &r.state[ben]
	if !validator.IsValidator || validator.Running {
		return
	}
	c := r.use(node, "wait", subject, "--final", "--timeout", briefWait.String())
	if c.Exit != timedOut {
		return
	}
	if cure := suggestions(c.Message); len(cure) == 0 || r.paste(c.Shell, c.Message, cure[0]) && !validator.Running {
		r.trouble(uncured, fmt.Sprintf("`%v` said: %s%v", c.words(), c.Message, c.Before))
	}
}
