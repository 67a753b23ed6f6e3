package tui

// This file decides why a branch has won. The page has the same rule in web/src/model/reorg.ts; both must pass
// testdata/winners.json.

import (
	"slices"
	"time"
)

// winCause is the reason why nodes have switched to a branch.
type winCause int

const (
	wonByWork    winCause = iota
	wonByVote             // the branch had no more blocks, but one of them was final
	unknownCause          // the branch has a final block, but the screen cannot tell whether it had one then
)

// finalityDelay is how much later than a reorganisation the screen may hear of the final block.
const finalityDelay = time.Second

// finalityChange records that the highest final block of all nodes has changed between two polls.
type finalityChange struct {
	after, at time.Time // after is zero for the first change
	height    uint64
	tip       *block // contains the final block
}

// finalityLog remembers when blocks have become final, because nodes report only their present state.
type finalityLog struct {
	changes []finalityChange // those of the last reorgLifetime, oldest first, preceded by the one that was in force then
	polled  time.Time        // when a node last reported a final block
}

// record adds the highest final block of a scene, if it has changed.
func (l *finalityLog) record(s *scene) {
	highest := finalityChange{after: l.polled, at: s.At}
	for _, n := range s.Nodes {
		if n.IsFinal(highest.height) && n.Tip != nil {
			highest.height = *n.FinalHeight
			highest.tip = n.Tip
		}
	}
	if highest.tip == nil {
		return
	}
	l.polled = s.At
	if len(l.changes) == 0 || l.changes[len(l.changes)-1].height != highest.height {
		l.changes = append(l.changes, highest)
	}
	for len(l.changes) > 1 && s.At.Sub(l.changes[1].at) > reorgLifetime {
		l.changes = l.changes[1:]
	}
}

// causeOf judges by when the winner first had a final block, because any winner becomes final soon after.
func (l *finalityLog) causeOf(r *reorg, t *timeline) winCause {
	first := slices.IndexFunc(l.changes, func(c finalityChange) bool {
		shared := t.forkPoint(c.tip, r.To)
		return shared != nil && min(c.height, shared.Height) > r.Root.Height
	})
	switch {
	case r.Applied > r.Undone, first < 0:
		return wonByWork
	case !l.changes[first].at.After(r.At.Add(finalityDelay)):
		return wonByVote
	case l.changes[first].after.Before(r.At):
		return unknownCause
	}
	return wonByWork
}
