package rpc

import (
	"context"
	"errors"
	"slices"
	"sync"

	"cairn/chain"
	"cairn/node"
)

func historyMethods() []method {
	return []method{
		blocking(onChain("getchaintxstats", "Returns the number of transactions on the best chain, in total and in recent blocks.",
			getChainTxStats,
			param{
				name: "nblocks", kind: number, optional: true,
				doc: "number of recent blocks; default: a month of blocks, or all if there are fewer", example: "10",
			},
			param{name: "blockhash", kind: id, optional: true, doc: "id of the last of these blocks; default: the tip"})),
	}
}

// ChainTxStats is the result of getchaintxstats.
type ChainTxStats struct {
	Time uint32 `json:"time"` // timestamp of the last block in the window, seconds since 1970
	// total number of transactions from the genesis block to the last block in the window, including coinbases
	Txs         uint64     `json:"txcount"`
	Final       chain.Hash `json:"window_final_block_hash"`   // id of the last block in the window
	FinalHeight uint64     `json:"window_final_block_height"` // its height
	Blocks      uint64     `json:"window_block_count"`        // number of blocks in the window
	WindowTxs   *uint64    `json:"window_tx_count,omitempty"` // number of transactions in the window
	// duration of the window in seconds: the difference between the median times of its last block and of the block before
	// the window
	Interval *int64   `json:"window_interval,omitempty"`
	Rate     *float64 `json:"txrate,omitempty"` // transactions per second in the window
}

// month is the length of a month in seconds.
const month = 30 * 24 * 60 * 60

func getChainTxStats(c *call, v *view) (*ChainTxStats, error) {
	end, err := v.blockEntryByID(argOr(c, 1, v.tip.State.ID))
	if err != nil {
		return nil, err
	}
	if depth, err := v.confirmationsIfOnBest(end.State); err != nil {
		return nil, err
	} else if depth < 1 {
		return nil, Errorf(InvalidParameter, "Block is not in main chain")
	}
	height := end.State.Height
	blocks := min(month/max(uint64(c.Params.Spacing), 1), max(height, 1)-1)
	if c.args[0] != nil {
		n := arg[int64](c, 0)
		if n < 0 || n > 0 && uint64(n) >= height {
			return nil, Errorf(InvalidParameter, "Invalid block count: should be between 0 and the block's height - 1")
		}
		blocks = uint64(n)
	}
	s := &ChainTxStats{Time: end.State.Time, Final: end.State.ID, FinalHeight: height, Blocks: blocks}
	if s.Txs, err = c.txCounts.countUpTo(c.ctx, v, height); err != nil || blocks == 0 {
		return s, err
	}
	return s, s.setWindowStats(c, v, end)
}

// setWindowStats sets the statistics about the window, which consists of the last s.Blocks blocks up to and including
// the given one.
func (s *ChainTxStats) setWindowStats(c *call, v *view, end node.Entry) error {
	before, err := c.txCounts.countUpTo(c.ctx, v, s.FinalHeight-s.Blocks)
	if err != nil {
		return err
	}
	begin, err := v.blockAt(s.FinalHeight - s.Blocks)
	if err != nil {
		return err
	}
	from, err := v.medianTime(begin)
	if err != nil {
		return err
	}
	to, err := v.medianTime(end)
	if err != nil {
		return err
	}
	txs, interval := s.Txs-before, int64(to)-int64(from)
	s.WindowTxs, s.Interval = &txs, &interval
	if interval > 0 {
		s.Rate = new(float64(txs) / float64(interval))
	}
	return nil
}

// txCounts caches the total number of transactions from the genesis block to some of the blocks on the best chain.
// Without this cache, every call would have to count the transactions in all blocks.
type txCounts struct {
	mu    sync.Mutex
	marks []txCount // cached counts, sorted by height; guarded by mu
}

type txCount struct {
	height uint64
	id     chain.Hash
	total  uint64
}

// markEvery is the distance in blocks between two cached counts.
const markEvery = 2016

// countUpTo returns the total number of transactions on the best chain, from the genesis block to the
// block at this height.
func (t *txCounts) countUpTo(ctx context.Context, v Snapshot, height uint64) (uint64, error) {
	at, err := t.nearestCachedCount(v, height)
	if err != nil {
		return 0, err
	}
	for at.id == (chain.Hash{}) || at.height < height {
		next := txCount{total: at.total}
		if at.id != (chain.Hash{}) {
			next.height = at.height + 1
		}
		if next.id, err = v.At(next.height); err != nil {
			return 0, err
		}
		n, err := v.TxCount(next.id)
		if err != nil {
			return 0, err
		}
		next.total += uint64(n)
		if at = next; at.height%markEvery == 0 {
			t.cacheCount(at)
		}
		if ctx.Err() != nil {
			return 0, errors.New("the caller has disconnected")
		}
	}
	return at.total, nil
}

// nearestCachedCount returns the cached count for the highest block that is on the best chain and not above height. If
// there is none, it returns the zero txCount, and the caller must start counting at the genesis block.
func (t *txCounts) nearestCachedCount(v Snapshot, height uint64) (txCount, error) {
	t.mu.Lock()
	marks := t.marks
	t.mu.Unlock()
	for i := len(marks) - 1; i >= 0; i-- {
		if marks[i].height > height {
			continue
		}
		id, err := v.At(marks[i].height)
		if err != nil && !errors.Is(err, node.ErrUnknown) {
			return txCount{}, err
		}
		if err == nil && id == marks[i].id {
			return marks[i], nil
		}
	}
	return txCount{}, nil
}

// cacheCount caches a count. It deletes the counts at the same height and above, because they may be from before a
// reorganisation. It replaces the slice instead of modifying it, because other goroutines may still read it.
func (t *txCounts) cacheCount(m txCount) {
	t.mu.Lock()
	defer t.mu.Unlock()
	kept := slices.DeleteFunc(slices.Clone(t.marks), func(old txCount) bool { return old.height >= m.height })
	t.marks = append(kept, m)
}
