package nemesis_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// patientWait is the timeout of a wait that must end. It outlasts the silence of a peer, and so leaves time for a busy
// computer.
const patientWait = silence + 13*time.Second

// A namedWait records a `cairn wait` on one of a user's named nodes.
type namedWait struct {
	answer
	Subject string // payment or block
	Timeout time.Duration
	Cause   *cause // nil if the command named none

	// All nodes before and after the command, including the chains of those that are not running.
	Before, After household
}

// checkNamedWait holds a wait's result against one sentence: a node of yours with a heavier chain holds up a payment,
// unless that chain is known to have it, or known to be unable to win.
func (r *report) checkNamedWait(h *history, w *namedWait) {
	fail := func(rule, text string) {
		text = w.Before[w.Node].Name + " " + text + w.Before.String()
		r.Violations = append(r.Violations, violation{trouble: trouble{w.To, rule, text}, Answer: &w.answer})
	}
	rival := h.heavierRival(w)
	switch w.Exit {
	case 0:
		r.Claims[confirmed]++
		if rival != nobody {
			fail(overruled, fmt.Sprintf("confirmed %s, which the heavier chain of %s lacks at that depth", w.Subject, w.Before[rival].Name))
		}
	case timedOut:
		if w.Cause != nil {
			r.Claims["is held up by "+w.Cause.Code]++
		}
		if w.Timeout >= patientWait && h.mustConfirm(w.Before, w.Node, w.Subject) && h.mustConfirm(w.After, w.Node, w.Subject) {
			fail(needless, fmt.Sprintf("did not confirm %s in %v", w.Subject, w.Timeout))
		}
		if rival != nobody && !w.Before[rival].Running && strings.HasPrefix(w.Cause.firstCommand(), "cairn mine ") {
			fail(newBranch, fmt.Sprintf("suggested `%s`, although %s has a heavier chain", w.Cause.firstCommand(), w.Before[rival].Name))
		}
	}
}

// heavierRival returns a node that must hold up a wait, because its chain would undo the confirmation, or nobody.
func (h *history) heavierRival(w *namedWait) int {
	for _, rival := range w.Before.others(w.Node) {
		m := &w.Before[rival]
		switch {
		case !h.mustCount(w.Before, w.Node, rival):
		case !m.Running && !m.Noted:
		case !h.isHeavier(m, &w.After[w.Node]), h.depth(w.Subject, m.Tip) >= safeDepth:
		case h.canWin(w.Before, w.Node, m.Tip) && h.canWin(w.After, w.Node, m.Tip):
			return rival
		}
	}
	return nobody
}

// mustCount reports whether a node must take another for one of the user's own.
func (h *history) mustCount(now household, node, other int) bool {
	self, m := &now[node], &now[other]
	switch {
	case m.Computer != self.Computer, slices.Contains(self.Dismissed, other):
		return false
	case m.Network == class && h.ancestor(m.Tip, 1) != h.ancestor(self.Tip, 1): // Cairn keeps them apart
		return false
	case slices.Contains(self.Met, other):
		return true
	}
	return now.areLinked(node, other) && !now.hasTwin(node) && !now.hasTwin(other)
}

func (h *history) isHeavier(m, than *member) bool {
	return h.Blocks[m.Tip].Work > h.Blocks[than.Tip].Work && m.Height > 0
}

// accepts reports whether a node could switch to a chain: that has its final block, and none that it has invalidated.
func (h *history) accepts(m *member, tip string) bool {
	isOnChain := func(block string) bool { return h.depth(block, tip) > 0 }
	return (m.Final == "" || isOnChain(m.Final)) && !slices.ContainsFunc(m.Invalidated, isOnChain)
}

// canWin reports whether a chain is sure to remain a danger for a node: it has the node's final block, and the node or
// one of its peers accepts it.
func (h *history) canWin(now household, node int, tip string) bool {
	self := &now[node]
	if self.Final != "" && h.depth(self.Final, tip) == 0 {
		return false
	}
	return h.accepts(self, tip) || slices.ContainsFunc(self.Connected, func(peer int) bool {
		return h.accepts(&now[peer], tip) && !slices.Contains(self.Dismissed, peer)
	})
}

