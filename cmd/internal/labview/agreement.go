package labview

import (
	"context"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// WaitForOneChain waits until all running nodes have had the same tip, and each knows that its peers have this block.
// It returns the height of the block.
func (pl *Poller) WaitForOneChain(ctx context.Context) (height uint64, err error) {
	var common *Node // a node at the time when all had the same tip; nil if they have not, or if that tip was undone
	err = pl.WaitUntil(ctx, func(nodes []Node) bool {
		running := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return n.Stopped() })
		if len(running) == 0 {
			return true
		}
		if common == nil {
			if slices.ContainsFunc(running, func(n Node) bool { return n.Trouble != "" || n.Tip != running[0].Tip }) {
				return false
			}
			common, height = &running[0], running[0].Height
		}
		followed, known := pl.blockAdoptionStatus(ctx, nodes, common.Tip)
		if !followed {
			common = nil
		}
		return followed && known
	})
	return height, err
}

// blockAdoptionStatus reports whether a block is on the best chain of every running node, and whether each of them
// knows that of its peers. It ignores the claims of stopped or faulty peers, which may never tell the truth.
func (pl *Poller) blockAdoptionStatus(ctx context.Context, nodes []Node, block chain.Hash) (followed, known bool) {
	views := make([]rpc.ConvergenceInfo, len(nodes))
	pl.Each(ctx, func(ctx context.Context, i int) {
		if !nodes[i].Stopped() {
			views[i], _ = nodeclient.Call[rpc.ConvergenceInfo](ctx, pl.Clients[i], "getconvergence", block) // after an error, the depth is unknown
		}
	})
	has := func(o rpc.Opinion) bool { return o.Depth != nil && *o.Depth > 0 }
	lags := func(o rpc.Opinion) bool {
		sound := slices.ContainsFunc(nodes, func(n Node) bool { return n.PeerID == o.Peer && n.Away == "" && len(n.Faults) == 0 })
		return o.Counted && sound && (!o.Recent() || !has(o))
	}
	followed, known = true, true
	for i := range nodes {
		if !nodes[i].Stopped() {
			followed = followed && has(views[i].Self)
			known = known && (len(nodes[i].Faults) > 0 || !slices.ContainsFunc(views[i].Peers, lags))
		}
	}
	return followed, known
}
