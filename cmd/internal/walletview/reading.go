package walletview

import (
	"context"
	"slices"

	"cairn/chain"
	"cairn/rpc"
)

// A reading takes many calls, and the node may change its best chain between any two of them.

// maxReadings limits how often a reading starts again because the best chain has changed.
const maxReadings = 3

// readOneChain reads the node's status and the wallet's coins, and starts again if the node has left its branch
// meanwhile. It reports whether all answers are from one chain, which may have grown.
func (v *View) readOneChain(ctx context.Context, o Options) (bool, error) {
	for range maxReadings {
		status, err := v.read(ctx, o)
		if err != nil {
			return false, err
		}
		if _, err := recordTip(ctx, v.Node, &status, v); err != nil {
			return false, err
		}
		if v.tip == status.Tip {
			return true, nil
		}
	}
	return false, nil
}

// read updates the view, and returns the status that the node had before all other queries.
func (v *View) read(ctx context.Context, o Options) (status rpc.Status, err error) {
	if status, err = fetchStatus(ctx, v.Node); err != nil {
		return status, err
	}
	v.setStatus(&status)
	if v.Incomplete, err = v.whyIncomplete(ctx, status.Sync); err != nil {
		return status, err
	}
	v.forgetMempool()
	if v.held, err = fetchHeld(ctx, v.Node); err != nil {
		return status, err
	}
	if err := markStaleAddresses(ctx, status.Pool.Count, v); err != nil {
		return status, err
	}
	return status, v.scanToGap(ctx, o.Gap, o.Step)
}

// recordTip records the block from which the next update continues, and reports whether that block is still the tip. If
// the node has left its branch meanwhile, the answers may be from any branch, so the next update queries all addresses.
func recordTip(ctx context.Context, node *rpc.Client, status *rpc.Status, views ...*View) (isCurrent bool, _ error) {
	var tip, atHeight chain.Hash // zero after a refusal
	err := node.CallBatch(ctx, []rpc.BatchCall{
		{Method: "getbestblockhash", Out: &tip}, {Method: "getblockhash", Params: []any{status.Height}, Out: &atHeight},
	})
	from := status.Tip
	if atHeight != status.Tip {
		from = chain.Hash{}
	}
	for _, v := range views {
		v.tip = from
	}
	return tip == status.Tip, err
}

// forgetMempool removes the data that came from the mempool, so that only the data from the chain remains, as in the
// cache.
func (v *View) forgetMempool() {
	v.Coins = slices.DeleteFunc(v.Coins, func(c Coin) bool { return !c.Confirmed })
	for i := range v.Coins {
		v.Coins[i].SpentBy = nil
	}
	for _, a := range v.allAddresses() {
		a.pooled = false
	}
}
