package node

import (
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
)

// moveTip makes target the tip. If a block on the way to target is invalid, moveTip marks that block and leaves the
// tip unchanged.
func (bc *blockchain) moveTip(now chain.Time, target *entry, out *Outcome) (moved bool, err error) {
	plan, valid, err := bc.planReorg(target)
	if errors.Is(err, errLong) {
		return bc.reorgInStrides(now, target, out)
	}
	if err != nil || !valid {
		return false, err
	}
	if err := bc.commitReorg(now, &plan, out); err != nil {
		return false, err
	}
	out.Moved, out.Fees = true, true
	return true, nil
}

// reorgPlan lists the blocks to disconnect and to connect to get from the tip to another block. They are checked on
// an overlay over the UTXO set; the plan does not change the store until it is committed.
type reorgPlan struct {
	fork    *entry
	undone  []*entry // blocks to disconnect, newest first
	applied []*entry // blocks to connect, oldest first
	steps   []Step   // one for each block: first for those in undone, then for those in applied
	loaded  int      // size in bytes of the bodies in steps that were read from the store
}

func (p *reorgPlan) undoSteps() []Step { return p.steps[:len(p.undone)] }

func (p *reorgPlan) applySteps() []Step { return p.steps[len(p.undone):] }

// planReorg prepares the reorg from the tip to target, without changing the store. It disconnects the blocks of the old
// branch and connects those of the new one, on an overlay over the UTXO set. It returns false if the new branch
// contains an invalid block. If the store is an Isolator, it returns errLong for a reorg that is too deep or too large.
func (bc *blockchain) planReorg(target *entry) (p reorgPlan, valid bool, err error) {
	if p.fork, err = bc.findFork(target); err != nil {
		return p, false, err
	}
	if p.undone, err = bc.tree.entriesBetween(p.fork, bc.tip); err != nil {
		return p, false, err
	}
	slices.Reverse(p.undone)
	if p.applied, err = bc.tree.entriesBetween(p.fork, target); err != nil {
		return p, false, err
	}
	if bc.propagateInvalidation(p.fork, p.applied) { // the user has invalidated a block on the way to target
		return p, false, nil
	}
	blocks := len(p.undone) + len(p.applied)
	coins := chain.Overlay{Expect: min(blocks, minBatch)} // reserve memory for at most a small batch of blocks
	if err := bc.planBlockDisconnects(&p, &coins); err != nil {
		return p, false, err
	}
	valid, err = bc.planBlockConnects(&p, &coins)
	return p, valid, err
}

// findFork returns the last block that the best chain and the branch of target have in common, or errLong.
func (bc *blockchain) findFork(target *entry) (*entry, error) {
	var lowest uint64
	if top := max(bc.tip.State.Height, target.State.Height); bc.long.isolator != nil && top > bc.limits.shortBlocks {
		lowest = top - bc.limits.shortBlocks
	}
	return bc.tree.commonAncestor(bc.tip, target, lowest)
}

func (bc *blockchain) checkPlanSize(p *reorgPlan) error {
	if bc.long.isolator != nil && p.loaded > bc.limits.shortBytes {
		return errLong
	}
	return nil
}

// planBlockDisconnects adds the steps that disconnect the old branch.
func (bc *blockchain) planBlockDisconnects(p *reorgPlan, coins *chain.Overlay) error {
	for above, e := range p.undone {
		if err := bc.planBlockDisconnect(p, e, coins); err != nil {
			return err
		}
		if bc.long.isolator != nil && above >= bc.limits.settled && len(p.steps[above].Bodies[0].Txs()) > 0 {
			return errLong // only a long reorg keeps the payments that the node no longer knows as its user's
		}
		if err := bc.checkPlanSize(p); err != nil {
			return err
		}
	}
	return nil
}

// planBlockDisconnect adds the step that disconnects e, which is the inverse of the changes that e made to the coins.
func (bc *blockchain) planBlockDisconnect(p *reorgPlan, e *entry, coins *chain.Overlay) error {
	b, err := bc.store.Body(e.id())
	if err != nil {
		return fmt.Errorf("undo block %v: %w", e.id(), err)
	}
	d, err := bc.store.Diff(b)
	if err != nil {
		return fmt.Errorf("undo block %v: %w", e.id(), err)
	}
	p.steps = append(p.steps, Step{Bodies: []chain.CheckedBlock{b}, Tip: e.parentID(), Undo: true, Diff: d.Inverse()})
	p.loaded += b.Size()
	coins.Apply(d.Inverse())
	return nil
}