// mustConfirm reports whether a node has no reason to keep a wait open. Every node on its side has the depth, and
// either the subject is final, or all other nodes are known to be harmless.
func (h *history) mustConfirm(now household, node int, subject string) bool {
	self, side := &now[node], now.side(node)
	if slices.ContainsFunc(side, func(peer int) bool { return h.depth(subject, now[peer].Tip) < safeDepth }) {
		return false
	}
	if h.depth(subject, self.Final) > 0 {
		return true
	}
	deleted := now.where(func(m *member) bool { return m.Deleted && m.Network == self.Network })
	if len(deleted) > 0 && (self.Off || self.Network == class) { // no folder shows what has become of these nodes
		return false
	}
	return !slices.ContainsFunc(now.others(node), func(other int) bool {
		return !slices.Contains(side, other) && !h.isHarmless(now, node, other, subject)
	})
}

// isHarmless reports whether a node must know that another, which it does not hear, cannot undo a confirmation.
func (h *history) isHarmless(now household, node, other int, subject string) bool {
	self, m := &now[node], &now[other]
	switch {
	case self.isSolitary(), m.isSolitary(), isCopy(other) && !isCopy(node): // they are strangers
		return true
	case m.Computer != self.Computer, m.Running, m.Killed, !m.Noted:
		return false
	case !h.mustCount(now, node, other): // it may rely on what it has last heard
		return false
	case !h.isHeavier(m, self):
		return true
	case !m.NotedID:
		return false
	}
	return h.depth(subject, m.Tip) >= safeDepth || h.cannotWin(now, node, other)
}

// cannotWin reports whether a node must know that the chain of a stopped one has lost. It is not the opposite of
// canWin, because both leave out the cases in which a node may err on the side of caution.
func (h *history) cannotWin(now household, node, other int) bool {
	self, tip := &now[node], now[other].Tip
	switch {
	case h.accepts(self, tip), self.Settings.value("peer") == "home":
		return false
	case self.Final != "":
		return true
	}
	return !slices.ContainsFunc(without(now.others(node), other), func(third int) bool {
		m := &now[third]
		return m.Running || m.Killed || !m.Noted || h.isHeavier(m, self) && h.accepts(self, m.Tip)
	})
}

var undoneBlocks = regexp.MustCompile(`undo(?:es)? (?:up to )?(\d+|one) block`)

// silentlyUndone returns the blocks that a wait's first cure has undone on the waiting node, if the cure was to start a
// node whose chain was known, and has not named so many. Otherwise, it returns 0.
func (h *history) silentlyUndone(w *namedWait, started int, after household) int {
	was, is := &w.After[w.Node], &after[w.Node]
	if !w.After[started].Noted || is.Tip != w.After[started].Tip {
		return 0
	}
	undone := 0
	for tip := was.Tip; h.Blocks[tip].Height > 0 && h.depth(tip, is.Tip) == 0; tip = h.Blocks[tip].Parent {
		undone++
	}
	if found := undoneBlocks.FindStringSubmatch(w.Cause.Text); found != nil {
		if said, _ := strconv.Atoi(strings.Replace(found[1], "one", "1", 1)); said >= undone {
			return 0
		}
	}
	return undone
}

// firstCommand returns "" if there is no cause, or if it has no command.
func (c *cause) firstCommand() string {
	if c == nil || len(c.Commands) == 0 {
		return ""
	}
	return c.Commands[0]
}

// isBehind reports whether the chain or the final block of a running node is about to change.
func (h *history) isBehind(now household, node int) bool {
	const votingDepth = 2
	self := &now[node]
	finalHeight := h.Blocks[self.Final].Height
	if self.IsValidator && finalHeight < self.Height+1-votingDepth {
		return true
	}
	return slices.ContainsFunc(self.Connected, func(peer int) bool {
		m := &now[peer]
		return h.isHeavier(m, self) && h.accepts(self, m.Tip) || m.IsValidator && m.Final != self.Final
	})
}
