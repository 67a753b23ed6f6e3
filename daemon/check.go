package daemon

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"cairn/chain"
	"cairn/netsync"
)

// allCores implements netsync.Checker. It distributes the checks over all CPU cores.
type allCores struct{ *Daemon }

// Header checks a header's proof of work.
func (d allCores) Header(h chain.Header) error { return chain.CheckHeader(d.p, h) }

// Announcement checks the merkle root of a block announcement.
func (d allCores) Announcement(a *chain.Announcement) (chain.CheckedAnnouncement, error) {
	defer d.counters.recordCheckTime("announcement", time.Now(), 1)
	return chain.CheckAnnouncement(d.p, a)
}

// Txs checks transactions from a block.
func (d allCores) Txs(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	return d.checkTxsInParallel(txs)
}

// PoolTxs checks transactions from a peer's mempool. It uses one core, as there are only a few transactions.
func (d allCores) PoolTxs(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	return chain.CheckNamed(d.p, txs)
}

// Stored returns the announcement of a block that is in the store.
func (d allCores) Stored(id chain.Hash) (*chain.Announcement, error) {
	raw, err := d.cfg.Store.BodyBytes(id)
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
func (d allCores) Confirmed(txs []chain.Hash) []bool {
	confirmed := slices.Repeat([]bool{true}, len(txs))
	s, err := d.cfg.Store.Reader()
	if err != nil {
		return confirmed
	}
	defer s.Close()
	for i, id := range txs {
		if _, yes, err := confirmedAt(s, id); err == nil {
			confirmed[i] = yes
		}
	}
	return confirmed
}

// Bodies checks blocks, and verifies all of their signatures in one batch. The results say which blocks are invalid;
// an error means that the check itself failed.
func (d allCores) Bodies(bodies []chain.Body) ([]netsync.CheckedBody, error) {
	lists := make([][]chain.NamedTx, len(bodies))
	for i, b := range bodies {
		lists[i] = b.Txs()
	}
	all := slices.Concat(lists...)
	known, err := d.checkedInMempool(d.life, all)
	if err != nil {
		return nil, err
	}
	broken := d.checkTxsNotInMempool(all, known)
	if broken != nil && chain.KindOf(broken) == "" {
		return nil, broken
	}
	out := make([]netsync.CheckedBody, len(bodies))
	for i, b := range bodies {
		out[i].ID = b.ID()
		mine := known[:len(b.Txs())]
		known = known[len(b.Txs()):]
		if broken != nil { // some transaction is invalid, so check each block separately to find out which blocks are invalid
			out[i].Err = d.checkTxsNotInMempool(b.Txs(), mine)
		}
		if out[i].Err == nil {
			out[i].Block, out[i].Err = chain.CheckBody(d.p, b, mine)
		}
	}
	return out, nil
}

// checkedInMempool returns the transactions that are also in the mempool, where their signatures have been verified
// already. The result has one element for each of the given transactions. The element is zero if the transaction is not
// in the mempool.
func (d *Daemon) checkedInMempool(ctx context.Context, txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	checked := make([]chain.CheckedTx, len(txs))
	err := d.loop.callReadOnly(ctx, func(chain.Time) {
		pool := d.loop.node.Mempool()
		for i, t := range txs {
			checked[i], _ = pool.Tx(t.ID())
		}
	})
	return checked, err
}

// checkTxsNotInMempool completes the result of checkedInMempool. It checks the transactions whose elements are zero,
// and stores them there.
func (d *Daemon) checkTxsNotInMempool(txs []chain.NamedTx, known []chain.CheckedTx) error {
	unknown, at := make([]chain.NamedTx, 0, len(txs)), make([]int, 0, len(txs))
	for i, t := range txs {
		if known[i].Tx() == nil {
			unknown, at = append(unknown, t), append(at, i)
		}
	}
	checked, err := d.checkTxsInParallel(unknown)
	if err != nil {
		return err
	}
	for i, c := range checked {
		known[at[i]] = c
	}
	return nil
}

// Verified returns the number of block transactions whose signatures the node had to verify because they were not in
// the mempool.
func (d *Daemon) Verified() uint64 { return d.verified.Load() }

// leastPiece is the minimum number of transactions for each core. Signatures are verified in batches, and a smaller
// batch is hardly faster than verifying them one by one.
const leastPiece = 16

// checkTxsInParallel divides the transactions among the CPU cores and checks them concurrently.
func (d *Daemon) checkTxsInParallel(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	cores := runtime.GOMAXPROCS(0)
	size := max(leastPiece, (len(txs)+cores-1)/cores)
	checked := make([]chain.CheckedTx, len(txs))
	var g errgroup.Group
	for i := 0; i < len(txs); i += size {
		end := min(i+size, len(txs))
		g.Go(func() error {
			part, err := d.checkTxsOnFreeCore(txs[i:end])
			copy(checked[i:], part)
			return err
		})
	}
	d.verified.Add(uint64(len(txs)))
	return checked, g.Wait()
}

// checkTxsOnFreeCore waits for a free core, and then checks the transactions. The limit of one piece per core also
// applies to concurrent callers, so they do not slow each other down.
func (d *Daemon) checkTxsOnFreeCore(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	if err := d.checkSlots.acquire(d.life); err != nil {
		return nil, err
	}
	defer d.checkSlots.release()
	defer d.counters.recordCheckTime("bodies", time.Now(), 1)
	return chain.CheckNamed(d.p, txs)
}
