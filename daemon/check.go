package daemon

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/metrics"
	"cairn/p2p/netsync"
)

// allCores implements netsync.Checker. It distributes the checks over all CPU cores.
type allCores struct {
	p        *chain.Params
	life     context.Context
	loop     *eventloop.Loop
	store    sharedStore
	metrics  *metrics.Counters
	slots    chansync.Semaphore // limits how many batches of transactions are checked at the same time
	verified atomic.Uint64      // number of transactions whose signatures were verified
}

// Header checks a header's proof of work.
func (c *allCores) Header(h chain.Header) error { return chain.CheckHeader(c.p, h) }

// Announcement checks the merkle root of a block announcement.
func (c *allCores) Announcement(a *chain.Announcement) (chain.CheckedAnnouncement, error) {
	defer c.metrics.RecordCheckTime("announcement", time.Now(), 1)
	return chain.CheckAnnouncement(c.p, a)
}

// Txs checks transactions from a block.
func (c *allCores) Txs(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	return c.checkTxsInParallel(txs)
}

// PoolTxs checks transactions from a peer's mempool. It uses one core, as there are only a few transactions.
func (c *allCores) PoolTxs(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	return chain.CheckNamed(c.p, txs)
}

// Stored returns the announcement of a block that is in the store.
func (c *allCores) Stored(id chain.Hash) (*chain.Announcement, error) {
	raw, err := c.store.BodyBytes(id)
	if err != nil {
		return nil, err
	}
	b, err := chain.DecodeBlock(raw)
	if err != nil {
		// replace the original error: if it were a chain error, the peer that announced the block would be blamed
		return nil, errors.New("a stored block cannot be read")
	}
	return b.Announce(), nil
}

// Confirmed reports for each transaction whether it is in the best chain. If the store cannot be read, it reports
// true for every transaction, so that the node does not request any of them.
func (c *allCores) Confirmed(txs []chain.Hash) []bool {
	confirmed := slices.Repeat([]bool{true}, len(txs))
	s, err := c.store.Reader()
	if err != nil {
		return confirmed
	}
	defer s.Close()
	for i, id := range txs {
		if _, yes, err := conflicts.ConfirmedAt(s, id); err == nil {
			confirmed[i] = yes
		}
	}
	return confirmed
}

// Bodies checks blocks, and verifies all of their signatures in one batch. The results say which blocks are invalid;
// an error means that the check itself failed.
func (c *allCores) Bodies(bodies []chain.Body) ([]netsync.CheckedBody, error) {
	lists := make([][]chain.NamedTx, len(bodies))
	for i, b := range bodies {
		lists[i] = b.Txs()
	}
	all := slices.Concat(lists...)
	known, err := c.checkedInMempool(c.life, all)
	if err != nil {
		return nil, err
	}
	broken := c.checkTxsNotInMempool(all, known)
	if broken != nil && chain.KindOf(broken) == "" {
		return nil, broken
	}
	out := make([]netsync.CheckedBody, len(bodies))
	for i, b := range bodies {
		out[i].ID = b.ID()
		mine := known[:len(b.Txs())]
		known = known[len(b.Txs()):]
		if broken != nil { // some transaction is invalid, so check each block separately to find out which blocks are invalid
			out[i].Err = c.checkTxsNotInMempool(b.Txs(), mine)
		}
		if out[i].Err == nil {
			out[i].Block, out[i].Err = chain.CheckBody(c.p, b, mine)
		}
	}
	return out, nil
}

// checkedInMempool returns the transactions that are also in the mempool, where their signatures have been verified
// already. The result has one element for each of the given transactions. The element is zero if the transaction is not
// in the mempool.
func (c *allCores) checkedInMempool(ctx context.Context, txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	checked := make([]chain.CheckedTx, len(txs))
	err := c.loop.LookContext(ctx, func(v eventloop.View) {
		pool := v.Pool()
		for i, t := range txs {
			checked[i], _ = pool.Tx(t.ID())
		}
	})
	return checked, err
}

// checkTxsNotInMempool completes the result of checkedInMempool. It checks the transactions whose elements are zero,
// and stores them there.
func (c *allCores) checkTxsNotInMempool(txs []chain.NamedTx, known []chain.CheckedTx) error {
	unknown, at := make([]chain.NamedTx, 0, len(txs)), make([]int, 0, len(txs))
	for i, t := range txs {
		if known[i].Tx() == nil {
			unknown, at = append(unknown, t), append(at, i)
		}
	}
	checked, err := c.checkTxsInParallel(unknown)
	if err != nil {
		return err
	}
	for i, tx := range checked {
		known[at[i]] = tx
	}
	return nil
}

// leastPiece is the minimum number of transactions for each core. Signatures are verified in batches, and a smaller
// batch is hardly faster than verifying them one by one.
const leastPiece = 16

// checkTxsInParallel divides the transactions among the CPU cores and checks them concurrently.
func (c *allCores) checkTxsInParallel(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	cores := runtime.GOMAXPROCS(0)
	size := max(leastPiece, (len(txs)+cores-1)/cores)
	checked := make([]chain.CheckedTx, len(txs))
	var g errgroup.Group
	for i := 0; i < len(txs); i += size {
		end := min(i+size, len(txs))
		g.Go(func() error {
			part, err := c.checkTxsOnFreeCore(txs[i:end])
			copy(checked[i:], part)
			return err
		})
	}
	c.verified.Add(uint64(len(txs)))
	return checked, g.Wait()
}

// checkTxsOnFreeCore waits for a free core, and then checks the transactions. The limit of one piece per core also
// applies to concurrent callers, so they do not slow each other down.
func (c *allCores) checkTxsOnFreeCore(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	if err := c.slots.Acquire(c.life); err != nil {
		return nil, err
	}
	defer c.slots.Release()
	defer c.metrics.RecordCheckTime("bodies", time.Now(), 1)
	return chain.CheckNamed(c.p, txs)
}
