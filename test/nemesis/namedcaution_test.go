package nemesis_test

import (
	"fmt"
	"slices"
	"time"
)

// patientWait is the timeout of a wait that must end. It outlasts the silence of a peer, and so leaves time for a busy
// computer.
const patientWait = silence + 13*time.Second

// checkCaution fails a patient wait that has timed out, although its node had nothing to doubt.
func (r *report) checkCaution(h *history, w *namedWait) {
	mustEnd := h.doubt(w.Before, w.Node, w.Subject) == "" && h.doubt(w.After, w.Node, w.Subject) == ""
	if w.Exit == timedOut && w.Timeout >= patientWait && mustEnd {
		r.failWait(w, needless, fmt.Sprintf("did not confirm %s in %v", w.Subject, w.Timeout))
	}
}

// doubt returns a reason for which a node may keep a wait open, or "" if the wait must end. A doubt never forces a wait
// to stay open: only the outcome says whether it had to.
func (h *history) doubt(now household, node int, subject string) string {
	self, side := &now[node], now.side(node)
	deleted := now.where(func(m *member) bool { return m.Deleted && m.Network == self.Network })
	switch {
	case slices.ContainsFunc(side, func(peer int) bool { return h.depth(subject, now[peer].Tip) < safeDepth }):
		return "a connected node lacks the depth"
	case h.depth(subject, self.Final) > 0:
		return ""
	case self.DiskFull:
		return "the node's disk is nearly full"
	case len(deleted) > 0 && (self.Off || self.Network == class):
		return "no folder shows what has become of a deleted node"
	}
	for _, other := range now.others(node) {
		if doubt := h.doubtAbout(now, node, other, subject); doubt != "" && !slices.Contains(side, other) {
			return doubt
		}
	}
	return ""
}

// doubtAbout returns why a node cannot know that another, which it does not hear, is harmless, or "".
func (h *history) doubtAbout(now household, node, other int, subject string) string {
	self, m := &now[node], &now[other]
	block := h.ancestor(self.Tip, self.Height+1-h.depth(subject, self.Tip)) // a note names blocks, and not their payments
	switch {
	case now.areStrangers(node, other):
		return ""
	case m.Computer != self.Computer:
		return "a node is on another computer"
	case m.Running:
		return "a node runs, and is not heard"
	case m.Killed:
		return "a node was killed"
	case h.Blocks[m.Tip].Work <= h.Blocks[self.Tip].Work && !h.lacks(self, m.Final), m.Height == 0:
		return ""
	case m.NotedID && (h.depth(block, m.Tip) >= safeDepth || h.hasLost(now, node, other)):
		return ""
	}
	return "a node has stopped with more work, or with another final block"
}

// areStrangers reports whether a node has no reason to care about another: one of them wants no peers, or the other is
// a test's copy that the user's node has never heard.
func (h household) areStrangers(node, other int) bool {
	self, m := &h[node], &h[other]
	isFixture := m.hasOwnFolder() && len(h.twins(other)) > 0
	return self.isSolitary() || m.isSolitary() || isFixture && !isCopy(node) && !slices.Contains(self.Heard, other)
}

// hasLost reports whether a node must know that the chain of a stopped one cannot win: the node refuses it, and either
// has a final block, or knows no third node that could still adopt it.
func (h *history) hasLost(now household, node, other int) bool {
	self, tip := &now[node], now[other].Tip
	switch {
	case h.accepts(self, tip), now.namedPeer(node) != nobody:
		return false
	case self.Final != "":
		return true
	}
	return !slices.ContainsFunc(without(now.others(node), other), func(third int) bool {
		m := &now[third]
		return !m.Noted || m.Killed || h.Blocks[m.Tip].Work > h.Blocks[self.Tip].Work && h.accepts(self, m.Tip)
	})
}
