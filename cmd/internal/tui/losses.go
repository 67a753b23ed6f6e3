package tui

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"cairn/chain"
	"cairn/rpc"
)

// lossAnswer is a node's last answer to getlosses for a branch.
type lossAnswer struct {
	payments []chain.Hash
	rivals   int // number of their confirmed rivals
	at       time.Time
	losses   *rpc.Losses // nil if the node has not named any
}

// lossRetry is the time until a node that has named no losses is asked again. It may have lacked the abandoned blocks,
// or not have left them yet.
const lossRetry = 2 * time.Second

// addLosses adds the lost payments and rewards to a reorganisation.
func (o *observer) addLosses(ctx context.Context, s *scene, r *reorg) {
	a, rivals := o.losses[r.From.ID], s.confirmedRivals(r)
	if node := s.tellerFor(s.Nodes[r.Nodes[0]].client); node != nil && !a.holds(r, rivals, s.At) {
		a = lossAnswer{payments: r.Excluded, rivals: rivals, at: s.At}
		// Ignore the error: the node may lack the blocks, and the screen is useful without the sentence.
		if l, err := call[rpc.Losses](ctx, node, "getlosses", r.From.ID, r.Excluded); err == nil && l.Text != "" {
			a.losses = new(l.Renamed(rpc.OwnLabel, withOwnName(rpc.OwnLabel, s.ownName)))
		}
		o.losses[r.From.ID] = a
	}
	r.Losses = a.losses
}

// confirmedRivals counts the listed rivals of a reorganisation's excluded payments that the winning branch contains.
func (s *scene) confirmedRivals(r *reorg) (n int) {
	isExcluded := func(id chain.Hash) bool { return slices.Contains(r.Excluded, id) }
	for _, tx := range s.Txs {
		if tx.Cells[r.Nodes[0]].Depth.Reaches(1) && slices.ContainsFunc(tx.Rivals, isExcluded) {
			n++
		}
	}
	return n
}

// holds reports whether the answer is still valid. A further excluded payment outdates it, but one that has left the
// screen is still lost.
func (a *lossAnswer) holds(r *reorg, rivals int, now time.Time) bool {
	if rivals > a.rivals { // the new one may pay the same payee
		return false
	}
	if slices.ContainsFunc(r.Excluded, func(id chain.Hash) bool { return !slices.Contains(a.payments, id) }) {
		return false
	}
	return a.losses != nil || now.Sub(a.at) < lossRetry
}

// forgetLosses removes the answers for reorganisations that are no longer recent.
func (o *observer) forgetLosses(s *scene) {
	maps.DeleteFunc(o.losses, func(tip chain.Hash, _ lossAnswer) bool {
		return !slices.ContainsFunc(s.Reorgs, func(r reorg) bool { return r.From.ID == tip })
	})
}

// losses returns those of the reorganisation that the screen tells of, or nil if none are known.
func (s *scene) losses() *rpc.Losses {
	if s.Told == nil {
		return nil
	}
	return s.Told.Losses
}

// lossSentence returns the sentence that says who has lost what, or "" if no loss is known. If the headline does not
// mention the reorganisation, the sentence does.
func (s *scene) lossSentence() string {
	switch {
	case s.losses() == nil:
		return ""
	case s.Reorg == nil:
		return fmt.Sprintf("Block %s was abandoned. %s", formatHeight(s.Told.From.Height), rpc.Clean(s.losses().Text))
	}
	return rpc.Clean(s.losses().Text)
}
