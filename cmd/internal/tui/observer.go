package tui

import (
	"cmp"
	"context"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge"
	"cairn/converge/verdict"
)

// observer contains what both sources remember between polls, and turns the state of the nodes into a scene.
type observer struct {
	timeline *timeline
	payments *paymentList
	statuses map[chain.Hash]string    // of the tips that no node follows, according to getchaintips
	roots    map[[2]chain.Hash]*block // answers of fetchRoot, by the tips before and after a move
	marks    []mark                   // a lab's latest events
	finality finalityLog
	balances balanceFeeds
	losses   map[chain.Hash]lossAnswer // by the abandoned tip
	cutAt    time.Time                 // when the latest cut began; zero if none is known
	now      func() time.Time
	textOnly bool // whether the scenes need no chart and no branches
}

// newObserver returns an observer of the named payments or, if there are none, of at most so many others.
func newObserver(named []chain.Hash, capacity int) observer {
	return observer{
		timeline: newTimeline(), payments: newPaymentList(named, capacity), now: time.Now, losses: map[chain.Hash]lossAnswer{},
		statuses: map[chain.Hash]string{}, roots: map[[2]chain.Hash]*block{}, balances: balanceFeeds{patience: balancePatience},
	}
}

// txReader completes a payment with its depths and the facts of its verdict.
type txReader func(ctx context.Context, s *scene, p *payment, tx *sceneTx) error

// mostWithDistant is the size of a network up to which distant nodes are drawn. The page has the same limit.
const mostWithDistant = 8

func (s *scene) drawsDistant() bool { return len(s.Nodes)+len(s.Distant) <= mostWithDistant }

// drawnNodes returns the nodes that the scene will have once it is complete.
func (s *scene) drawnNodes() (nodes []*sceneNode) {
	for i := range s.Nodes {
		nodes = append(nodes, &s.Nodes[i])
	}
	if s.drawsDistant() {
		for i := range s.Distant {
			nodes = append(nodes, &s.Distant[i])
		}
	}
	return nodes
}

// complete adds everything else to a scene that contains the nodes and the traffic.
func (o *observer) complete(ctx context.Context, s *scene, c choice, read txReader) error {
	s.Interval, s.Busy = o.timeline.meanInterval(s.tip()), s.unsettled() > maxShown
	if len(o.payments.named) > 0 {
		s.Traffic = nil
	}
	o.timeline.keepOnly(slices.Concat(s.Nodes, s.Distant), s.At)
	if err := o.addReorgs(ctx, s); err != nil {
		return err
	}
	counted := s.Nodes
	if s.drawsDistant() {
		s.Nodes = slices.Concat(counted, s.Distant)
	}
	if err := o.addPayments(ctx, s, c, read); err != nil {
		return err
	}
	charted := o.payments.choose(c, s.At)
	if o.textOnly {
		return nil
	}
	o.addToldReorg(ctx, s)
	if err := cmp.Or(o.addChart(ctx, s, charted), o.addBranches(ctx, s)); err != nil {
		return err
	}
	narrated := *s
	if s.Sides == nil {
		narrated.Nodes = s.Nodes[:len(counted)]
	}
	s.Headline = narrate(&narrated, o.timeline)
	return nil
}

func (o *observer) addPayments(ctx context.Context, s *scene, c choice, read txReader) error {
	if err := cmp.Or(o.payments.addWaiting(ctx, s), o.payments.admit(ctx, s, c)); err != nil {
		return err
	}
	shown := o.payments.shown()
	for _, p := range shown {
		if err := p.describe(ctx, s); err != nil {
			return err
		}
	}
	if err := o.tableDepths(s).send(ctx); err != nil {
		return err
	}
	o.payments.linkRivals()
	for _, p := range shown {
		tx := sceneTx{ID: p.id, Seen: p.seen, Tx: p.tx, Earlier: p.earlier, Cells: make([]cell, len(s.Nodes)), ownName: s.ownName}
		if err := read(ctx, s, p, &tx); nodeclient.IsNotFound(err) && !o.payments.isNamed(p) {
			o.payments.drop(p)
			continue
		} else if err != nil && !nodeclient.IsNotFound(err) {
			return err
		}
		addOutcome(s, p, &tx)
		s.Txs = append(s.Txs, tx)
	}
	return nil
}

// tableDepths lists the depths that the table of payments needs: at the tips that were just given up, and at the
// current tips if several nodes are asked.
func (o *observer) tableDepths(s *scene) depthQueries {
	qs := newDepthQueries(o.timeline)
	if o.textOnly {
		return qs
	}
	for _, p := range o.payments.listed {
		for _, r := range s.Reorgs {
			qs.want(p, r.From, s.Nodes[r.Nodes[0]].client, false)
		}
		for i := range s.Nodes {
			if tip := s.Nodes[i].Tip; s.asksSeveral() && !p.depths[tip].depth.Known {
				follower := p.witness(s.Nodes, func(n *sceneNode) bool { return n.Tip == tip }) // nil if all of them are silent
				qs.want(p, tip, cmp.Or(follower, p.witness(s.Nodes, anyNode)), follower != nil)
			}
		}
	}
	return qs
}

// addOutcome adds the verdict to a payment with its depths, and adds the payment to the reorganisations that have
// excluded it.
func addOutcome(s *scene, p *payment, tx *sceneTx) {
	tx.Verdict = verdict.Of(tx.Facts, verdict.Usual)
	own := tx.Cells[s.Viewpoint]
	p.waits = own.Depth.N == 0 && !own.Unseen && tx.Reason == ""
	p.updateSettled(tx.Verdict.Outcome != verdict.NotYet, s.tip().Height, s.At)
	for _, rival := range p.rivals {
		if p.maySpendCoinOf(rival) {
			tx.Rivals = append(tx.Rivals, rival.id)
		}
	}
	for i := range s.Reorgs {
		r := &s.Reorgs[i]
		before := p.depths[r.From].depth
		wasUndone := before.Reaches(1) && uint64(before.N) <= r.Undone
		if wasUndone && tx.Cells[r.Nodes[0]].Depth.N == converge.Off {
			r.Excluded = append(r.Excluded, p.id)
		}
	}
}
