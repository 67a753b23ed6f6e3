package nodeclient

import (
	"context"

	"cairn/chain"
	"cairn/rpc"
)

// SomeAncestors returns the nearest ancestors of a block above a height, newest first.
func SomeAncestors(ctx context.Context, node *rpc.Client, id chain.Hash, above uint64) ([]chain.Hash, error) {
	ids, err := Call[[]chain.Hash](ctx, node, "getbranch", id, above)
	return ids[min(1, len(ids)):], err
}
