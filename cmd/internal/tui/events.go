package tui

import (
	"fmt"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/converge"
	"cairn/internal/verdict"
)

// maxEvents is the maximum number of events in the screen's event log.
const maxEvents = 500

type event struct {
	At   time.Time
	Tone style
	Text string
}

// depthLog records how long it took until a transaction had reached each depth on all nodes.
type depthLog struct {
	Since time.Time // time at which the screen first showed the transaction
	// for each depth, when the transaction reached it on all nodes; nil if the transaction does not have this depth on all
	// nodes
	Reached [query.SettledDepth + 1]*depthReached
}

// depthReached records how long it took until a transaction had a certain depth on all nodes, and the number of nodes
// at that time.
type depthReached struct {
	After time.Duration
	Nodes int
}

// eventDepths contains the depths that cause an event once a transaction has reached them on all nodes.
var eventDepths = []int{query.SettledDepth, query.SettledDepth / 2, 1}

// record updates the log with the current depths of a transaction. If the transaction has reached a new depth, and
// this depth causes an event, record returns the depth, and true.
func (t *depthLog) record(tx *sceneTx, at time.Time) (depth int, is bool) {
	had := t.Reached
	for d := 1; d <= query.SettledDepth; d++ {
		if t.Reached[d] != nil && !tx.depthOnQueriedNode().Reaches(int64(d)) {
			t.Reached[d] = nil // a reorganisation has undone this confirmation
		}
		if t.Reached[d] == nil && converge.Agreed(tx.Depths, int64(d), converge.All).Yes {
			t.Reached[d] = &depthReached{at.Sub(t.Since), len(tx.Depths)}
		}
	}
	for _, d := range eventDepths {
		if had[d] == nil && t.Reached[d] != nil {
			return d, true
		}
	}
	return 0, false
}

func (m *depthReached) describe(depth int) string {
	return fmt.Sprintf("depth %d on %d of %s after %s", depth, m.Nodes, cmdutil.Plural(m.Nodes, "node", "nodes"),
		cmdutil.FormatDuration(m.After))
}

// eventsBetween returns an event for each difference between two scenes.
func eventsBetween(before, after *scene) (list []event) {
	add := func(t style, format string, args ...any) {
		list = append(list, event{after.At, t, fmt.Sprintf(format, args...)})
	}
	tipNews(before, after, add)
	nodeNews(before, after, add)
	for i := range after.Txs {
		now := &after.Txs[i]
		was := find(before.Txs, now.ID)
		if was == nil {
			if now.depthOnQueriedNode().Known {
				add(plainStyle, "tx %s: %s", cmdutil.Short(now.ID), firstWords(now))
			}
			continue
		}
		txNews(after, was, now, add)
	}
	for i := range before.Txs {
		if was := &before.Txs[i]; find(after.Txs, was.ID) == nil && !was.settled() {
			add(badStyle, "tx %s: this node no longer knows it", cmdutil.Short(was.ID))
		}
	}
	return list
}

type adder func(t style, format string, args ...any)

func tipNews(before, after *scene, add adder) {
	if before.Tip == after.Tip {
		return
	}
	fork, undone, came, ok := after.Tree.findCommonAncestor(before.Tip, after.Tip)
	switch {
	case !ok:
		add(warnStyle, "the tip changed to %s at height %d", cmdutil.Short(after.Tip), after.Height)
	case undone > 0:
		add(badStyle, "reorganisation: %s undone, %d applied, from height %d",
			cmdutil.Plural(undone, "block", "blocks"), came, after.Tree.Blocks[fork].Height+1)
	case came == 1:
		add(plainStyle, "block %d %s", after.Height, cmdutil.Short(after.Tip))
	default:
		add(plainStyle, "%d blocks, to %d %s", came, after.Height, cmdutil.Short(after.Tip))
	}
}

func nodeNews(before, after *scene, add adder) {
	awayNews(before, after, add)
	for _, now := range after.Nodes[1:] {
		i := slices.IndexFunc(before.Nodes, func(n sceneNode) bool { return n.Key == now.Key })
		if i < 0 {
			add(plainStyle, "%s joined", now.Name)
			continue
		}
		was, is := before.Tree.tipPosition(before.Nodes[i].Tip), after.Tree.tipPosition(now.Tip)
		switch {
		case is.Word == forked && was.Word != forked:
			add(warnStyle, "%s is on a fork of %s, tip %s", now.Name, cmdutil.Plural(is.By, "block", "blocks"), cmdutil.Short(*now.Tip))
		case was.Word == forked && is.Word == same:
			add(goodStyle, "%s agrees again", now.Name)
		}
	}
	for _, was := range before.Nodes[1:] {
		if !slices.ContainsFunc(after.Nodes, func(n sceneNode) bool { return n.Key == was.Key }) {
			add(warnStyle, "%s left", was.Name)
		}
	}
}

// awayNews adds an event for each node that has become disconnected, or is connected again.
func awayNews(before, after *scene, add adder) {
	for _, now := range after.Nodes {
		i := slices.IndexFunc(before.Nodes, func(n sceneNode) bool { return n.Key == now.Key })
		switch {
		case i < 0 || before.Nodes[i].Away == now.Away:
		case now.Away == "":
			add(goodStyle, "%s is connected again", now.Name)
		default:
			add(badStyle, "%s is %s", now.Name, now.Away)
		}
	}
}

func find(txs []sceneTx, id chain.Hash) *sceneTx {
	for i := range txs {
		if txs[i].ID == id {
			return &txs[i]
		}
	}
	return nil
}

func firstWords(tx *sceneTx) string {
	switch d := tx.depthOnQueriedNode(); {
	case d.N == converge.Off:
		return excludedWords(tx)
	case d.N == 0:
		return "accepted, unconfirmed"
	default:
		return fmt.Sprintf("already confirmed, depth %d", d.N)
	}
}

// excludedWords says in a few words why the queried node's chain excludes a transaction. The page with the
// transaction's details shows the full reason.
func excludedWords(tx *sceneTx) string {
	if tx.Conflict == nil {
		return "excluded here: it needs the reward of an abandoned block"
	}
	return fmt.Sprintf("excluded here by %s, which is confirmed", cmdutil.Short(*tx.Conflict))
}

func txNews(after *scene, was, now *sceneTx, add adder) {
	a, b := was.depthOnQueriedNode(), now.depthOnQueriedNode()
	switch {
	case a == b || !b.Known:
	case b.N == converge.Off:
		add(badStyle, "tx %s: %s", cmdutil.Short(now.ID), excludedWords(now))
	case !a.Known && b.N == 0:
		add(plainStyle, "tx %s: accepted, unconfirmed", cmdutil.Short(now.ID))
	case b.N > 0 && !a.Reaches(1):
		add(goodStyle, "tx %s: confirmed in block %d", cmdutil.Short(now.ID), int64(after.Height)-b.N+1)
	case b.N == 0 && a.Reaches(1):
		add(badStyle, "tx %s: its block was undone, unconfirmed again", cmdutil.Short(now.ID))
	case b.N == 0:
		add(warnStyle, "tx %s: no longer excluded, unconfirmed", cmdutil.Short(now.ID))
	}
	switch outcome := now.verdict().Outcome; {
	case outcome == was.verdict().Outcome:
	case outcome == verdict.Final:
		add(goodStyle, "tx %s: %s", cmdutil.Short(now.ID), outcome)
	case outcome == verdict.RuledOut:
		add(badStyle, "tx %s: %s", cmdutil.Short(now.ID), outcome)
	}
}
