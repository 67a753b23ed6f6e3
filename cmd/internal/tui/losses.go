package tui

import (
	"context"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// lossAnswer is a node's last answer to getlosses.
type lossAnswer struct {
	branch   chain.Hash
	payments []chain.Hash
	tip      chain.Hash  // of the viewpoint, at the time of the request
	losses   *rpc.Losses // nil if the node has not named any
}

// addLosses adds to the scene who has lost what in the deepest recent reorganisation. It asks the node again if a
// further payment turns out to be excluded. If the node lacks the abandoned blocks, or has not left them yet, it asks
// again after the next block.
func (o *observer) addLosses(ctx context.Context, s *scene) {
	r := deepestReorg(s)
	if r == nil {
		return
	}
	now := lossAnswer{branch: r.From.ID, tip: s.tip().ID}
	for _, tx := range s.Txs {
		if slices.Contains(tx.UndoneOn, r.Nodes[0]) {
			now.payments = append(now.payments, tx.ID)
		}
	}
	if node := s.Nodes[r.Nodes[0]].client; node != nil && !o.lost.answers(&now) {
		// Ignore the error: earlier versions lack the method, and the screen is useful without the sentence.
		if l, err := cmdutil.Call[rpc.Losses](ctx, node, "getlosses", now.branch, now.payments); err == nil && l.Text != "" {
			now.losses = &l
		}
		o.lost = now
	}
	if o.lost.branch == now.branch {
		s.Losses = o.lost.losses
	}
}

// answers reports whether this answer is still valid for a request. It stays valid if the request has fewer payments,
// because a payment that has left the screen is still lost.
func (a *lossAnswer) answers(request *lossAnswer) bool {
	isNew := func(id chain.Hash) bool { return !slices.Contains(a.payments, id) }
	if a.branch != request.branch || slices.ContainsFunc(request.payments, isNew) {
		return false
	}
	return a.losses != nil || a.tip == request.tip
}

// lossSentence returns the sentence that says who has lost what, or "" if no loss is known. If the headline does not
// mention the reorganisation, the sentence does.
func (s *scene) lossSentence() string {
	switch r := deepestReorg(s); {
	case s.Losses == nil:
		return ""
	case s.Reorg == nil:
		return fmt.Sprintf("Block %s was abandoned. %s", formatHeight(r.From.Height), rpc.Clean(s.Losses.Text))
	}
	return rpc.Clean(s.Losses.Text)
}
