package tui

import (
	"fmt"
	"slices"
	"time"

	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/rpc"
)

// maxEvents is the maximum number of events in the screen's event log.
const maxEvents = 500

// event is news: a payment, a verdict, a fork, a reorganisation, or a node that comes or goes. An ordinary block is
// not.
type event struct {
	At   time.Time
	Tone style
	Text string
}

// news collects the events between two scenes, oldest first.
type news struct {
	before, after *scene
	events        []event
}

func (n *news) add(tone style, format string, args ...any) {
	n.events = append(n.events, event{n.after.At, tone, fmt.Sprintf(format, args...)})
}

// eventsBetween returns the events between two scenes. before is nil for the first scene.
func eventsBetween(before, after *scene) []event {
	n := news{before: before, after: after}
	for _, tx := range slices.Backward(after.Txs) {
		if !tx.Seen.IsZero() && (before == nil || before.tx(tx.ID) == nil) {
			n.events = append(n.events, event{tx.Seen, plainStyle, "new payment " + tx.title()})
		}
	}
	if before == nil {
		return n.events
	}
	n.addNodes()
	n.addForks()
	for _, tx := range slices.Backward(after.Txs) {
		if was := before.tx(tx.ID); was != nil {
			n.addPayment(was, &tx)
		}
	}
	for _, was := range before.Txs {
		if after.tx(was.ID) == nil && was.Verdict.Outcome == verdict.NotYet && was.Reason == "" && len(after.Txs) < maxShown {
			n.add(badStyle, "%s: this node no longer knows it", was.title())
		}
	}
	return n.events
}

// earlier returns the index that a node had in the earlier scene, or −1.
func (n *news) earlier(node int) int {
	return slices.IndexFunc(n.before.Nodes, func(o sceneNode) bool { return o.Key == n.after.Nodes[node].Key })
}

func (n *news) addNodes() {
	changes := map[string][]int{} // by what has happened to them
	var order []string
	for i, now := range n.after.Nodes {
		change := ""
		switch was := n.earlier(i); {
		case was < 0:
			change = "joined"
		case n.before.Nodes[was].Away == now.Away:
			continue
		case now.Away == "":
			change = "connected again"
		default:
			change = now.Away
		}
		if changes[change] = append(changes[change], i); len(changes[change]) == 1 {
			order = append(order, change)
		}
	}
	for _, change := range order {
		n.add(warnStyle, "%s: %s", n.after.listNodes(changes[change], mostNamed), change)
	}
	for _, was := range n.before.Nodes {
		if !slices.ContainsFunc(n.after.Nodes, func(o sceneNode) bool { return o.Key == was.Key }) {
			n.add(warnStyle, "%s: left", was.Name)
		}
	}
}

func (n *news) addForks() {
	s := n.after
	for _, b := range s.Branches {
		isOld := func(o branch) bool { return o.Root == b.Root && len(o.Nodes) > 0 }
		if b.Root != nil && len(b.Nodes) > 0 && !slices.ContainsFunc(n.before.Branches, isOld) {
			n.add(warnStyle, "fork after block %s: %s %s another branch", formatHeight(b.Root.Height),
				s.listNodes(b.Nodes, mostNamed), verb(b.Nodes, "follows", "follow"))
		}
	}
	for _, r := range s.Reorgs {
		if !slices.ContainsFunc(n.before.Reorgs, func(o reorg) bool { return o.From == r.From && o.Root == r.Root }) {
			n.add(warnStyle, "reorganisation: %s gave up %s for %s", s.listNodes(r.Nodes, mostNamed), blocks(r.Undone), formatHeight(r.Applied))
		}
	}
	if l := s.losses(); l != nil && l != n.before.losses() {
		n.add(badStyle, "%s", rpc.Clean(l.Text))
	}
}

func (n *news) addPayment(was, now *sceneTx) {
	var confirmed, undone []int
	for i, c := range now.Cells {
		j := n.earlier(i)
		switch {
		case j < 0 || !c.Depth.Known || !was.Cells[j].Depth.Known:
		case c.Depth.N > 0 && was.Cells[j].Depth.N <= 0:
			confirmed = append(confirmed, i)
		case c.Depth.N <= 0 && was.Cells[j].Depth.N > 0:
			undone = append(undone, i)
		}
	}
	if len(confirmed) > 0 && !was.isConfirmedSomewhere() {
		n.add(plainStyle, "%s: in a block on %s", now.title(), n.after.listNodes(confirmed, 3))
	}
	if len(undone) > 0 {
		fate := "waits again"
		if now.Cells[undone[0]].Depth.N == converge.Off {
			fate = "is excluded"
		}
		n.add(badStyle, "%s: undone on %s, and %s", now.title(), n.after.listNodes(undone, 3), fate)
	}
	switch outcome := now.Verdict.Outcome; outcome {
	case was.Verdict.Outcome, verdict.NotYet:
	case verdict.RuledOut:
		n.add(badStyle, "%s: ruled out", now.title())
	case verdict.Confirmed:
		have := slices.DeleteFunc(n.after.columnOrder(), func(i int) bool { return !now.Cells[i].Depth.Reaches(verdict.UsualDepth) })
		n.add(goodStyle, "%s: confirmed on %s", now.title(), n.after.label(have, 0))
	default:
		n.add(goodStyle, "%s: %s", now.title(), outcome)
	}
}
