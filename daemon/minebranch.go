package daemon

import (
	"context"

	"cairn/chain"
	"cairn/rpc"
)

var _ rpc.Solver = nodeBackend{}

// Solve implements rpc.Solver.
func (m nodeBackend) Solve(ctx context.Context, b *chain.Block) (*chain.Block, error) {
	m.d.generating.Add(1)
	defer m.d.generating.Add(-1)
	m.d.workRequested.Store(int64(m.d.now()))
	return m.d.miner.Solve(ctx, b)
}
