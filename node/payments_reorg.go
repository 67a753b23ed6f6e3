package node

import (
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// updateMempool updates the mempool after the tip has moved. It removes confirmed transactions, and adds the
// transactions from disconnected blocks. The returned fates say what happened to each transaction from a disconnected
// block.
func (p *payments) updateMempool(now chain.Time, plan *reorgPlan, out *Outcome) ([]mempool.Fate, error) {
	for _, s := range plan.undoSteps() {
		p.pool.Undo(s.Bodies[0])
	}
	for _, s := range plan.applySteps() {
		p.pool.Confirm(s.Bodies[0])
	}
	anyUndone := len(plan.undone) > 0
	shorter := len(plan.applied) < len(plan.undone)
	if err := p.recheckMempool(now, p.tip.best(), anyUndone, shorter); err != nil {
		return nil, err
	}
	p.keepRemovedOwnTxs()
	undone := bodiesOf(plan.undoSteps())
	slices.Reverse(undone)
	p.keepUndoneAdoptedTxs(now, undone)
	if p.hasWaitingTxs() {
		if err := p.retryOwnTxs(now, idsOf(bodiesOf(plan.applySteps())), out); err != nil {
			return nil, err
		}
	}
	return p.fatesOfUndoneTxs(undone), nil
}

func bodiesOf(steps []Step) (bodies []chain.CheckedBlock) {
	for _, s := range steps {
		bodies = append(bodies, s.Bodies[0])
	}
	return bodies
}

func idsOf(blocks []chain.CheckedBlock) map[chain.Hash]bool {
	ids := map[chain.Hash]bool{}
	for _, b := range blocks {
		for _, tx := range b.Txs() {
			ids[tx.ID()] = true
		}
	}
	return ids
}

// recheckMempool checks the transactions from disconnected blocks against the new tip, and returns the valid ones to
// the mempool. If the chain became shorter, it checks the whole mempool, because coinbases may have become immature.
func (p *payments) recheckMempool(now chain.Time, tip chain.State, anyUndone, shorter bool) error {
	var fault error
	admit := func(tx chain.CheckedTx) error {
		_, err := p.checkTxInputs(p.pool, tip, tx)
		if isInternal(err) {
			fault = err
		}
		return err
	}
	if anyUndone {
		p.pool.Settle(now, admit)
	}
	if shorter {
		p.pool.Recheck(now, admit)
	}
	return fault
}

func (p *payments) fatesOfUndoneTxs(undone []chain.CheckedBlock) (fates []mempool.Fate) {
	for _, b := range undone {
		for _, tx := range b.Txs() {
			fates = append(fates, p.fateOfUndoneTx(tx))
		}
	}
	return fates
}

// fateOfUndoneTx returns what happened to a transaction from a disconnected block.
func (p *payments) fateOfUndoneTx(tx chain.CheckedTx) mempool.Fate {
	if p.pool.Has(tx.ID()) {
		return mempool.Fate{Tx: tx, Reason: mempool.Returned}
	}
	if f, ok := p.pool.Fate(tx.ID()); ok {
		return f
	}
	return mempool.Fate{Tx: tx, Reason: mempool.Confirmed}
}
