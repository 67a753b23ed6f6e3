package nemesis_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// An outcome records what became of a payment once the user had started and reconnected the other nodes.
type outcome struct {
	Waits    []namedWait // for the payment, in their order; nobody has mined since the last
	Reunited household
}

// The results of outcomes. Each outcome counts under exactly one, so the counts of several seeds can be added.
const (
	stoodAlone   = "confirmed, and no other node had other blocks"
	stood        = "confirmed, and stood after the reunion"
	lost         = "confirmed, and LOST in the reunion"
	lostExcused  = "confirmed, and lost with an excuse: "
	tooShallow   = "timed out, and the node lacked the depth"
	neededWait   = "timed out, and lost in the reunion"
	needlessWait = "timed out needlessly: "
)

// checkOutcome checks that a confirmed payment has stood, and counts a timeout as needless if its payment has.
func (r *report) checkOutcome(h *history, o *outcome) {
	w := &o.Waits[len(o.Waits)-1]
	stands := h.stands(&o.Reunited[w.Node], w.Subject)
	switch {
	case w.Exit == 0 && !stands:
		r.checkLoss(h, w, o.Reunited)
	case w.Exit == 0 && h.isChallenged(w.Before, w.Node):
		r.Outcomes[stood]++
	case w.Exit == 0:
		r.Outcomes[stoodAlone]++
	case w.Exit != timedOut:
	case !h.stands(&w.Before[w.Node], w.Subject):
		r.Outcomes[tooShallow]++
	case !stands:
		r.Outcomes[neededWait]++
	default:
		r.Outcomes[needlessWait+cmp.Or(h.doubt(w.Before, w.Node, w.Subject), "without a reason")]++
	}
	for _, w := range o.Waits {
		w.Before = w.After // a wait gives its advice at its end, when its node may have switched already
		r.checkCureToMine(h, &w, o.Reunited)
	}
}

// checkLoss fails a wait whose confirmed payment was lost, unless each node that had the winning chain has an excuse.
func (r *report) checkLoss(h *history, w *namedWait, reunited household) {
	excuse, culprit := "", "an unknown node"
	for _, winner := range h.winners(w, reunited) {
		excuse, culprit = h.excuse(w, winner, reunited), w.Before[winner].Name
		if excuse == "" {
			break
		}
	}
	if excuse != "" {
		r.Outcomes[lostExcused+excuse]++
		return
	}
	r.Outcomes[lost]++
	r.failWait(w, overruled, fmt.Sprintf("confirmed %s, and then lost it to the chain of %s", w.Subject, culprit))
}

// checkCureToMine fails a wait that has advised mining on a chain which a stopped node has later replaced.
func (r *report) checkCureToMine(h *history, w *namedWait, reunited household) {
	if !strings.HasPrefix(w.Cause.firstCommand(), "cairn mine ") {
		return
	}
	for _, winner := range h.winners(w, reunited) {
		if m := &w.Before[winner]; !m.Running && h.excuse(w, winner, reunited) == "" {
			r.failWait(w, newBranch, fmt.Sprintf("suggested `%s`, and then switched to the chain of %s", w.Cause.firstCommand(), m.Name))
		}
	}
}

// stands reports whether a payment or block is deep enough on a node, or final.
func (h *history) stands(m *member, subject string) bool {
	return h.depth(subject, m.Tip) >= safeDepth || h.depth(subject, m.Final) > 0
}

// lacks reports whether a node's chain lacks a block, which may be "".
func (h *history) lacks(m *member, block string) bool {
	return h.Blocks[block].Height > 0 && h.depth(block, m.Tip) == 0
}

// isChallenged reports whether another node has a block that a node lacks. If not, a reunion cannot change its chain.
func (h *history) isChallenged(now household, node int) bool {
	return slices.ContainsFunc(now.others(node), func(other int) bool { return h.lacks(&now[node], now[other].Tip) })
}

// winners returns the nodes whose heavier chain or final block a waiting node has adopted since the wait began.
func (h *history) winners(w *namedWait, reunited household) []int {
	was, is := &w.Before[w.Node], &reunited[w.Node]
	wasAdopted := func(block string) bool { return h.lacks(was, block) && !h.lacks(is, block) }
	return slices.DeleteFunc(w.Before.others(w.Node), func(other int) bool {
		m := &w.Before[other]
		hasWon := wasAdopted(m.Final) || wasAdopted(m.Tip) && h.beats(m, was)
		return !hasWon
	})
}

// excuse returns why a wait was allowed to ignore the chain of a node, or "". Only the user's own words count, and the
// limits that docs/who-counts.md states.
func (h *history) excuse(w *namedWait, winner int, reunited household) string {
	self, m := &w.Before[w.Node], &w.Before[winner]
	isCopied := len(w.Before.twins(w.Node)) > 0 || len(w.Before.twins(winner)) > 0
	switch {
	case self.hasDismissed(m):
		return "the user has dismissed the node"
	case m.Network == market: // all its nodes have heard each other, and none has stopped
		return ""
	case m.Computer != self.Computer:
		return "the node is on another computer"
	case m.Network == class && h.ancestor(m.Tip, 1) != h.ancestor(self.Tip, 1):
		return "a class keeps the two apart"
	case m.Killed && !m.Noted:
		return "the node was killed before it could note its chain"
	case slices.ContainsFunc(w.Before.twins(winner), func(twin int) bool { return slices.Contains(w.Before.side(w.Node), twin) }):
		return "a connected node has the same id"
	case slices.Contains(self.Met, winner), w.Before.namedPeer(w.Node) == winner, w.Before.namedPeer(winner) == w.Node:
		return ""
	case self.hasOwnFolder() || m.hasOwnFolder():
		return "one of the two has its own --data-dir, and they have not met"
	case !slices.Contains(reunited[w.Node].Connected, winner):
		return "the chain came through a third node, and the two have not met"
	case isCopied && (self.Settings.choosesPeers() || m.Settings.choosesPeers()):
		return "only an address book connects the two, and one has been copied"
	}
	return ""
}

// A dismissal is the user's word that a node does not mine.
type dismissal struct {
	ID   string
	At   time.Duration
	Tips []string // of the folders with that id
}

// hasDismissed reports whether a dismissal still covers the chain of another node. It does not once that node has been
// started again, and has another tip.
func (m *member) hasDismissed(other *member) bool {
	return slices.ContainsFunc(m.Dismissed, func(d dismissal) bool {
		return d.ID == other.ID && (other.StartedAt < d.At || slices.Contains(d.Tips, other.Tip))
	})
}

// describeOutcomes returns the totals by which two programs are compared.
func describeOutcomes(counts map[string]int) string {
	sum := func(prefix string) (n int) {
		for result, count := range counts {
			if strings.HasPrefix(result, prefix) {
				n += count
			}
		}
		return n
	}
	return fmt.Sprintf("outcomes=%d lost=%d excused=%d needed=%d needless=%d",
		sum(""), sum(lost), sum(lostExcused), sum(neededWait), sum(needlessWait))
}
