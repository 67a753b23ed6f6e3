package tui

import (
	"context"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/confirmation"
	"cairn/converge"
	"cairn/rpc"
)

// keptDepths is the maximum number of tips at which a payment's depth is remembered.
const keptDepths = 4096

// nodeAnswer is what a node has said about a payment's depth below a tip.
type nodeAnswer struct {
	depth    converge.Depth
	stranger bool // whether the node did not know the payment
}

// depthBelow returns a payment's depth below a tip, and that of its deepest rival. Nodes that have never received the
// payment cannot say that their branch excludes it, but they do report the depth of the rival.
func (p *payment) depthBelow(tip *block) (answer nodeAnswer, against int64) {
	answer = p.depths[tip]
	for _, r := range p.rivals {
		against = max(against, r.depths[tip].depth.N)
	}
	if against > 0 {
		answer = nodeAnswer{depth: converge.Depth{N: converge.Off, Known: true}}
	}
	return answer, against
}

// cellOn returns a payment's depth on a node, and that of its rival. While the node cannot answer for its newest block
// yet, the depths are those at the parent.
func (o *observer) cellOn(n *sceneNode, p *payment) (c cell, against int64) {
	answer, against := p.depthBelow(n.Tip)
	if answer == (nodeAnswer{}) && n.Tip != nil {
		answer, against = p.depthBelow(o.timeline.parent(n.Tip))
	}
	if answer.stranger && p.seenBy[n.Key] && o.wasExcluded(p, n.Tip) { // the node has forgotten it, as after a restart
		answer.depth.N = converge.Off
	}
	c.Row = converge.Row{Name: n.Name, Fresh: !n.Silent, Depth: answer.depth}
	c.Depth.Known = c.Depth.Known || answer.stranger
	c.Unseen = c.Depth.Known && c.Depth.N == 0 && n.Via == "" && !p.seenBy[n.Key]
	return c, against
}

// wasExcluded reports whether the latest known depth of a payment on a branch excludes it. No later block changes that.
func (o *observer) wasExcluded(p *payment, tip *block) bool {
	for b := tip; b != nil; b = o.timeline.parent(b) {
		if depth := p.depths[b].depth; depth.Known {
			return depth.N == converge.Off
		}
	}
	return false
}

// depthQueries collects questions about depths, so that each node gets a single call.
type depthQueries struct {
	tree   *timeline
	byNode map[caller]*depthQuery
}

type depthQuery struct {
	payments map[chain.Hash]*payment
	tips     map[*block]bool
}

func newDepthQueries(tree *timeline) depthQueries {
	return depthQueries{tree, map[caller]*depthQuery{}}
}

// want adds a question, unless its answer is known. A node is asked again about its current tip until it knows the
// payment.
func (qs depthQueries) want(p *payment, tip *block, node caller, current bool) {
	if known := p.depths[tip]; tip == nil || node == nil || known.depth.Known || known.stranger && !current {
		return
	}
	if len(p.depths) > keptDepths {
		clear(p.depths)
	}
	if b := qs.tree.blocks[p.id]; b != nil { // the user has specified a block
		p.depths[tip] = nodeAnswer{depth: qs.tree.depthOf(b, tip)}
		return
	}
	if qs.byNode[node] == nil {
		qs.byNode[node] = &depthQuery{map[chain.Hash]*payment{}, map[*block]bool{}}
	}
	qs.byNode[node].payments[p.id], qs.byNode[node].tips[tip] = p, true
}

// maxTipsPerCall is the limit of getdepths.
const maxTipsPerCall = 512

func (qs depthQueries) send(ctx context.Context) error {
	for node, q := range qs.byNode {
		for tips := range slices.Chunk(slices.Collect(maps.Keys(q.tips)), maxTipsPerCall) {
			for ids := range slices.Chunk(slices.Collect(maps.Keys(q.payments)), maxShown) {
				if err := q.ask(ctx, node, ids, tips); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (q *depthQuery) ask(ctx context.Context, node caller, ids []chain.Hash, tips []*block) error {
	var tipIDs []chain.Hash
	for _, tip := range tips {
		tipIDs = append(tipIDs, tip.ID)
	}
	found, err := call[[]rpc.TxDepths](ctx, node, "getdepths", ids, tipIDs)
	if err != nil {
		return err
	}
	for _, id := range ids {
		p, at := q.payments[id], slices.IndexFunc(found, func(d rpc.TxDepths) bool { return d.ID == id })
		if at >= 0 && found[at].Conflict != nil {
			p.conflict = found[at].Conflict
		}
		for i, tip := range tips {
			switch {
			case p.depths[tip].depth.Known:
			case at < 0:
				p.depths[tip] = nodeAnswer{stranger: true}
			case i < len(found[at].Depths):
				p.depths[tip] = nodeAnswer{depth: confirmation.DepthOf(found[at].Depths[i])}
			}
		}
	}
	return nil
}
