package nodeclient

import (
	"context"
	"errors"
	"fmt"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

const (
	searchedPage  = 200   // number of blocks that are requested at a time
	searchedDepth = 20000 // maximum number of blocks to search for the beginning of an id
)

// A chainScan reads the ids of the best chain's latest blocks, and of their transactions. A repeated scan continues
// from the last one, so it misses no block that has arrived in a sync, a reorganisation or around a restart.
type chainScan struct {
	tip chain.Hash // newest block of the last complete scan; zero before the first
}

// readNew passes the ids in the unread blocks to visit, a page at a time and newest first, until it returns false.
func (s *chainScan) readNew(ctx context.Context, env *cmdutil.Env, node *rpc.Client, visit func([]chain.Hash) bool) error {
	tip, err := Call[chain.Hash](ctx, node, "getbestblockhash")
	if err != nil || tip == s.tip {
		return err
	}
	height, err := Call[int](ctx, node, "getblockcount")
	if err != nil {
		return err
	}
	lowest, err := s.firstUnread(ctx, node, max(0, height-searchedDepth))
	if err != nil {
		return err
	}
	step, finish := env.Progress(int64(max(height-lowest+1, 1)), "searching", "blocks")
	defer finish()
	for ; height >= lowest; height -= searchedPage {
		from := max(lowest, height-searchedPage+1)
		ids, err := fetchIDs(ctx, node, from, height)
		if err != nil {
			return fmt.Errorf("search the blocks: %w", err)
		}
		if !visit(ids) {
			return nil
		}
		step(height - from + 1)
	}
	s.tip = tip
	return nil
}

// firstUnread returns the height from which the best chain differs from that of the last scan, but at least lowest.
func (s *chainScan) firstUnread(ctx context.Context, node *rpc.Client, lowest int) (int, error) {
	for id := s.tip; id != (chain.Hash{}); {
		h, err := Call[rpc.Header](ctx, node, "getblockheader", id)
		switch {
		case IsNotFound(err): // the node's chain was deleted
			return lowest, nil
		case err != nil:
			return 0, err
		case h.Confirmations > 0, int(h.Height) < lowest, h.Previous == nil:
			return max(lowest, int(h.Height)+1), nil
		}
		id = *h.Previous
	}
	return lowest, nil
}

// fetchIDs returns the ids of the best chain's blocks between two heights, and of their transactions.
func fetchIDs(ctx context.Context, node *rpc.Client, from, to int) ([]chain.Hash, error) {
	ids, err := fetchBlockIDs(ctx, node, from, to)
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	blocks := make([]struct {
		Txs []chain.Hash `json:"tx"`
	}, len(ids))
	calls := make([]rpc.BatchCall, len(ids))
	for i, id := range ids {
		calls[i] = rpc.BatchCall{Method: "getblock", Params: []any{id, 1}, Out: &blocks[i]}
	}
	if err := CallAll(ctx, node, calls); err != nil {
		return nil, err
	}
	for _, b := range blocks {
		ids = append(ids, b.Txs...)
	}
	return ids, nil
}

// fetchBlockIDs returns fewer ids than were asked for if the chain has become shorter.
func fetchBlockIDs(ctx context.Context, node *rpc.Client, from, to int) ([]chain.Hash, error) {
	ids := make([]chain.Hash, to-from+1)
	calls := make([]rpc.BatchCall, len(ids))
	for i := range ids {
		calls[i] = rpc.BatchCall{Method: "getblockhash", Params: []any{from + i}, Out: &ids[i]}
	}
	if err := node.CallBatch(ctx, calls); err != nil {
		return nil, err
	}
	for i, c := range calls {
		if errors.Is(c.Err, rpc.InvalidParameter.Err()) {
			return ids[:i], nil
		}
		if c.Err != nil {
			return nil, c.Err
		}
	}
	return ids, nil
}
