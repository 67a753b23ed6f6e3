package walletview

import (
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
	"cairn/wallet"
)

// journalDisconnectedTxs adds the wallet's rewards and payments in disconnected blocks to the journal. It reads the
// blocks of each reorganisation once.
func (l *Ledger) journalDisconnectedTxs() error {
	reorgs, err := nodeclient.Call[[]rpc.ReorgRecord](l.ctx, l.view.Node, "getreorgs")
	if err != nil {
		return err
	}
	examined := map[chain.Hash]bool{}
	for _, id := range l.view.examined {
		examined[id] = true
	}
	var unread []chain.Hash
	queued := map[chain.Hash]bool{}
	for _, r := range slices.Backward(reorgs) {
		key := chain.SumHash(slices.Concat(r.From.ID[:], r.Ancestor.ID[:]))
		l.examined = append(l.examined, key)
		if examined[key] {
			continue
		}
		undone, err := l.undoneBlocks(&r)
		if err != nil && !nodeclient.IsNotFound(err) {
			return err
		}
		for _, id := range slices.Backward(undone) {
			if !queued[id] {
				queued[id], unread = true, append(unread, id)
			}
		}
	}
	fresh, err := l.unrecordedTxsOfBlocks(unread)
	for _, r := range fresh {
		l.record(r)
	}
	return err
}

// undoneBlocks returns the ids of all blocks that a reorganisation has disconnected, newest first. Its record lists
// only the newest ones.
func (l *Ledger) undoneBlocks(r *rpc.ReorgRecord) ([]chain.Hash, error) {
	ids := r.Undone
	for 0 < len(ids) && len(ids) < r.Depth {
		older, err := nodeclient.SomeAncestors(l.ctx, l.view.Node, ids[len(ids)-1], r.Ancestor.Height)
		if err != nil || len(older) == 0 {
			return ids, err
		}
		ids = append(ids, older...)
	}
	return ids, nil
}

// blocksPerBatch is the number of blocks that one batch of calls requests. Even full blocks fit into its answer.
const blocksPerBatch = 25

// unrecordedTxsOfBlocks requests blocks, and calls unrecordedTxs for each.
func (l *Ledger) unrecordedTxsOfBlocks(ids []chain.Hash) (list []wallet.Record, err error) {
	for part := range slices.Chunk(ids, blocksPerBatch) {
		blocks, calls := make([]*chain.Block, len(part)), make([]rpc.BatchCall, len(part))
		for i, id := range part {
			calls[i] = rpc.BatchCall{Method: "getblock", Params: []any{id, 0}, Out: &blocks[i]}
		}
		if err := l.view.Node.CallBatch(l.ctx, calls); err != nil {
			return nil, err
		}
		for i, c := range calls {
			switch {
			case c.Err == nil:
				list = append(list, l.unrecordedTxs(blocks[i])...)
			case !nodeclient.IsNotFound(c.Err): // a repair of the database may have lost the block
				return nil, c.Err
			}
		}
	}
	return list, nil
}

// unrecordedTxs returns records for the transactions in a block that concern the wallet, and are not in its journal.
func (l *Ledger) unrecordedTxs(b *chain.Block) []wallet.Record {
	list := []wallet.Record{{Reward: b.Coinbase, Time: int64(b.Header.Time)}}
	for _, tx := range b.Txs {
		list = append(list, wallet.Record{Tx: tx, Time: int64(b.Header.Time)})
	}
	return slices.DeleteFunc(list, func(r wallet.Record) bool {
		e := l.entryFromRecord(r)
		if e.Spent+e.Received == 0 {
			return true
		}
		_, known := l.findRecord(e.Tx)
		return known
	})
}
