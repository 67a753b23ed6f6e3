package tui

import (
	"cmp"
	"context"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

const (
	reorgLifetime = 45 * time.Second // how long a reorganisation stays in the headline
	keptRoots     = 256
)

// reorg is a reorganisation of one or more nodes that gave up the same blocks. At, To and Applied describe the step of
// the node that switched first.
type reorg struct {
	At              time.Time
	Nodes           []int // indexes in scene.Nodes
	From, Root, To  *block
	Undone, Applied uint64

	Excluded []chain.Hash // the listed payments of the abandoned blocks that are now excluded, newest first
	Losses   *rpc.Losses  // nil if none are known
	Cause    winCause     // set only in scene.Told
}

// recordCut records that a cut began at the given time, unless a later one is known.
func (o *observer) recordCut(at time.Time) { o.cutAt = later(o.cutAt, at) }

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// addReorgs adds the nodes' recent reorganisations. A cut is the more recent news, so it ends all earlier ones.
func (o *observer) addReorgs(ctx context.Context, s *scene) error {
	since := later(s.At.Add(-reorgLifetime), o.cutAt)
	for i, n := range s.Nodes {
		var from *block
		for _, m := range o.timeline.movesSince(n.Key, since) {
			root, err := o.rootOfMove(ctx, s, i, from, m.tip)
			if err != nil {
				return err
			}
			if root != nil && root.ID != from.ID && root.ID != m.tip.ID {
				s.Reorgs = mergeReorg(s.Reorgs, reorg{
					At: m.at, Nodes: []int{i}, From: from, Root: root, To: m.tip,
					Undone: from.Height - root.Height, Applied: m.tip.Height - root.Height,
				})
			}
			from = cmp.Or(m.tip, from)
		}
	}
	return nil
}

func mergeReorg(list []reorg, r reorg) []reorg {
	i := slices.IndexFunc(list, func(o reorg) bool { return o.From == r.From && o.Root == r.Root })
	if i < 0 {
		return append(list, r)
	}
	list[i].Nodes = append(list[i].Nodes, r.Nodes...)
	if r.At.Before(list[i].At) {
		list[i].At, list[i].To, list[i].Applied = r.At, r.To, r.Applied
	}
	return list
}

// rootOfMove returns the last block that two successive tips of a node share, or nil if it is unknown. If the timeline
// does not reach back to it, the viewpoint is asked once about its own tips.
func (o *observer) rootOfMove(ctx context.Context, s *scene, node int, from, to *block) (*block, error) {
	root := o.timeline.forkPoint(from, to)
	if root != nil || from == nil || to == nil || node != s.Viewpoint {
		return root, nil
	}
	key := [2]chain.Hash{from.ID, to.ID}
	if root, asked := o.roots[key]; asked {
		return root, nil
	}
	root, err := o.fetchRoot(ctx, s.Nodes[node].client, from)
	if err != nil {
		return nil, err
	}
	if root != nil && root.Height > to.Height { // the node has moved again meanwhile
		root = nil
	}
	if len(o.roots) >= keptRoots {
		clear(o.roots)
	}
	o.roots[key] = root
	return root, nil
}

// fetchRoot returns the last block that a former tip shares with a node's best chain. If that is not the tip itself,
// only its height is known. It returns nil if the node has lost the tip, because its chain was deleted or restored.
func (o *observer) fetchRoot(ctx context.Context, node caller, former *block) (*block, error) {
	h, err := call[rpc.Header](ctx, node, "getblockheader", former.ID)
	switch {
	case nodeclient.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, err
	case h.Confirmations > 0:
		return former, nil
	}
	tips, err := call[[]rpc.Tip](ctx, node, "getchaintips")
	for _, tip := range tips {
		if height := tip.Height - tip.Branch; height < former.Height && o.timeline.contains(&block{ID: tip.Hash}, former) {
			return &block{Height: height}, nil
		}
	}
	return nil, err
}
