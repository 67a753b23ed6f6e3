package tui

import (
	"cmp"
	"context"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

const (
	reorgLifetime = 45 * time.Second // how long a reorganisation stays in the headline
	keptRoots     = 256
)

// reorg is a reorganisation of one or more nodes that gave up the same blocks.
type reorg struct {
	At              time.Time
	Nodes           []int // indexes in scene.Nodes
	From, Root, To  *block
	Undone, Applied uint64
}

// addReorgs adds the nodes' recent reorganisations.
func (o *observer) addReorgs(ctx context.Context, s *scene) error {
	for i, n := range s.Nodes {
		var from *block
		for _, m := range o.timeline.movesSince(n.Key, s.At.Add(-reorgLifetime)) {
			root, err := o.rootOfMove(ctx, s, i, from, m.tip)
			if err != nil {
				return err
			}
			if root != nil && root != from && root != m.tip {
				s.Reorgs = mergeReorg(s.Reorgs, reorg{m.at, []int{i}, from, root, m.tip, from.Height - root.Height, m.tip.Height - root.Height})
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
func (o *observer) fetchRoot(ctx context.Context, node *rpc.Client, former *block) (*block, error) {
	h, err := cmdutil.Call[rpc.Header](ctx, node, "getblockheader", former.ID)
	switch {
	case cmdutil.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, err
	case h.Confirmations > 0:
		return former, nil
	}
	tips, err := cmdutil.Call[[]rpc.Tip](ctx, node, "getchaintips")
	for _, tip := range tips {
		if height := tip.Height - tip.Branch; height < former.Height && o.timeline.contains(&block{ID: tip.Hash}, former) {
			return &block{Height: height}, nil
		}
	}
	return nil, err
}

// deepestReorg returns the deepest recent reorganisation. It returns nil if there is none, and during a cut, which is
// the more recent news.
func deepestReorg(s *scene) *reorg {
	if len(s.Reorgs) == 0 || len(s.Sides) > 1 {
		return nil
	}
	return new(slices.MaxFunc(s.Reorgs, func(a, b reorg) int { return cmp.Or(cmp.Compare(a.Undone, b.Undone), a.At.Compare(b.At)) }))
}

// notableReorg returns the deepest recent reorganisation, unless it is routine: one block, and no payment undone.
func notableReorg(s *scene) *reorg {
	r := deepestReorg(s)
	if r == nil || r.Undone < 2 && s.undoneBy(r) == nil {
		return nil
	}
	return r
}

// undoneBy returns the newest payment that the deepest reorganisation has replaced with a rival, or nil. It skips those
// whose payees are known to have lost nothing.
func (s *scene) undoneBy(r *reorg) *sceneTx {
	for i, tx := range s.Txs {
		if slices.Contains(tx.UndoneOn, r.Nodes[0]) && (s.Losses == nil || slices.Contains(s.Losses.Payments, tx.ID)) {
			return &s.Txs[i]
		}
	}
	return nil
}
