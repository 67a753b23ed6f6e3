package nemesis_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// payAndWait pays and waits on every running node. On the episode's observer, it then follows the advice of each wait
// that times out, until one ends.
func (u *userRun) payAndWait(e episode) {
	subjects := map[*node]string{}
	for _, n := range u.nodes {
		switch s := u.state[n.number]; {
		case s.Mistake != "": // it has no coins, and waits as a recipient
			subjects[n] = subjects[u.nodes[0]]
		case s.Running:
			subjects[n] = u.pay(n)
		}
	}
	observer := u.nodes[e.Observer]
	stalled := u.wait(subjects, e.Timeout)[observer]
	for deadline := time.Now().Add(patience); stalled != nil; {
		if time.Now().After(deadline) {
			u.trouble(endless, fmt.Sprintf("%v after %v, %s still says: %+v", patience, e, name(e.Observer), stalled.Cause)+u.describeNodes())
			return
		}
		if stalled.Cause == nil && stalled.After.rate(e.Observer) == 0 { // checkDiagnosis reports it
			return
		}
		if stalled.Cause != nil {
			u.follow(e, stalled)
		}
		stalled = u.wait(map[*node]string{observer: subjects[observer]}, shortWait)[observer]
	}
}

// pay returns the id of a new payment or, if the wallet refuses to pay, of the node's tip.
func (u *userRun) pay(n *node) string {
	var paid struct{ TxID string }
	a := n.answer(u.ctx, []string{"send", u.shop, "0.1", "--wallet", ownWallet})
	if a.Exit != 0 || json.Unmarshal([]byte(a.Out), &paid) != nil {
		u.note(name(n.number) + " does not pay: " + a.Err)
		return n.status().Tip
	}
	return paid.TxID
}

// wait waits on several nodes at once, each for its own subject. It records and returns the waits that time out.
func (u *userRun) wait(subjects map[*node]string, timeout time.Duration) map[*node]*diagnosis {
	before := u.look()
	answers := make([]answer, len(u.nodes))
	var waits sync.WaitGroup
	for n, id := range subjects {
		waits.Go(func() { answers[n.number] = n.answer(u.ctx, []string{"wait", id, "--timeout", timeout.String()}) })
	}
	waits.Wait()
	after, stalled := u.look(), map[*node]*diagnosis{}
	for n := range subjects {
		a := answers[n.number]
		if a.Exit != timedOut {
			u.note(fmt.Sprintf("%s: wait exits with %d", name(n.number), a.Exit))
			continue
		}
		var said struct{ Stall *cause }
		_ = json.Unmarshal([]byte(a.Out), &said) // output that is not JSON names no cause
		stalled[n] = &diagnosis{At: a.To, Node: n.number, Cause: said.Stall, Before: before, After: after}
		u.recordDiagnosis(stalled[n])
	}
	return stalled
}

// checkStatus records the causes that the nodes name without a wait, of which a healthy network has none.
func (u *userRun) checkStatus() {
	before := u.look()
	for _, n := range u.nodes {
		if c := n.status().Stall; c != nil {
			u.recordDiagnosis(&diagnosis{At: u.now(), Node: n.number, Cause: c, Before: before, After: u.look()})
		}
	}
}

func (u *userRun) recordDiagnosis(d *diagnosis) {
	u.note(fmt.Sprintf("%s is held up by %+v", name(d.Node), d.Cause))
	u.record(func(h *history) { h.Diagnoses = append(h.Diagnoses, *d) })
}

// follow types the first command that a wait has printed, without a thought. Only if that merely lists the peers, the
// user reads the sentence, and brings them back or gives up on them.
func (u *userRun) follow(e episode, d *diagnosis) {
	lines := d.Cause.Commands
	if len(lines) == 0 {
		return
	}
	n, args := u.parseCommand(d, lines[0])
	isLook := slices.Equal(args, []string{"peers"})
	switch isAbsence := d.Cause.Code == "peer_away" || d.Cause.Code == "alone"; {
	case isLook && isAbsence && !areGoneForGood(e, d):
		for _, n := range u.nodes {
			u.reconnect(n)
		}
		return
	case isLook:
		n, args = u.parseCommand(d, lines[len(lines)-1])
	case slices.Equal(args, []string{"node", "start"}) && !u.state[n.number].Running: // the test must own the process
		u.reconnect(n)
		return
	}
	if err := u.typeCommand(n, args); err != nil {
		u.trouble(badAdvice, fmt.Sprintf("%s said: %s\n  %v", name(d.Node), d.Cause.Text, err))
	}
}

// parseCommand returns the node that a suggested command selects, and its other arguments.
func (u *userRun) parseCommand(d *diagnosis, line string) (*node, []string) {
	line, dir, _ := strings.Cut(line, " --data-dir ")
	args := strings.Fields(line)[1:]
	for _, n := range u.nodes {
		if strings.Trim(dir, "'") == filepath.Join(n.home, "data") {
			return n, args
		}
	}
	return u.nodes[d.Node], args
}

// areGoneForGood reports whether the user may dismiss the peers that a cause names. Dismissing a side that mines would
// make the user, and not the program, responsible for an undone payment.
func areGoneForGood(e episode, d *diagnosis) bool {
	now := d.After
	if !slices.ContainsFunc(d.Cause.Peers, func(id string) bool { return now.find(id) >= 0 }) { // their directories are deleted
		return true
	}
	for node, s := range now {
		if s.Running && s.Mines && !slices.Contains(now.side(d.Node), node) {
			return false
		}
	}
	return e.ForGood
}
