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
	treeDepth   = 64  // number of heights below the tip that the tree covers
	treeFetches = 500 // maximum number of headers to request in one poll, because a branch may be long
	meanOver    = 20  // maximum number of intervals over which the average block interval is computed
)

// forkTree contains the recent blocks of all branches.
type forkTree struct {
	Blocks map[chain.Hash]treeBlock
	Ends   []treeEnd  // last block of each branch, in the order in which getchaintips returns them: most work first
	Best   chain.Hash // tip of the queried node
}

type treeBlock struct {
	Prev   *chain.Hash
	Height uint64
	Time   uint32 // timestamp in seconds since 1970
}

type treeEnd struct {
	ID     chain.Hash
	Status string // status of the branch according to getchaintips
}

// parent returns the id of a block's parent. If the tree does not contain the parent, ok is false.
func (t *forkTree) parent(id chain.Hash) (chain.Hash, bool) {
	b, ok := t.Blocks[id]
	if !ok || b.Prev == nil {
		return chain.Hash{}, false
	}
	_, ok = t.Blocks[*b.Prev]
	return *b.Prev, ok
}

// ancestor returns the block that is the given number of steps before another one. If the tree does not contain
// this ancestor, ok is false.
func (t *forkTree) ancestor(id chain.Hash, steps int64) (chain.Hash, bool) {
	_, ok := t.Blocks[id]
	for ; ok && steps > 0; steps-- {
		id, ok = t.parent(id)
	}
	return id, ok
}

// findCommonAncestor returns the last common block of two branches, given the last block of each. It also returns how
// many blocks follow the common one in each branch. If the tree does not contain the common block, ok is false.
func (t *forkTree) findCommonAncestor(a, b chain.Hash) (fork chain.Hash, overA, overB int, ok bool) {
	x, okA := t.Blocks[a]
	y, okB := t.Blocks[b]
	for ok = okA && okB; ok && a != b; {
		if x.Height >= y.Height {
			a, ok = t.parent(a)
			x = t.Blocks[a]
			overA++
		} else {
			b, ok = t.parent(b)
			y = t.Blocks[b]
			overB++
		}
	}
	return a, overA, overB, ok
}

// meanBlockInterval returns the average time between the most recent blocks of the best chain, and the number of
// intervals from which it is computed.
func (t *forkTree) meanBlockInterval() (mean time.Duration, over int) {
	at := t.Best
	for over < meanOver {
		prev, ok := t.parent(at)
		if !ok || t.Blocks[prev].Height == 0 { // exclude the genesis block, because it can be much older than the next one
			break
		}
		at = prev
		over++
	}
	if over == 0 {
		return 0, 0
	}
	seconds := int64(t.Blocks[t.Best].Time) - int64(t.Blocks[at].Time)
	return time.Duration(seconds) * time.Second / time.Duration(over), over
}

// tipPosition describes where a node's tip is in relation to the tip of the queried node.
type tipPosition struct {
	Word string // same, behind, ahead or fork; ? if the position is unknown
	By   int    // number of blocks by which the node is behind or ahead; for a fork, number of blocks in the node's branch after the fork
}

const (
	same    = "same"
	lagging = "behind"
	leading = "ahead"
	forked  = "fork"
	astray  = "?"
)

func (t *forkTree) tipPosition(tip *chain.Hash) tipPosition {
	if tip == nil {
		return tipPosition{Word: astray}
	}
	if *tip == t.Best {
		return tipPosition{Word: same}
	}
	_, its, ours, ok := t.findCommonAncestor(*tip, t.Best)
	switch {
	case !ok:
		return tipPosition{Word: astray}
	case its == 0:
		return tipPosition{lagging, ours}
	case ours == 0:
		return tipPosition{leading, its}
	}
	return tipPosition{forked, its}
}

// branch is a row in the drawing of the fork tree. Each block is only in one row, so a branch contains only those
// blocks that are not in a row above it.
type branch struct {
	Blocks []chain.Hash // blocks in this row, lowest first
	On     int          // index of the row from which this branch forks; −1 if that is unknown
	Status string
}

// branches returns the rows of the drawing. The best chain comes first, and the other branches follow, highest first.
func (t *forkTree) branches() []branch {
	ends := slices.Clone(t.Ends)
	slices.SortStableFunc(ends, func(a, b treeEnd) int {
		switch t.Best {
		case a.ID:
			return -1
		case b.ID:
			return 1
		}
		return cmp.Compare(t.Blocks[b.ID].Height, t.Blocks[a.ID].Height)
	})
	rows := map[chain.Hash]int{}
	var list []branch
	for _, end := range ends {
		if b := t.branchOfUnplacedBlocks(end, rows); len(b.Blocks) > 0 {
			for _, id := range b.Blocks {
				rows[id] = len(list)
			}
			list = append(list, b)
		}
	}
	return list
}

