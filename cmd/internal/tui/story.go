package tui

// This file selects the reorganisation that the screen tells of, and computes its score. The page has the same rules in
// web/src/model/reorg.ts; both must pass testdata/headlines.json.

import (
	"cmp"
	"context"
	"slices"
	"time"

	"cairn/chain"
)

// addToldReorg selects the reorganisation that the screen tells of, and adds its losses. There is none during a cut.
func (o *observer) addToldReorg(ctx context.Context, s *scene) {
	o.forgetLosses(s)
	o.finality.record(s)
	current := slices.DeleteFunc(slices.Clone(s.Reorgs), func(r reorg) bool { return o.isOldNews(s, &r) })
	if len(current) == 0 || len(s.Sides) > 1 {
		return
	}
	for i := range current {
		if r := &current[i]; len(r.Excluded) > 0 { // its losses may decide whether it is told
			o.addLosses(ctx, s, r)
		}
	}
	s.Told = new(o.withWholeBranches(s, reorgToTell(current)))
	s.Told.Cause = o.finality.causeOf(s.Told, o.timeline)
	o.addLosses(ctx, s, s.Told)
	if s.Told.isNotable() {
		s.Reorg = s.Told
	}
}

const (
	readingTime = 10 * time.Second // how long a reorganisation stays in the headline, whatever follows it
	backlogTime = 2 * time.Second  // how long after a reorganisation the payments of the other side may still arrive
)

// isOldNews reports whether a reorganisation makes way for a later event: a payment that the chart now shows, or a node
// that has fallen silent. The page keeps it for the whole reorgLifetime.
func (o *observer) isOldNews(s *scene, r *reorg) bool {
	if s.At.Sub(r.At) < readingTime {
		return false
	}
	if p := o.payments.current; p != nil && p.seen.Sub(r.At) > backlogTime {
		return true
	}
	return slices.ContainsFunc(s.Nodes, func(n sceneNode) bool { return n.Silent && o.timeline.silentAt[n.Key].After(r.At) })
}

// reorgToTell chooses among the notable reorganisations that no later one supersedes: it prefers those that have lost
// a payment, and then the deepest. If all are routine, it returns the latest.
func reorgToTell(recent []reorg) reorg {
	candidates := preferring(recent, (*reorg).isNotable)
	if notable := candidates; notable[0].isNotable() {
		candidates = preferring(notable, func(r *reorg) bool { return !slices.ContainsFunc(notable, r.isSupersededBy) })
	}
	candidates = preferring(candidates, (*reorg).hasLostPayment)
	return slices.MaxFunc(candidates, func(a, b reorg) int { return cmp.Or(cmp.Compare(a.Undone, b.Undone), a.At.Compare(b.At)) })
}

// preferring returns the reorganisations that satisfy a condition, or all of them if none does.
func preferring(all []reorg, is func(*reorg) bool) []reorg {
	if some := slices.DeleteFunc(slices.Clone(all), func(r reorg) bool { return !is(&r) }); len(some) > 0 {
		return some
	}
	return all
}

// withWholeBranches replaces a node's own step with both branches as they were when they met. A node switches as soon
// as a batch of blocks has more work, so its step may cover only a part of the winning branch.
func (o *observer) withWholeBranches(s *scene, r reorg) reorg {
	var arrivals []arrival
	for _, i := range r.Nodes {
		if a, ok := o.arrivalOnWinner(s.Nodes[i].Key, &r); ok {
			arrivals = append(arrivals, a)
		}
	}
	if len(arrivals) == 0 {
		return r
	}
	met := slices.MinFunc(arrivals, func(a, b arrival) int { return a.at.Compare(b.at) })
	r.Root, r.To = cmp.Or(o.timeline.forkPoint(r.From, met.tip), r.Root), met.tip
	for i := range s.Nodes {
		if tip := o.winningPart(&s.Nodes[i], met); tip != nil && tip.Height > r.To.Height {
			r.To = tip
		}
	}
	r.Undone, r.Applied = r.From.Height-r.Root.Height, r.To.Height-r.Root.Height
	return r
}

// arrival is the move by which a reorganised node reached the chain whose tip it has at present.
type arrival struct {
	move
	present *block
}

// arrivalOnWinner returns a node's arrival after a reorganisation. If three branches meet, the node may first pass
// through one that loses too. ok is false if it has returned to the branch that it had left.
func (o *observer) arrivalOnWinner(key string, r *reorg) (a arrival, ok bool) {
	t := o.timeline
	moves := t.movesSince(key, r.At)
	present := t.lastKnownTip(key, moves[len(moves)-1].at)
	first := slices.IndexFunc(moves, func(m move) bool {
		return t.leadsTo(m.tip, present) && !t.extends(r.From, t.forkPoint(m.tip, present))
	})
	if first < 0 || t.extends(present, r.From) {
		return a, false
	}
	return arrival{moves[first], present}, true
}

// winningPart returns the last block of the winning branch that a node had at the time of an arrival, or nil. Blocks
// beyond the present tip count if the node still answers, because a sync is about to fetch them.
func (o *observer) winningPart(n *sceneNode, a arrival) *block {
	t := o.timeline
	tip := t.lastKnownTip(n.Key, a.at)
	if !n.Silent && (t.extends(tip, a.present) || t.leadsTo(tip, a.present)) {
		return tip
	}
	return t.forkPoint(tip, a.present)
}

// leadsTo reports whether a block, which may be nil, is on the chain of a later tip, or has only lost a routine tie
// against it.
func (t *timeline) leadsTo(b, tip *block) bool { return b != nil && t.extends(tip, t.parent(b)) }

// isSupersededBy reports whether another reorganisation ends a fork that began after this one.
func (r *reorg) isSupersededBy(other reorg) bool {
	return other.At.After(r.At) && other.Root.Height >= r.To.Height
}

// isNotable reports whether a reorganisation has undone several blocks, or a payment. Any other is routine.
func (r *reorg) isNotable() bool { return r.Undone > 1 || r.hasLostPayment() }

func (r *reorg) hasLostPayment() bool { return len(r.lostPayments()) > 0 }

// lostPayments returns the excluded payments, without those whose payees are known to have lost nothing.
func (r *reorg) lostPayments() []chain.Hash {
	if r.Losses == nil {
		return r.Excluded
	}
	return slices.DeleteFunc(slices.Clone(r.Excluded), func(id chain.Hash) bool { return !slices.Contains(r.Losses.Payments, id) })
}
