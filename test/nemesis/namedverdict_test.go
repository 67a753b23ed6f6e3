package nemesis_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A namedWait records a `cairn wait` on one of a user's named nodes.
type namedWait struct {
	answer
	Subject string // payment or block
	Timeout time.Duration
	Cause   *cause // nil if the command named none

	// All nodes before and after the command, including the chains of those that are not running.
	Before, After household
}

func (r *report) checkNamedWait(h *history, w *namedWait) {
	switch {
	case w.Exit == 0:
		r.Claims[confirmed]++
	case w.Cause != nil:
		r.Claims["is held up by "+w.Cause.Code]++
	}
	r.checkCaution(h, w)
}

func (r *report) failWait(w *namedWait, rule, text string) {
	text = w.Before[w.Node].Name + " " + text + w.Before.String()
	r.Violations = append(r.Violations, violation{trouble: trouble{w.To, rule, text}, Answer: &w.answer})
}

// beats reports whether a node's chain is heavier than another's by half of its last block, as a switch requires.
func (h *history) beats(m, other *member) bool {
	tip := h.Blocks[m.Tip]
	lead, lastBlock := tip.Work-h.Blocks[other.Tip].Work, tip.Work-h.Blocks[tip.Parent].Work
	return m.Height > 0 && 2*lead >= lastBlock
}

// accepts reports whether a node could switch to a chain: that has its final block, and none that it has invalidated.
func (h *history) accepts(m *member, tip string) bool {
	isOnChain := func(block string) bool { return h.depth(block, tip) > 0 }
	return (m.Final == "" || isOnChain(m.Final)) && !slices.ContainsFunc(m.Invalidated, isOnChain)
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
	if self.DiskFull {
		return false
	}
	if self.IsValidator && now.hasQuorum(node) && finalHeight < self.Height+1-votingDepth {
		return true
	}
	return slices.ContainsFunc(self.Connected, func(peer int) bool {
		m := &now[peer]
		return h.beats(m, self) && h.accepts(self, m.Tip) || h.Blocks[m.Final].Height > finalHeight
	})
}

var heavierWarning = regexp.MustCompile(`(\S+)(?: on \w+)? has stopped with a heavier chain`)

// falseAlarm returns the node whose heavier chain a start has warned of, although the started node has fetched all its
// blocks from a peer that it had to dial. It returns nobody if there is none.
func (h *history) falseAlarm(started *typedCommand, after household, node int) int {
	before := started.Before
	for _, found := range heavierWarning.FindAllStringSubmatch(started.Message, -1) {
		for _, other := range after.others(node) {
			m := &before[other]
			hadChain := func(peer int) bool { return !h.lacks(&before[peer], m.Tip) && before[peer].hasNotedChain(started.From) }
			if m.Name == found[1] && !m.Running && !h.lacks(&after[node], m.Tip) && slices.ContainsFunc(after.mustDial(node), hadChain) {
				return other
			}
		}
	}
	return nobody
}
