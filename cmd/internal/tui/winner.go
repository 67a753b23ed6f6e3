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
	unknownCause          // there are validators, but the screen has heard of their votes only later
)

// finalityDelay is how much later than a reorganisation the screen may hear of the final block.
const finalityDelay = time.Second

// finalityChange records that the highest final block of all nodes has changed.
type finalityChange struct {
	at     time.Time
	height uint64
	tip    *block // contains the final block
}

// finalityLog contains the changes of the last reorgLifetime, oldest first, preceded by the one that was in force then.
// Nodes report only their present state. The log is empty on a network without validators.
type finalityLog []finalityChange

// record adds the highest final block of a scene, if it has changed.
func (l *finalityLog) record(s *scene) {
	var highest finalityChange
	for _, n := range s.Nodes {
		if n.IsFinal(highest.height) && n.Tip != nil {
			highest = finalityChange{s.At, *n.FinalHeight, n.Tip}
		}
	}
	log := *l
	if highest.tip != nil && (len(log) == 0 || log[len(log)-1].height != highest.height) {
		log = append(log, highest)
	}
	for len(log) > 1 && s.At.Sub(log[1].at) > reorgLifetime {
		log = log[1:]
	}
	*l = log
}

// causeOf judges by the final blocks at the time of the reorganisation, because any winner becomes final soon after.
func (l finalityLog) causeOf(r *reorg, t *timeline) winCause {
	if r.Applied > r.Undone || len(l) == 0 {
		return wonByWork
	}
	deadline := r.At.Add(finalityDelay)
	isOnWinner := func(c finalityChange) bool {
		shared := t.forkPoint(c.tip, r.To)
		return !c.at.After(deadline) && shared != nil && min(c.height, shared.Height) > r.Root.Height
	}
	switch {
	case l[0].at.After(deadline):
		return unknownCause
	case slices.ContainsFunc(l, isOnWinner):
		return wonByVote
	}
	return wonByWork
}
