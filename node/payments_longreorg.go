package node

import (
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// routeBodies reads the blocks of a long reorg from the store, because they need not fit into memory.
type routeBodies struct {
	eachUndone      func(bodyVisitor) error             // visits the old branch, oldest block first
	eachApplied     func(bodyVisitor) error             // visits the new branch, oldest block first; must be called exactly once
	shallowPayments func() (map[chain.Hash]bool, error) // returns the payments that a short reorg could disconnect again
}

// A bodyVisitor is called for each block of a branch, until it returns an error.
type bodyVisitor func(chain.CheckedBlock) error

// followLongReorg updates the mempool once the store has reached the new tip of a long reorg. After the tip has moved,
// its result must be passed to endLongReorg.
//
// It returns the transactions of the old branch to the mempool in batches, oldest first, so that parents precede their
// children. Only the last batch meets the blocks of the new branch in the mempool, as in a short reorg. Of earlier
// batches, the node cannot tell a conflict from another reason to drop a transaction, so the Reorg omits their fates.
func (p *payments) followLongReorg(reorg *Reorg, bodies routeBodies) (lastBatch []chain.CheckedBlock, err error) {
	p.shown = &unconfirmed{p.pool.Snapshot(), slices.Clone(p.own)}
	defer func() { p.shown = nil }()
	if lastBatch, err = p.returnOlderPayments(reorg, bodies); err != nil {
		return nil, err
	}
	p.setAsidePayments(lastBatch)
	if err := p.confirmPayments(bodies); err != nil {
		return nil, err
	}
	if err := p.settlePayments(reorg, lastBatch, true); err != nil || len(lastBatch) == 0 {
		return nil, err
	}
	return lastBatch, p.rescuePayments(reorg, bodies) // only now, because each batch may have evicted transactions of earlier ones
}

// endLongReorg tries the own payments on top of the new tip, and returns the fates of the last batch's transactions.
func (p *payments) endLongReorg(now chain.Time, lastBatch []chain.CheckedBlock, out *Outcome) ([]mempool.Fate, error) {
	if err := p.retryOwnTxs(now, map[chain.Hash]bool{}, out); err != nil {
		return nil, err
	}
	return p.fatesOfUndoneTxs(lastBatch), nil
}

// withOldMempool calls query, which sees the mempool and the own payments as they were before the long reorg.
func (p *payments) withOldMempool(query func() error) error {
	if p.shown != nil {
		current := p.unconfirmed
		p.unconfirmed = *p.shown
		defer func() { p.unconfirmed = current }()
	}
	return query()
}

// returnOlderPayments returns all batches but the last to the mempool. Its result is the last one, oldest block first.
func (p *payments) returnOlderPayments(reorg *Reorg, bodies routeBodies) (batch []chain.CheckedBlock, err error) {
	bytes, txs := 0, 0
	err = bodies.eachUndone(func(b chain.CheckedBlock) error {
		if len(b.Txs()) == 0 {
			return nil
		}
		if bytes >= p.limits.strideBytes {
			p.setAsidePayments(batch)
			if err := p.settlePayments(reorg, batch, false); err != nil {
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

func (p *payments) setAsidePayments(batch []chain.CheckedBlock) {
	for _, b := range slices.Backward(batch) {
		p.pool.Undo(b)
	}
}

// confirmPayments removes the transactions of the new branch from the mempool.
func (p *payments) confirmPayments(bodies routeBodies) error {
	return bodies.eachApplied(func(b chain.CheckedBlock) error {
		p.pool.Confirm(b)
		if len(b.Txs()) > 0 && p.hasWaitingTxs() {
			p.removeConfirmed(idsOf([]chain.CheckedBlock{b}))
		}
		return nil
	})
}

// settlePayments returns a batch that was set aside to the mempool. After the last batch, it checks the whole mempool,
// because transactions in it may spend the coinbases of blocks that are in no batch.
func (p *payments) settlePayments(reorg *Reorg, batch []chain.CheckedBlock, last bool) error {
	if err := p.recheckMempool(reorg.Time, reorg.To, true, last); err != nil {
		return err
	}
	p.keepRemovedOwnTxs()
	p.keepUndoneAdoptedTxs(reorg.Time, batch)
	return nil
}
