package mempool

import (
	"cmp"
	"slices"

	"cairn/chain"
)

// Confirm removes the block's transactions from the pool, along with conflicting transactions and their descendants.
func (p *Pool) Confirm(b chain.CheckedBlock) {
	p.startMinFeeDecay()
	if len(p.entries)+len(p.disconnected.byID)+p.removedFates.count() == 0 {
		return // there is nothing to remove, as is usual during the initial sync
	}
	for _, tx := range b.Txs() {
		if !p.removeConfirmed(tx, b) {
			p.removeConflicts(tx, b.ID())
		}
	}
}

// removeConfirmed removes a transaction that a new block b confirms. It returns true if the transaction was in the
// pool, or in a block that the current reorg disconnected. The pool then contains no conflicting transactions, so the
// caller need not search for them.
func (p *Pool) removeConfirmed(tx chain.CheckedTx, b chain.CheckedBlock) bool {
	id := tx.ID()
	f := Fate{Reason: Confirmed, Block: b.ID()}
	if e, ok := p.entries[id]; ok {
		p.recordOutputOrigins(e, b.Block().Coinbase.Height)
		p.removeAndUnlink(e)
		p.recordRemovalReason(tx, e.own, f)
		return true
	}
	if l, ok := p.disconnected.remove(id); ok {
		p.replaceFate(tx, l.own, f)
		return true
	}
	if old, ok := p.removedFates.get(id); ok {
		p.replaceFate(tx, old.Own, f)
	}
	return false
}

func (p *Pool) removeConflicts(tx chain.CheckedTx, block chain.Hash) {
	f := Fate{Reason: Conflicted, By: tx.ID(), Block: block}
	if rivals := p.conflicting(tx); len(rivals) > 0 {
		p.removeWithFate(p.withDescendants(rivals...), f)
	}
	for i := range tx.Tx().Inputs {
		if l, ok := p.disconnected.spends[tx.Tx().Inputs[i].Prev]; ok {
			p.disconnected.remove(l.tx.ID())
			p.replaceFate(l.tx, l.own, f)
		}
	}
}

// disconnectedTxs holds transactions during a reorg: those from disconnected blocks, and those from the pool that
// depend on them.
type disconnectedTxs struct {
	blocks     [][]*disconnectedTx // transactions from disconnected blocks, newest block first
	dependents []*disconnectedTx   // transactions from the pool that depend on transactions from disconnected blocks
	byID       map[chain.Hash]*disconnectedTx
	spends     map[chain.OutPoint]*disconnectedTx
}

type disconnectedTx struct {
	tx        chain.CheckedTx
	added     chain.Time
	own       bool
	wasPooled bool // whether the transaction was in the pool, not in a disconnected block
	rank      int  // for transactions from the pool: higher than the rank of every ancestor
}

func (d *disconnectedTxs) add(l *disconnectedTx) *disconnectedTx {
	if d.byID == nil {
		d.byID, d.spends = map[chain.Hash]*disconnectedTx{}, map[chain.OutPoint]*disconnectedTx{}
	}
	d.byID[l.tx.ID()] = l
	for i := range l.tx.Tx().Inputs {
		d.spends[l.tx.Tx().Inputs[i].Prev] = l
	}
	return l
}

func (d *disconnectedTxs) remove(id chain.Hash) (*disconnectedTx, bool) {
	l, ok := d.byID[id]
	if !ok {
		return nil, false
	}
	delete(d.byID, id)
	for i := range l.tx.Tx().Inputs {
		delete(d.spends, l.tx.Tx().Inputs[i].Prev)
	}
	return l, true
}

// list returns all transactions, parents before children.
func (d *disconnectedTxs) list() (all []*disconnectedTx) {
	for _, block := range slices.Backward(d.blocks) {
		all = append(all, block...)
	}
	slices.SortStableFunc(d.dependents, func(x, y *disconnectedTx) int {
		return cmp.Or(cmp.Compare(x.rank, y.rank), x.tx.ID().Compare(y.tx.ID()))
	})
	return append(all, d.dependents...)
}

