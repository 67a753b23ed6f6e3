package tui

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/rpc"
)

// nodeSource provides the live screen with the state of the whole network, as far as one node knows it.
type nodeSource struct {
	observer
	dial    func() (*rpc.Client, error)
	link    func() string // returns the link to the node's page
	dismiss string        // command line that dismisses missing peers

	// nil before the first poll and after a failed one; the next poll then connects again, because the node may use
	// another port after a restart
	node    *rpc.Client
	page    string
	spacing time.Duration // target block interval
}

// maxLag is the number of blocks, and of block intervals, by which a silent peer lags before it seems cut off.
const maxLag = 3

func (l *nodeSource) next(ctx context.Context, selected chain.Hash) (s *scene, err error) {
	if l.node == nil {
		if err := l.connect(ctx); err != nil {
			return nil, err
		}
	}
	if s, err = l.fetchScene(ctx, selected); err != nil {
		l.node = nil
	}
	return s, err
}

func (l *nodeSource) connect(ctx context.Context) error {
	node, err := l.dial()
	if err != nil {
		return err
	}
	rules, err := node.Network(ctx)
	if err != nil {
		return err
	}
	l.node, l.page, l.spacing = node, l.link(), time.Duration(rules.Spacing)*time.Second
	return nil
}

func (l *nodeSource) fetchScene(ctx context.Context, selected chain.Hash) (*scene, error) {
	const self = "self"
	s := &scene{Link: l.page}
	var tips rpc.ConvergenceInfo
	var update rpc.Timeline
	calls := []rpc.BatchCall{
		{Method: "getstatus", Out: &s.Status},
		{Method: "getconvergence", Out: &tips},
		{Method: "gettimeline", Params: []any{l.timeline.feedOf(self).cursor}, Out: &update},
	}
	if err := l.node.CallBatch(ctx, calls); err != nil {
		return nil, err
	}
	if err := cmp.Or(calls[0].Err, calls[1].Err, calls[2].Err); err != nil {
		return nil, err
	}
	s.At = l.now()
	l.timeline.add(self, &update, s.At, true)
	if len(l.payments.named) > 0 {
		update.Txs = slices.DeleteFunc(update.Txs, func(tx rpc.TimelineTx) bool { return !slices.Contains(l.payments.named, tx.ID) })
	}
	l.payments.addArrivals(self, &update, s.At)
	s.Nodes = l.countedNodes(&tips)
	s.Nodes[0].Key, s.Nodes[0].FinalityInfo = self, s.Status.FinalityInfo
	s.Notes = []string{query.MissingNote(&tips.Agreement, l.dismiss), s.Status.FinalityNote}
	for _, warning := range s.Status.Warnings {
		s.Notes = append(s.Notes, rpc.Clean(warning))
	}
	return s, l.complete(ctx, s, selected, l.readTx)
}

// countedNodes returns the nodes that count towards agreement, beginning with the queried one.
func (l *nodeSource) countedNodes(tips *rpc.ConvergenceInfo) (list []sceneNode) {
	names := cmdutil.NamesOf(&tips.Agreement)
	tips.Self.Tip, tips.Self.Connected = &tips.ID, true
	for _, o := range cmdutil.CountedNodes(&tips.Agreement) {
		n := sceneNode{Key: rpc.Clean(o.Peer), Name: names.Label(o.Peer), Note: rpc.Clean(o.Agent), client: l.node}
		if o.Tip != nil {
			n.Tip = cmp.Or(l.timeline.blocks[*o.Tip], &block{ID: *o.Tip, Height: o.Height})
		}
		age := time.Duration(o.Age)
		lags := o.Height+maxLag <= tips.Self.Height && age >= maxLag*l.spacing
		if n.Silent = lags || !o.Recent(); n.Silent && n.Tip != nil {
			n.Note = fmt.Sprintf("last heard %s ago", brief(age))
		}
		if !o.Connected {
			n.Away = cmdutil.Offline
			n.Silent = n.Silent || l.timeline.tipAt(n.Key, l.now()) == nil // its claims may still arrive through other peers
		}
		list = append(list, n)
	}
	list[0].Name = cmp.Or(names[list[0].Key], thisNode)
	return list
}

// thisNode stands for a queried node that has no name.
const thisNode = "this node"

// readTx takes a payment's depths from the same answer as `cairn tx`.
func (l *nodeSource) readTx(ctx context.Context, s *scene, p *payment, tx *sceneTx) error {
	k, err := cmdutil.FetchKnowledge(ctx, l.node, p.id)
	if err != nil {
		tx.Unknown = true
		return err
	}
	tx.Facts = k.Facts
	tx.addKnowledge(k)
	for i, row := range query.CountedRows(k.Agreement) {
		if i > 0 {
			i = slices.IndexFunc(s.Nodes, func(n sceneNode) bool { return n.Key == row.Name })
		}
		if i >= 0 {
			row.Fresh = row.Fresh && !s.Nodes[i].Silent
			tx.Cells[i] = cell{Row: row, Final: i == 0 && query.IsFinal(k.Final)}
		}
	}
	return nil
}
