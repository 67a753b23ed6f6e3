package node

import (
	"errors"
	"maps"
	"slices"

	"cairn/chain"
)

// These errors say why Invalidate or Reconsider did nothing.
var (
	ErrGenesis   = errors.New("the genesis stays: without it there is no chain")
	ErrNoBody    = errors.New("its body is not here: it cannot be on our chain")
	ErrCondemned = errors.New("it breaks a rule, and rules do not change")
)

// ErrRuledOut is the reason for ignoring blocks that build on an invalidated block.
var ErrRuledOut = errors.New("a user invalidated its branch")

// invalidate excludes a block and its descendants from the fork choice, until reconsider is called. If the best chain
// contains the block, the tip moves to the heaviest branch without it. See Node.Invalidate.
func (bc *blockchain) invalidate(now chain.Time, id chain.Hash) (Outcome, error) {
	var out Outcome
	e, err := bc.tree.get(id)
	if err != nil {
		return out, err
	}
	if why := bc.checkCanInvalidate(e); why != nil {
		return Outcome{Disposition: Ignore, Why: why}, nil
	}
	if bc.invalidated[id] || e.Status == Condemned {
		return out, nil
	}
	err = bc.invalidateBlocks(now, []chain.Hash{id}, &out)
	return out, err
}

func (bc *blockchain) checkCanInvalidate(e *entry) error {
	switch {
	case e == nil:
		return ErrUnknown
	case e.State.Height == 0:
		return ErrGenesis
	case e.Status == HeaderOnly:
		return ErrNoBody
	case bc.isFinal(e):
		return ErrFinal
	}
	return nil
}

// reconsider reverses invalidate for a block, its ancestors and its descendants. See Node.Reconsider.
func (bc *blockchain) reconsider(now chain.Time, id chain.Hash) (Outcome, error) {
	var out Outcome
	e, err := bc.tree.get(id)
	switch {
	case err != nil:
		return out, err
	case e == nil:
		return Outcome{Disposition: Ignore, Why: ErrUnknown}, nil
	case e.Status == Condemned:
		return Outcome{Disposition: Ignore, Why: ErrCondemned}, nil
	}
	still, err := bc.unrelatedInvalidated(e)
	if err != nil {
		return out, err
	}
	if err := bc.loadEntriesHeavierThan(bc.tip); err != nil {
		return out, err
	}
	var back []*entry
	for id := range bc.tree.invalidated {
		if m := bc.tree.m[id]; m != nil {
			m.invalidated = false
			back = append(back, m)
		}
	}
	clear(bc.tree.invalidated)
	clear(bc.invalidated)
	bc.rebuildCandidates()
	if err := bc.invalidateBlocks(now, still, &out); err != nil {
		return out, err
	}
	if err = bc.activateBestChain(now, &out); err != nil {
		return out, err
	}
	err = bc.restorePreviousTip(now, back, &out)
	return out, err
}

// restorePreviousTip returns to the tip that the node had before Invalidate. This is the restored block that was
// completed first, if it was completed before the current tip and no branch beats it.
func (bc *blockchain) restorePreviousTip(now chain.Time, back []*entry, out *Outcome) error {
	first := bc.tip
	for _, e := range back {
		if e.hasAllBodies() && e.valid() && e.seq < first.seq && !bc.hasBetterBranch(e) {
			first = e
		}
	}
	if first == bc.tip {
		return nil
	}
	return bc.switchTip(now, first, out)
}

// prefer lets a block win a tie, as if it had been completed first. See Node.Prefer.
func (bc *blockchain) prefer(now chain.Time, id chain.Hash) (Outcome, error) {
	var out Outcome
	e, err := bc.tree.get(id)
	switch {
	case err != nil:
		return out, err
	case e == nil:
		return Outcome{Disposition: Ignore, Why: ErrUnknown}, nil
	case !e.hasAllBodies() || bc.tip.State.Beats(e.State):
		return out, nil
	case bc.tip.heavier(e): // a block that is not in memory may beat e, although it does not beat the tip
		if err := bc.chooseAmongStored(now, e, &out); err != nil {
			return out, err
		}
	}
	if e.id() == bc.tip.id() || !e.valid() || bc.hasBetterBranch(e) {
		return out, nil
	}
	err = bc.switchTip(now, e, &out)
	return out, err
}

// switchTip makes target the tip, although the fork choice does not prefer it.
func (bc *blockchain) switchTip(now chain.Time, target *entry, out *Outcome) error {
	moved, err := bc.moveTip(now, target, out)
	if err == nil && !moved { // a block on that branch turned out to be invalid; activateBestChain records this in the store
		return bc.activateBestChain(now, out)
	}
	return err
}

