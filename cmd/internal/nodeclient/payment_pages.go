package nodeclient

import (
	"context"
	"slices"

	"cairn/rpc"
)

// FetchPaymentPages is like CallAll for calls of getaddresshistory, but asks the node to leave out rewards.
func FetchPaymentPages(ctx context.Context, node *rpc.Client, calls []rpc.BatchCall) error {
	filtered := slices.Clone(calls)
	for i, c := range calls {
		filtered[i].Params = []any{nil, nil, nil, nil, false} // address, count, height, position, include_rewards
		copy(filtered[i].Params, c.Params)
	}
	return CallAll(ctx, node, filtered)
}

// FetchPaymentPage is like FetchPaymentPages for one page, which continues an address's history below a place.
func FetchPaymentPage(ctx context.Context, node *rpc.Client, address string, size int, below rpc.Place) (page []rpc.Account, err error) {
	call := rpc.BatchCall{Method: "getaddresshistory", Params: []any{address, size, below.Height, below.Position}, Out: &page}
	err = FetchPaymentPages(ctx, node, []rpc.BatchCall{call})
	return page, err
}
