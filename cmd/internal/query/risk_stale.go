package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// staleRate says how many stale blocks a node has recorded. These blocks are valid, but not in the best chain.
type staleRate struct {
	Stale  int     `json:"blocks"`
	Window int     `json:"window"` // number of heights at which the blocks were counted, from the tip downwards
	Rate   float64 `json:"rate"`   // stale blocks as a share of all blocks at these heights

	// Ignored is the number of stale blocks on branches that are too long to be caused by delays. The longest of these
	// branches has Longest blocks, and ends at the height Ends.
	Ignored int    `json:"on_long_branches"`
	Longest int    `json:"longest_branch,omitempty"`
	Ends    uint64 `json:"longest_branch_height,omitempty"`
}

func (s *staleRate) describe() string {
	if s == nil {
		return "unknown, because no node answers"
	}
	text := fmt.Sprintf("%d, for the last %d blocks of the best chain (%s of all)",
		s.Stale, s.Window, valuetext.FormatChance(valuetext.Round(s.Rate, 3)))
	if s.Ignored > 0 {
		text += fmt.Sprintf(". %d of them do not count for the delay, because their branches are so long that a partition or an attack "+
			"must have caused them: the longest has %d blocks, up to height %d. No depth is safe during a partition",
			s.Ignored, s.Longest, s.Ends)
	}
	return text
}

// staleWindow is the maximum number of heights at which stale blocks are counted.
const staleWindow = 1000

// observed returns the stale rate of the queried node, or nil if no node answers.
func observed(env *cmdutil.Env) (*staleRate, error) {
	node, err := env.Target().Dial()
	if err == nil {
		var s *staleRate
		if s, err = countStale(env.Context(), node); err == nil {
			return s, nil
		}
	}
	if errors.Is(err, rpc.ErrNoNode) || errors.Is(err, rpc.ErrDenied) || errors.Is(err, context.DeadlineExceeded) {
		return nil, nil
	}
	return nil, err
}

// countStale computes a node's stale rate. Each request has its own timeout, because a side branch can have any
// length.
func countStale(ctx context.Context, node *rpc.Client) (*staleRate, error) {
	tips, err := fetchTips(ctx, node)
	if err != nil {
		return nil, err
	}
	height := uint64(0)
	for _, t := range tips {
		if t.Status == "active" {
			height = t.Height
		}
	}
	window := min(height, staleWindow)
	off := map[chain.Hash]bool{}
	var branches []staleBranch
	// shared blocks count for the longer branch
	slices.SortStableFunc(tips, func(a, b rpc.Tip) int { return cmp.Compare(b.Branch, a.Branch) })
	for _, t := range tips {
		if t.Status == "invalid" {
			continue
		}
		before := len(off)
		if err := walkStale(ctx, node, t, height-window, off); err != nil {
			return nil, err
		}
		branches = append(branches, staleBranch{len(off) - before, t.Height})
	}
	return newStaleRate(branches, int(window)), nil
}

// staleBranch is a side branch, with the height of its tip.
type staleBranch struct {
	blocks int
	height uint64
}

// shortFork is the number of blocks up to which a side branch always counts as caused by delays.
const shortFork = 3

// newStaleRate sums up the side branches at the given number of heights. If a share x of the heights has a short fork,
// delays cause a branch of n blocks at about xⁿ of them. A branch is too long if fewer than 0.01 are expected.
func newStaleRate(branches []staleBranch, window int) *staleRate {
	s, short := &staleRate{Window: window}, 0.0
	for _, b := range branches {
		s.Stale += b.blocks
		if b.blocks <= shortFork {
			short += float64(b.blocks)
		}
	}
	for _, b := range branches {
		if b.blocks > shortFork && float64(window)*math.Pow(short/float64(window), float64(b.blocks)) < 0.01 {
			s.Ignored += b.blocks
			if b.blocks > s.Longest {
				s.Longest, s.Ends = b.blocks, b.height
			}
		}
	}
	s.Rate = float64(s.Stale) / float64(max(1, s.Stale+window))
	return s
}

// firstIDs is the number of ids in the first request for a side branch. Later requests grow with the part that has
// been read. So a long branch takes few of them, and a short one that leaves it wastes few ids.
const firstIDs = 16

// walkStale adds the blocks of a side branch to the given map. It follows the branch from its tip down to the fork,
// but not below the given height.
func walkStale(ctx context.Context, node *rpc.Client, t rpc.Tip, above uint64, off map[chain.Hash]bool) error {
	length := min(t.Branch, t.Height-min(above, t.Height))
	ids := []chain.Hash{t.Hash}
	for read := uint64(0); read < length && len(ids) > 0 && !off[ids[0]]; read++ {
		off[ids[0]] = true
		if len(ids) == 1 && read+1 < length {
			older, err := fetchAncestors(ctx, node, ids[0], t.Height-min(firstIDs+4*read, length))
			if err != nil {
				return err
			}
			ids = append(ids, older...)
		}
		ids = ids[1:]
	}
	return nil
}

func fetchAncestors(ctx context.Context, node *rpc.Client, id chain.Hash, above uint64) ([]chain.Hash, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeclient.NodeTimeout)
	defer cancel()
	return nodeclient.SomeAncestors(ctx, node, id, above)
}

func fetchTips(ctx context.Context, node *rpc.Client) ([]rpc.Tip, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeclient.NodeTimeout)
	defer cancel()
	return nodeclient.Call[[]rpc.Tip](ctx, node, "getchaintips")
}
