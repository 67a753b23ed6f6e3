package reorg

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"cairn/chain"
)

// Node is the node that mines and receives a branch.
type Node interface {
	Tip() (chain.State, error)
	Solve(context.Context, *chain.Block) (*chain.Block, error)
	SubmitBlock(context.Context, *chain.Block) error
	// Followers reports whether the best chain contains a block, and which connected peers are not known to have it.
	Followers(block chain.Hash) (self bool, lagging []string, err error)
}

// ErrLost is returned if the node stays on the old branch, or returns to it.
var ErrLost = errors.New("the new branch lost the race")

const (
	// maxSetback is the number of blocks that other miners may find without the new branch getting closer than ever.
	maxSetback = 30

	peerTimeout = 10 * time.Second // time that peers get to follow the new branch
	peerPoll    = 20 * time.Millisecond
)

// Run mines the branch in secret, and submits it once it is heavier. It returns the ids of its blocks, and the peers
// that have not followed it in time. A plan can run only once.
func (p *Plan) Run(ctx context.Context, n Node) (ids []chain.Hash, lagging []string, err error) {
	blocks, err := p.mine(ctx, n)
	if err != nil {
		return nil, nil, err
	}
	for _, b := range blocks {
		if err := n.SubmitBlock(ctx, b); err != nil {
			return nil, nil, fmt.Errorf("submit the new block at height %d: %w", b.Coinbase.Height, err)
		}
		ids = append(ids, b.ID())
	}
	lagging, err = awaitPeers(ctx, n, ids[0])
	return ids, lagging, err
}

// mine extends the branch until it contains all payments, and leads. Unless blocks are mined on demand, it must lead by
// a further block, because a miner may extend the old branch while the new one is on its way.
func (p *Plan) mine(ctx context.Context, n Node) (blocks []*chain.Block, err error) {
	salt := rand.Uint64()
	last, contender := p.Fork, p.Fork // contender is the block that must beat the tip
	closest, closestAt := p.Tip.Work, p.Tip.Height
	for {
		tip, err := n.Tip()
		if err != nil {
			return nil, err
		}
		switch gap := deficit(contender, tip); {
		case contender.Beats(tip) && len(p.queue) == 0:
			return blocks, nil
		case gap.Cmp(closest) < 0:
			closest, closestAt = gap, tip.Height
		case tip.Height > closestAt+maxSetback:
			return nil, fmt.Errorf("%w, and nothing was undone: it gained %d blocks, and the old one %d. "+
				"Run `cairn mine stop` on the other miners, and try again", ErrLost, len(blocks), tip.Height-p.Tip.Height)
		}
		b, err := n.Solve(ctx, p.nextBlock(last, tip, salt))
		if err != nil {
			return nil, err
		}
		blocks, contender = append(blocks, b), last
		if last, err = chain.ConnectHeader(p.Params, last, b.Header); err != nil {
			return nil, err
		}
		if p.Params.OnDemand {
			contender = last
		}
	}
}

// deficit returns how much less work a branch has than the tip, or 0.
func deficit(branch, tip chain.State) chain.Work {
	if branch.Work.Cmp(tip.Work) >= 0 {
		return chain.Work{}
	}
	return tip.Work.Minus(branch.Work)
}

// awaitPeers waits until all connected peers follow the branch that begins with a block, but at most peerTimeout.
func awaitPeers(ctx context.Context, n Node, first chain.Hash) (lagging []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	for {
		self, lagging, err := n.Followers(first)
		switch {
		case err != nil:
			return nil, err
		case !self:
			return nil, fmt.Errorf("%w: the old one has grown or become final meanwhile. "+
				"Run `cairn mine stop` on the other miners, and try again", ErrLost)
		case len(lagging) == 0, ctx.Err() != nil:
			return lagging, nil
		}
		select {
		case <-ctx.Done():
		case <-time.After(peerPoll):
		}
	}
}
