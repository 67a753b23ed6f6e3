package node

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// unconfirmed is a copy of the mempool, and of the own payments outside it.
type unconfirmed struct {
	pool *mempool.Pool
	own  []chain.CheckedTx
}

// yield lets the driver answer queries. Like the chain that they see, the mempool is that from before the long reorg.
func (n *Node) yield() error {
	if n.long.shown != nil {
		n.swapUnconfirmed(n.long.shown)
		defer n.swapUnconfirmed(n.long.shown)
	}
	return n.long.isolator.Yield()
}

func (n *Node) swapUnconfirmed(other *unconfirmed) {
	n.pool, other.pool = other.pool, n.pool
	n.waiting.own, other.own = other.own, n.waiting.own
	n.waiting.pool = n.pool
}

// completeLongReorg updates the mempool and the tip once the store has reached the end of a route.
//
// It returns the transactions of the old branch to the mempool in batches, oldest first, so that parents precede their
// children. Only the last batch meets the blocks of the new branch in the mempool, as in a short reorg. Of earlier
// batches, the node cannot tell a conflict from another reason to drop a transaction, so the Reorg omits their fates.
func (n *Node) completeLongReorg(now chain.Time, r route, out *Outcome) error {
	reorg := Reorg{Time: now, From: n.tip.State, To: r.up.end.State, Fork: r.fork.State}
	n.long.shown = &unconfirmed{n.pool.Snapshot(), n.OwnTxs()}
	batch, err := n.returnOlderPayments(r, &reorg)
	if err != nil {
		return err
	}
	n.setAsidePayments(batch)
	if err := n.confirmPayments(r, &reorg); err != nil {
		return err
	}
	if err := n.settlePayments(&reorg, batch, true); err != nil {
		return err
	}
	if len(batch) > 0 { // only now, because each batch may have evicted transactions of earlier ones
		if err := n.rescuePayments(r, &reorg); err != nil {
			return err
		}
	}
	if reorg.Undone, err = n.tree.newestIDs(n.tip, min(reorg.Depth(), n.limits.listed)); err != nil {
		return err
	}
	from := n.tip
	n.tip = n.tree.keep(r.up.end)
	n.prunedBelow = min(n.prunedBelow, n.windowStart())
	if err := n.waiting.retryOwnTxs(now, map[chain.Hash]bool{}, out); err != nil {
		return err
	}
	reorg.Fates = n.fatesOfUndoneTxs(batch)
	out.Moved, out.Fees = true, true
	var abandoned chain.CheckedBlock
	if reorg.Depth() > 0 {
		if abandoned, err = n.tree.body(from); err != nil {
			return fmt.Errorf("announce block %v: %w", from.id(), err)
		}
	}
	n.afterTipMoved(&reorg, &abandoned, out)
	return nil
}

// climbBodies is like climb, but passes the bodies. It also counts them as progress.
func (n *Node) climbBodies(fork *entry, of branch, visit func(chain.CheckedBlock) error) error {
	bytes := 0
	return n.climb(fork, of, func(e *entry) error {
		b, err := n.tree.body(e)
		if err != nil {
			return fmt.Errorf("read block %v: %w", e.id(), err)
		}
		n.long.progress.advance(1)
		if bytes += b.Size(); bytes >= n.limits.strideBytes {
			bytes = 0
			if err := n.yield(); err != nil {
				return err
			}
		}
		return visit(b)
	})
}

// returnOlderPayments returns all batches but the last to the mempool. Its result is the last one, oldest block first.
func (n *Node) returnOlderPayments(r route, reorg *Reorg) (batch []chain.CheckedBlock, err error) {
	bytes, txs := 0, 0
	err = n.climbBodies(r.fork, r.down, func(b chain.CheckedBlock) error {
		if len(b.Txs()) == 0 {
			return nil
		}
		if bytes >= n.limits.strideBytes {
			n.setAsidePayments(batch)
			if err := n.settlePayments(reorg, batch, false); err != nil {
				return err
			}
			reorg.OmittedFates += txs
			batch, bytes, txs = nil, 0, 0
		}
		batch, bytes, txs = append(batch, b), bytes+b.Size(), txs+len(b.Txs())
		return nil
	})
	return batch, err
}

func (n *Node) setAsidePayments(batch []chain.CheckedBlock) {
	for _, b := range slices.Backward(batch) {
		n.pool.Undo(b)
	}
}

// confirmPayments removes the transactions of the new branch from the mempool, and counts and lists its blocks.
func (n *Node) confirmPayments(r route, reorg *Reorg) error {
	return n.climbBodies(r.fork, r.up, func(b chain.CheckedBlock) error {
		n.pool.Confirm(b)
		if len(b.Txs()) > 0 && !n.waiting.isEmpty() {
			n.waiting.removeConfirmed(idsOf([]chain.CheckedBlock{b}))
		}
		n.countConnected(&b)
		if len(reorg.Applied) < n.limits.listed {
			reorg.Applied = append(reorg.Applied, b.ID())
		}
		return nil
	})
}

// settlePayments returns a batch that was set aside to the mempool. After the last batch, it checks the whole mempool,
// because transactions in it may spend the coinbases of blocks that are in no batch.
func (n *Node) settlePayments(reorg *Reorg, batch []chain.CheckedBlock, last bool) error {
	if err := n.recheckMempool(reorg.Time, reorg.To, true, last); err != nil {
		return err
	}
	n.waiting.keepRemovedOwnTxs()
	n.waiting.keepUndoneAdoptedTxs(reorg.Time, batch)
	return nil
}
