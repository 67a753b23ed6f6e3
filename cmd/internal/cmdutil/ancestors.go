package cmdutil

import (
	"context"
	"errors"

	"cairn/chain"
	"cairn/rpc"
)

// SomeAncestors returns the nearest ancestors of a block above a height, newest first. Of a node without getbranch, it
// requests only the parent.
func SomeAncestors(ctx context.Context, node *rpc.Client, id chain.Hash, above uint64) ([]chain.Hash, error) {
	ids, err := Call[[]chain.Hash](ctx, node, "getbranch", id, above)
	if !errors.Is(err, rpc.UnknownMethod.Err()) {
		return ids[min(1, len(ids)):], err
	}
	header, err := Call[rpc.Header](ctx, node, "getblockheader", id)
	if err != nil || header.Previous == nil {
		return nil, err
	}
	return []chain.Hash{*header.Previous}, nil
}