// Undo processes a block that a reorg disconnects. The block's transactions, and those in the pool that depend on its
// outputs, are set aside until Settle is called. Call Undo for the newest block first.
func (p *Pool) Undo(b chain.CheckedBlock) {
	heirs := p.spendersOf(b.CoinbaseID(), len(b.Block().Coinbase.Outputs))
	block := make([]*disconnectedTx, len(b.Txs()))
	for i, tx := range b.Txs() {
		heirs = append(heirs, p.spendersOf(tx.ID(), len(tx.Tx().Outputs))...)
		before, _ := p.confirmedFates.get(tx.ID())
		p.confirmedFates.deleteByID(tx.ID())
		block[i] = p.disconnected.add(&disconnectedTx{tx: tx, added: p.now, own: before.Own})
	}
	p.disconnected.blocks = append(p.disconnected.blocks, block)
	for _, e := range p.removeWithoutFate(p.withDescendants(heirs...)) {
		l := &disconnectedTx{tx: e.tx, added: e.added, own: e.own, wasPooled: true, rank: e.ancestors.Count}
		p.disconnected.dependents = append(p.disconnected.dependents, p.disconnected.add(l))
	}
}

// removeWithoutFate removes the listed entries from the pool without recording a fate. The list must be sorted so that
// parents come first, and include all descendants. Entries that have already left the pool are skipped.
func (p *Pool) removeWithoutFate(list []*entry) []*entry {
	list = slices.DeleteFunc(list, func(e *entry) bool { return p.entries[e.tx.ID()] != e })
	for _, e := range slices.Backward(list) {
		p.removeAndUnlink(e)
	}
	return list
}

// Settle ends a reorg. It puts the transactions that were set aside back into the pool. It omits those that the new
// branch confirms, and those that the function admit or the pool's own rules reject. The function admit should call
// chain.Admit with the new tip and the coins from the chain and the pool. Settle returns the accepted transactions,
// parents first. Fate returns what happened to the others.
func (p *Pool) Settle(now chain.Time, admit func(chain.CheckedTx) error) (back []chain.CheckedTx) {
	p.advanceTime(now)
	a := p.disconnected
	p.disconnected = disconnectedTxs{}
	for _, l := range a.list() {
		if a.byID[l.tx.ID()] != l {
			continue
		}
		if err := p.readmitDisconnected(l, admit); err != nil {
			p.recordReadmitFailure(l.tx, l.own, err)
		} else {
			back = append(back, l.tx)
		}
	}
	return back
}

func (p *Pool) readmitDisconnected(l *disconnectedTx, admit func(chain.CheckedTx) error) error {
	if err := admit(l.tx); err != nil {
		return err
	}
	if _, err := p.admit(newEntry(l.tx, l.added, l.own)); err != nil {
		return err
	}
	p.removedFates.deleteByID(l.tx.ID())
	if !l.wasPooled {
		p.journal.add(p.newJournalChange(l.tx, Fate{Reason: Returned}))
	}
	return nil
}

// recordReadmitFailure stores the fate of a transaction that was not accepted again. If one of its parents was replaced
// or conflicts with another transaction, the transaction gets the same fate as the parent.
func (p *Pool) recordReadmitFailure(tx chain.CheckedTx, own bool, why error) {
	for i := range tx.Tx().Inputs {
		f, ok := p.removedFates.get(tx.Tx().Inputs[i].Prev.Tx)
		if ok && f.By != (chain.Hash{}) {
			p.replaceFate(tx, own, Fate{Reason: f.Reason, By: f.By, Block: f.Block})
			return
		}
	}
	p.replaceFate(tx, own, Fate{Reason: Dropped, Why: why})
}

// Recheck passes every transaction in the pool to the function admit, parents first. It removes the transactions that
// this function rejects, along with their descendants, and returns them. Call Recheck if a reorg made the chain
// shorter, because coinbases may have become immature.
func (p *Pool) Recheck(now chain.Time, admit func(chain.CheckedTx) error) (out []chain.CheckedTx) {
	p.advanceTime(now)
	for _, e := range p.sortedEntries() {
		if p.entries[e.tx.ID()] != e {
			continue
		}
		if why := admit(e.tx); why != nil {
			out = append(out, p.removeWithFate(p.withDescendants(e), Fate{Reason: Dropped, Why: why})...)
		}
	}
	return out
}