// ruledOut returns the ids of the blocks that were passed to invalidate, in ascending order.
func (bc *blockchain) ruledOut() (ids []chain.Hash) {
	return slices.SortedFunc(maps.Keys(bc.invalidated), chain.Hash.Compare)
}

// unrelatedInvalidated returns the invalidated blocks that are neither ancestors nor descendants of e.
func (bc *blockchain) unrelatedInvalidated(e *entry) (ids []chain.Hash, err error) {
	for _, id := range bc.ruledOut() {
		r, err := bc.tree.get(id)
		if err != nil {
			return nil, err
		}
		if r == nil {
			continue
		}
		fork, err := bc.tree.commonAncestor(r, e, 0)
		if err != nil {
			return nil, err
		}
		if fork.id() != r.id() && fork.id() != e.id() {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// buildsOnInvalidated reports whether e or an ancestor was passed to Invalidate. Unlike e.invalidated, the result does
// not depend on which entries were in memory then.
func (bc *blockchain) buildsOnInvalidated(e *entry) (bool, error) {
	for id := range bc.invalidated {
		bad, err := bc.tree.requireEntry(id)
		if err != nil {
			return false, err
		}
		at, err := bc.tree.ancestor(e, bad.State.Height)
		if err != nil {
			return false, err
		}
		if at.id() == id {
			return true, nil
		}
	}
	return false, nil
}

// invalidateBlocks marks blocks as invalid, and skips unknown ones. If the tip builds on one of them, the node switches
// to another branch. If a crash prevents the commit, the store keeps the old tip, and the driver must call Invalidate
// again.
func (bc *blockchain) invalidateBlocks(now chain.Time, ids []chain.Hash, out *Outcome) error {
	for _, id := range ids {
		e, err := bc.tree.get(id)
		if err != nil {
			return err
		}
		if bc.checkCanInvalidate(e) != nil {
			continue
		}
		set(&bc.invalidated, id, true)
		best, err := bc.tree.isOnBestChain(e)
		if err != nil {
			return err
		}
		if !best {
			bc.markInvalidated(e)
			continue
		}
		if err := bc.disconnectBlocksFrom(now, e, out); err != nil {
			return err
		}
	}
	return nil
}

// disconnectBlocksFrom disconnects e, which is on the best chain, and all blocks after it. It then switches to the
// heaviest branch without e.
func (bc *blockchain) disconnectBlocksFrom(now chain.Time, e *entry, out *Outcome) error {
	parent, err := bc.tree.requireEntry(e.parentID())
	if err != nil {
		return err
	}
	if err := bc.loadEntriesHeavierThan(parent); err != nil {
		return err
	}
	bc.markInvalidated(e)
	for moved := false; !moved; { // if a block was invalid, the loop tries the next branch
		if moved, err = bc.moveTip(now, bc.heaviestValid(parent), out); err != nil {
			return err
		}
	}
	return bc.reapplyForkChoice(now, out)
}

// markInvalidated marks an entry and its descendants as invalidated. It removes those that are not in the store;
// peers will send them again if necessary.
func (bc *blockchain) markInvalidated(e *entry) {
	if m := bc.tree.m[e.id()]; m != nil {
		e = m
	}
	family := []*entry{e}
	for i := 0; i < len(family); i++ {
		family = append(family, family[i].children...)
	}
	for _, d := range slices.Backward(family) {
		d.invalidated, d.reason = true, ErrRuledOut
		if d.stored {
			set(&bc.tree.invalidated, d.id(), true)
			continue
		}
		d.Status = HeaderOnly
		bc.removeEntry(d)
	}
}

// propagateInvalidation reports whether a block in branch was invalidated, or builds on an invalidated one. If so, it
// marks the descendants of that block again, because entries lose the mark when they are removed from memory.
func (bc *blockchain) propagateInvalidation(fork *entry, branch []*entry) bool {
	i := slices.IndexFunc(branch, func(e *entry) bool { return e.invalidated })
	if fork.invalidated && len(branch) > 0 {
		i = 0
	}
	if i < 0 {
		return false
	}
	bc.tree.putMissing(branch[i:])
	bc.markInvalidated(branch[i])
	for _, e := range branch[i:] {
		bc.candidates = slices.DeleteFunc(bc.candidates, func(c *entry) bool { return c.id() == e.id() })
	}
	return true
}