// planBlockConnects adds the steps that connect the new branch. If a block breaks a rule, planBlockConnects marks it
// and its descendants as invalid, and returns false.
func (bc *blockchain) planBlockConnects(p *reorgPlan, coins *chain.Overlay) (valid bool, err error) {
	for _, e := range p.applied {
		err := bc.planBlockConnect(p, e, coins)
		if violation, ok := errors.AsType[*chain.RuleError](err); ok {
			// markInvalid reaches only descendants in memory. If it missed the end of the branch, the fork choice would
			// select that again and again.
			bc.tree.putMissing(p.applied)
			bc.markInvalid(e, violation)
			return false, nil
		}
		if err != nil {
			return false, err
		}
		if err := bc.checkPlanSize(p); err != nil {
			return false, err
		}
	}
	return true, nil
}

// planBlockConnect adds the step that connects e. If the block is invalid, the error is a *chain.RuleError.
func (bc *blockchain) planBlockConnect(p *reorgPlan, e *entry, coins *chain.Overlay) error {
	if !e.valid() { // after a crash, a parent may be marked as invalid while its descendants are not
		return &chain.RuleError{Kind: chain.BadParent, Detail: "already marked as invalid"}
	}
	if step := bc.sharedConnectStep(e.id()); step != nil {
		p.addConnectStep(e, *step)
		if e != p.applied[len(p.applied)-1] {
			coins.Apply(step.Diff)
		}
		return nil
	}
	parent, err := bc.tree.requireEntry(e.parentID())
	if err != nil {
		return err
	}
	return bc.planCheckedConnect(p, parent, e, coins)
}

// planCheckedConnect checks a block against the coins in the overlay and the store, and adds the step that connects it.
func (bc *blockchain) planCheckedConnect(p *reorgPlan, parent, e *entry, coins *chain.Overlay) error {
	b, err := bc.tree.body(e)
	if err != nil {
		return fmt.Errorf("apply block %v: %w", e.id(), err)
	}
	found, err := coins.Find(b.Needs(), bc.unspentCoins)
	if err != nil {
		return fmt.Errorf("read coins: %w", err)
	}
	_, diff, err := chain.Connect(bc.p, parent.State, b, found)
	if err != nil {
		return err
	}
	p.addConnectStep(e, Step{Entries: []Entry{e.snapshot()}, Bodies: []chain.CheckedBlock{b}, Tip: e.id(), Diff: diff})
	coins.Apply(diff)
	return nil
}

// unspentCoins returns those of the wanted coins that are unspent at the store's tip. During a long reorg, the
// mempool's cache of coins describes another tip.
func (bc *blockchain) unspentCoins(want []chain.OutPoint) ([]*chain.Coin, error) {
	if bc.long.state == reorgRunning {
		return bc.store.Coins(want)
	}
	return bc.payments.recallCoins(want)
}

// addConnectStep adds the step that connects e to the plan.
func (p *reorgPlan) addConnectStep(e *entry, step Step) {
	if e.stored {
		step.Entries = nil
		p.loaded += step.Bodies[0].Size()
	}
	p.steps = append(p.steps, step)
}

// commitReorg writes a plan to the store and moves the tip. After a crash during Commit, the stored tip is the old
// one, the new one, or one in between. All of these are valid, and the restarted node continues from there.
func (bc *blockchain) commitReorg(now chain.Time, p *reorgPlan, out *Outcome) error {
	if err := bc.store.Commit(p.steps...); err != nil {
		return fmt.Errorf("commit %d blocks: %w", len(p.steps), err)
	}
	from, to := bc.tip, p.fork
	for i, e := range p.applied {
		bc.tree.markStored(e)
		bc.tree.noteChild(e)
		bc.countConnected(&p.applySteps()[i].Bodies[0])
		to = e
	}
	bc.tip = bc.tree.keep(to)
	bc.side.countMoves(p.steps)
	fates, err := bc.payments.updateMempool(now, p, out)
	if err != nil {
		return err
	}
	r := Reorg{Time: now, From: from.State, To: bc.tip.State, Fork: p.fork.State, Fates: fates}
	if len(p.undone) > 0 {
		r.listBlocks(p)
	}
	bc.afterTipMoved(&r, &p.steps[0].Bodies[0], out)
	return nil
}

func (bc *blockchain) countConnected(b *chain.CheckedBlock) {
	bc.connected.blocks++
	bc.connected.txs += uint64(len(b.Txs()))
}

// afterTipMoved ends every move of the tip. If the move has disconnected blocks, oldTip is the body of the first one.
func (bc *blockchain) afterTipMoved(r *Reorg, oldTip *chain.CheckedBlock, out *Outcome) {
	if r.From.Work.Cmp(r.To.Work) > 0 { // true only after a random tie, or if a final block or the user has overridden the fork choice
		bc.listener.tipLostWork()
	}
	if r.Depth() > 0 {
		bc.reorgs.add(*r)
		bc.listener.branchAbandoned(r.Time, oldTip.Announce(), out)
	}
	bc.evictOldEntries()
}
