package rpc

import (
	"context"
	"errors"
	"time"

	"cairn/chain"
	"cairn/node"
)

func branchMethods() []method {
	return []method{
		blocking(define("invalidateblock",
			"Excludes all branches that contain a block, as if it were invalid, until reconsiderblock is called.", invalidateBlock,
			param{name: "blockhash", kind: id, doc: "id of the block"})),
		blocking(define("reconsiderblock", "Reverts invalidateblock for a block, its ancestors and its descendants.", reconsiderBlock,
			param{name: "blockhash", kind: id, doc: "id of the block"})),
		blocking(define("preciousblock", "Switches to the branch that ends with a block if it has as much work as the best chain, "+
			"as if that block had been received first.", preciousBlock,
			param{name: "blockhash", kind: id, doc: "id of the block"})),
		blocking(onChain("waitfornewblock", "Waits until the tip changes, and returns the tip.", waitForNewBlock,
			param{name: "timeout", kind: number, optional: true, doc: "in milliseconds; 0 is no limit; default 0"},
			param{name: "current_tip", kind: id, optional: true, doc: "the tip that the caller knows; default: the current one"})),
		blocking(define("waitforblock", "Waits until a block is the tip, and returns the tip.", waitForBlock,
			param{name: "blockhash", kind: id, doc: "id of the block"},
			param{name: "timeout", kind: number, optional: true, doc: "in milliseconds; 0 is no limit; default 0"})),
		blocking(define("waitforblockheight", "Waits until the best chain has at least a given height, and returns the tip.", waitForBlockHeight,
			param{name: "height", kind: number, doc: "minimum height"},
			param{name: "timeout", kind: number, optional: true, doc: "in milliseconds; 0 is no limit; default 0"})),
	}
}

func invalidateBlock(c *call) (any, error) {
	return nil, unknownBlock(c.Node.Invalidate(c.ctx, arg[chain.Hash](c, 0)))
}

func reconsiderBlock(c *call) (any, error) {
	return nil, unknownBlock(c.Node.Reconsider(c.ctx, arg[chain.Hash](c, 0)))
}

func preciousBlock(c *call) (any, error) {
	return nil, unknownBlock(c.Node.Prefer(c.ctx, arg[chain.Hash](c, 0)))
}

func unknownBlock(err error) error {
	if errors.Is(err, node.ErrUnknown) {
		return Errorf(NotFound, "Block not found")
	}
	return err
}

// Awaited is the result of waitfornewblock, waitforblock and waitforblockheight. It contains the current tip, even if
// the call timed out.
type Awaited struct {
	Hash   chain.Hash `json:"hash"`   // id of the tip
	Height uint64     `json:"height"` // height of the tip
}

func waitForNewBlock(c *call, v *view) (*Awaited, error) {
	last := argOr(c, 1, v.tip.State.ID)
	return c.waitForMatchingTip(0, func(tip chain.State) bool { return tip.ID != last })
}

func waitForBlock(c *call) (*Awaited, error) {
	want := arg[chain.Hash](c, 0)
	return c.waitForMatchingTip(1, func(tip chain.State) bool { return tip.ID == want })
}

func waitForBlockHeight(c *call) (*Awaited, error) {
	want := arg[int64](c, 0)
	return c.waitForMatchingTip(1, func(tip chain.State) bool { return int64(tip.Height) >= want })
}

// currentTip returns the tip of a new snapshot.
func currentTip(open func() (Snapshot, error)) (chain.State, error) {
	v, err := openView(open)
	if err != nil {
		return chain.State{}, err
	}
	defer v.Close()
	return v.tip.State, nil
}

// maxWait is a hundred years in milliseconds. Timeouts of at least this length are treated as no timeout.
const maxWait = int64(100 * 365 * 24 * time.Hour / time.Millisecond)

// waitForMatchingTip waits until the function met returns true for the current tip, and returns that tip. If the server
// stops, the caller disconnects or the timeout expires, it returns the tip at that time. The parameter timeout is the
// index of the method's argument that contains the timeout. If the backend is replaced, the new tip must match at once.
func (c *call) waitForMatchingTip(timeout int, met func(chain.State) bool) (*Awaited, error) {
	limit := argOr(c, timeout, int64(0))
	if limit < 0 {
		return nil, Errorf(Misc, "Negative timeout")
	}
	c.releaseSnapshot() // the database cannot delete old data while a snapshot is open, so none may be open during the wait
	ctx := c.ctx
	if limit > 0 && limit < maxWait {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(limit)*time.Millisecond)
		defer cancel()
	}
	for restarted := false; ; {
		moved := c.Node.Moved() // get the channel before checking the tip, because a change in between would otherwise be missed
		open, ended := c.Open, context.Cause(ctx)
		if restarted || errors.Is(ended, errReplaced) {
			ended = errReplaced
			open = c.current.Load().Open
		}
		switch tip, err := currentTip(open); {
		case err != nil:
			return nil, err
		case errors.Is(ended, errReplaced) && !met(tip):
			return nil, errReplaced
		case ended != nil, met(tip):
			return &Awaited{Hash: tip.ID, Height: tip.Height}, nil
		}
		restarted = allowRestart(ctx, func() {
			select {
			case <-moved:
			case <-ctx.Done():
			}
		})
	}
}
