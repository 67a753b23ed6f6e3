package reorg

import (
	"context"
	"errors"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// racingNode is a node on whose old branch other miners find blocks while it solves new ones.
type racingNode struct {
	*chaintest.Ledger
	perBlock, due float64 // blocks that the others find during one search, and their fraction so far
	last          int     // blocks that they find while the branch is submitted
	branch        chain.State
}

func (n *racingNode) Tip() (chain.State, error) { return n.State, nil }

func (n *racingNode) Solve(_ context.Context, b *chain.Block) (*chain.Block, error) {
	for n.due += n.perBlock; n.due >= 1; n.due-- {
		n.Grow(1, "old", chaintest.Address(0))
	}
	return b, nil
}

func (n *racingNode) SubmitBlock(_ context.Context, b *chain.Block) error {
	n.branch = chaintest.After(n.Params, n.branch, b)
	return nil
}

func (n *racingNode) Followers(chain.Hash) (bool, []string, error) {
	n.Grow(n.last, "old", chaintest.Address(0))
	return n.branch.Beats(n.State), nil, nil
}

func TestRunWinsRaceOrSaysThatItLost(t *testing.T) {
	for name, c := range map[string]struct {
		perBlock  float64
		last      int
		want      error
		submitted bool
	}{
		"slower miners":         {0.5, 0, nil, true},
		"one block in transit":  {0, 1, nil, true},
		"two blocks in transit": {0, 2, ErrLost, true},
		"equal miners":          {1, 0, ErrLost, false},
		"faster miners":         {3, 0, ErrLost, false},
	} {
		n := &racingNode{Ledger: chaintest.Open(chaintest.Retargeting()), perBlock: c.perBlock, last: c.last}
		n.branch = n.State
		p := &Plan{Request: Request{Params: n.Params, Fork: n.State}}
		for _, b := range n.Grow(6, "old", chaintest.Address(0)) {
			p.times = append(p.times, b.Header().Time)
		}
		p.Tip = n.State
		if _, _, err := p.Run(t.Context(), n); !errors.Is(err, c.want) || n.branch.Height > 0 != c.submitted {
			t.Errorf("%s: %v, after %d blocks were submitted", name, err, n.branch.Height)
		}
	}
}