// branchOfUnplacedBlocks returns a row with those blocks of a branch that are not in any row yet. The given map
// contains the other blocks, each with the index of its row.
func (t *forkTree) branchOfUnplacedBlocks(end treeEnd, rows map[chain.Hash]int) branch {
	b := branch{On: -1, Status: end.Status}
	at := end.ID
	_, ok := t.Blocks[at]
	for ok {
		if on, taken := rows[at]; taken {
			b.On = on
			break
		}
		b.Blocks = append(b.Blocks, at)
		at, ok = t.parent(at)
	}
	slices.Reverse(b.Blocks)
	return b
}

// treeReader requests the fork tree from a node. It keeps the headers from the previous poll, so that it only has to
// request new ones.
type treeReader struct {
	known map[chain.Hash]treeBlock
	last  chain.Hash // tip of the queried node at the previous poll
}

// claim is the tip of a node, with a client for requesting the headers of the tip's branch.
type claim struct {
	tip  chain.Hash
	node *rpc.Client
}

// fetchForkTree returns the current fork tree. It follows each branch from its last block downwards, and requests the
// headers that are not known yet. It begins at the tips that the queried node lists, at the given claims, and at the
// tip from the previous poll.
func (a *treeReader) fetchForkTree(ctx context.Context, node *rpc.Client, claims []claim) (t forkTree, err error) {
	tips, err := cmdutil.Call[[]rpc.Tip](ctx, node, "getchaintips")
	if err != nil {
		return t, err
	}
	floor := uint64(0)
	for _, tip := range tips {
		if tip.Status == "active" {
			t.Best, floor = tip.Hash, tip.Height-min(tip.Height, treeDepth)
		}
	}
	roots := []claim{{t.Best, node}}
	for _, tip := range tips {
		if tip.Height > floor || tip.Hash == t.Best {
			t.Ends = append(t.Ends, treeEnd{tip.Hash, tip.Status})
			roots = append(roots, claim{tip.Hash, node})
		}
	}
	w := walk{old: a.known, blocks: map[chain.Hash]treeBlock{}, floor: floor, fetches: treeFetches}
	for _, root := range append(append(roots, claims...), claim{a.last, node}) {
		// If a query to another node fails, only that node's branch is missing, and the tree is still useful.
		if err := w.collectHeaders(ctx, root.node, &root.tip); err != nil && root.node == node {
			return t, err
		}
	}
	t.Blocks = w.blocks
	t.addClaimedTips(claims)
	a.known, a.last = t.Blocks, t.Best
	return t, nil
}

// addClaimedTips adds the claimed tips to t.Ends, unless they are already there or another block follows them.
func (t *forkTree) addClaimedTips(claims []claim) {
	below := map[chain.Hash]bool{}
	for _, b := range t.Blocks {
		if b.Prev != nil {
			below[*b.Prev] = true
		}
	}
	for _, c := range claims {
		_, known := t.Blocks[c.tip]
		listed := slices.ContainsFunc(t.Ends, func(e treeEnd) bool { return e.ID == c.tip })
		if known && !below[c.tip] && !listed {
			t.Ends = append(t.Ends, treeEnd{ID: c.tip, Status: "valid-headers"})
		}
	}
}

// walk collects the headers of all branches, down to a certain height. It stores them in a new map, because the
// screen may still be using the previous one.
type walk struct {
	old, blocks map[chain.Hash]treeBlock
	floor       uint64
	fetches     int // number of headers that may still be requested
}

// collectHeaders collects the headers of a branch, beginning with its last block. It stops at the height w.floor, or at
// a block that has already been collected.
func (w *walk) collectHeaders(ctx context.Context, node *rpc.Client, at *chain.Hash) error {
	for at != nil && *at != (chain.Hash{}) {
		if _, walked := w.blocks[*at]; walked {
			return nil
		}
		b, ok, err := w.findOrFetchHeader(ctx, node, *at)
		if err != nil || !ok || b.Height < w.floor {
			return err
		}
		w.blocks[*at], at = b, b.Prev
	}
	return nil
}

// findOrFetchHeader returns a header. If the previous poll did not include it, findOrFetchHeader requests it from the
// node. If the node does not have the header, or if too many have been requested, ok is false.
func (w *walk) findOrFetchHeader(ctx context.Context, node *rpc.Client, id chain.Hash) (b treeBlock, ok bool, err error) {
	if b, ok = w.old[id]; ok || w.fetches <= 0 {
		return b, ok, nil
	}
	w.fetches--
	h, err := cmdutil.Call[rpc.Header](ctx, node, "getblockheader", id)
	if cmdutil.IsNotFound(err) {
		return b, false, nil
	}
	return treeBlock{h.Previous, h.Height, h.Time}, err == nil, err
}
