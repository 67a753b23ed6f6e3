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
func (u *namedRun) send(node int, payee string) string {
	if u.state[node].Mines { // the command would wait for its miner's first reward
		u.generate(node, rewardBlocks)
	}
	sent := u.use(node, "send", payee, "0.1", "--yes", "--quiet")
	if sent.Exit != 0 {
		u.generate(node, rewardBlocks)
		sent = u.use(node, "send", payee, "0.1", "--yes", "--quiet")
	}
	return strings.TrimSpace(sent.Out)
}

// pay returns the id of a new payment, after which it has mined the action's blocks, or else that of the node's tip.
func (u *namedRun) pay(a action) string {
	u.upgrade(a.Node)
	id := u.send(a.Node, u.state[a.Node].Name)
	if id == "" {
		id = u.nodes[a.Node].status().Tip
	}
	u.generate(a.Node, a.Blocks)
	u.look()
	return id
}

// upgrade restarts a node that runs the earlier release, whose verdicts are not under test.
func (u *namedRun) upgrade(node int) {
	if u.state[node].Old {
		u.stop(node)
		u.start(node)
	}
}

// wait waits for a payment or block, patiently if the wait must end. The caller must have called look.
func (u *namedRun) wait(node int, subject string) *namedWait {
	w := &namedWait{Subject: subject, Timeout: briefWait, Before: slices.Clone(u.state)}
	u.record(func(h *history) {
		if h.doubt(u.state, node, subject) == "" {
			w.Timeout = patientWait
		}
	})
	w.answer = u.use(node, "wait", subject, "--timeout", w.Timeout.String(), "--json").answer
	u.look()
	w.Node, w.Cause, w.After = node, stallOf(&w.answer), slices.Clone(u.state)
	u.note("after the wait:" + w.After.String())
	u.record(func(h *history) { h.NamedWaits = append(h.NamedWaits, *w) })
	return w
}

// waitWithCures pastes the first command of each wait that times out, until one ends. It returns all waits.
func (u *namedRun) waitWithCures(node int, subject string) (waits []namedWait) {
	for deadline := time.Now().Add(patience); ; u.look() {
		w := u.wait(node, subject)
		waits = append(waits, *w)
		if w.Exit != timedOut {
			return waits
		}
		if len(waits) == 1 { // the later waits depend on the program's cures
			u.observeOutcome(waits, false)
		}
		if time.Now().After(deadline) {
			u.giveUp(endless, fmt.Sprintf("after %v, %v still says: %+v", patience, &u.state[node], w.Cause))
		}
		switch {
		case w.Cause.firstCommand() != "":
			u.cureStall(w)
		case u.state[node].Network != regtest && u.depth(subject, u.state[node].Tip) < safeDepth: // it still expects a miner
			u.generate(node, safeDepth)
		}
	}
}

// cureStall types the first command of a wait. If that merely lists the peers, the user reads the sentence.
func (u *namedRun) cureStall(w *namedWait) {
	s, first := u.shellOf(w.Node), suggestions("`" + w.Cause.firstCommand() + "`")[0]
	switch {
	case slices.Equal(first.leading(), words{"peers"}):
		u.helpPeers(w)
	case first.is("mine", "start"): // a fast miner would keep the chains moving; the seeds u1, u2, … paste this cure
		u.generate(w.Node, safeDepth)
	case u.state.createsNode(s, first):
		u.giveUp(misdirected, fmt.Sprintf("%v said: %s", &u.state[w.Node], w.Cause.Text))
	case !u.paste(s, w.Cause.Text, first):
		u.t.FailNow()
	case first.is("node", "start"):
		var undone int
		u.record(func(h *history) { undone = h.silentlyUndone(w, w.After.reach(s, first)[0], u.state) })
		if undone > 0 {
			u.trouble(unannounced, fmt.Sprintf("%v lost %d blocks after this advice: %s%v", &u.state[w.Node], undone, w.Cause.Text, w.After))
		}
	}
}

// helpPeers starts and reconnects the nodes that a wait names. If all have been deleted, it pastes the last resort.
func (u *namedRun) helpPeers(w *namedWait) {
	named := u.state.where(func(m *member) bool { return m.Exists && slices.Contains(w.Cause.Peers, m.ID) })
	if len(named) == 0 {
		u.paste(u.shellOf(w.Node), w.Cause.Text, suggestions("`"+w.Cause.Commands[len(w.Cause.Commands)-1]+"`")...)
	}
	for _, node := range without(named, homeBackup) {
		u.start(node)
		u.endCuts(node)
	}
}

// waitUntilFinal waits for finality, and pastes the first cure if the validator is not running.
func (u *namedRun) waitUntilFinal(node int, subject string) {
	validator := &u.state[ben]
	if !validator.IsValidator || validator.Running {
		return
	}
	c := u.use(node, "wait", subject, "--final", "--timeout", briefWait.String())
	if c.Exit != timedOut {
		return
	}
	if cure := suggestions(c.Message); len(cure) == 0 || u.paste(c.Shell, c.Message, cure[0]) && !validator.Running {
		u.trouble(uncured, fmt.Sprintf("`%v` said: %s%v", c.words(), c.Message, c.Before))
	}
}
