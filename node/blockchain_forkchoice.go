package node

import (
	"encoding/binary"
	"slices"

	"cairn/chain"
)

// activateBestChain implements the fork choice: it switches to the valid branch with the most work among those that the
// node prefers to its tip, with a reorg if necessary. It then stores the blocks of side branches.
func (bc *blockchain) activateBestChain(now chain.Time, out *Outcome) error {
	for {
		best := bc.heaviestCandidate()
		if bc.tree.err != nil { // a candidate may have been dropped by mistake
			return bc.tree.err
		}
		if best == nil {
			break
		}
		if _, err := bc.moveTip(now, best, out); err != nil { // if a block was invalid, the loop tries the next branch
			return err
		}
	}
	if err := bc.storeSideAndInvalidBlocks(); err != nil {
		return err
	}
	bc.limitStoredEntries()
	return nil
}

// heaviestCandidate drops the candidates that cannot replace the tip. Of the rest, it returns the one with the most
// work, or nil if none is left. With equal work, the one that was completed first wins, so that a miner cannot displace
// a block with one that it mined later.
func (bc *blockchain) heaviestCandidate() *entry {
	bc.candidates = slices.DeleteFunc(bc.candidates, func(e *entry) bool {
		return !e.valid() || !bc.prefersToTip(e) || !bc.containsFinalBlock(e)
	})
	if len(bc.candidates) == 0 {
		return nil
	}
	best := bc.candidates[0]
	for _, e := range bc.candidates[1:] {
		equalWork := e.State.Work.Cmp(best.State.Work) == 0
		if e.heavier(best) || (equalWork && e.completedBefore(best)) {
			best = e
		}
	}
	return best
}

// prefersToTip reports whether the node would leave its tip for the branch that ends at e. That branch must beat the
// tip, or win a random tie with it.
func (bc *blockchain) prefersToTip(e *entry) bool {
	if e.State.Beats(bc.tip.State) {
		return true
	}
	if !bc.randomTies {
		return false // in a tie, the node stays on its branch
	}
	drawsLower := bc.tieBreakNumber(e).Compare(bc.tieBreakNumber(bc.tip)) < 0
	return drawsLower && !bc.hasBetterBranch(e) // it is no tie if the tip or a third branch beats e
}

// tieBreakNumber returns the number that this node draws for a block. Of several branches that tie, the one with the
// lowest number wins, so each has the same chance, in whatever order they arrive (Eyal and Sirer, 2014).
func (bc *blockchain) tieBreakNumber(e *entry) chain.Hash {
	id := e.id()
	return chain.SumHash(binary.LittleEndian.AppendUint64(id[:], bc.tieSeed))
}

func (bc *blockchain) setRandomTies(random bool) { bc.randomTies = random }

// hasBetterBranch reports whether the fork choice would prefer another complete branch to the one that ends at e.
func (bc *blockchain) hasBetterBranch(e *entry) bool {
	if bc.tip.State.Beats(e.State) || !bc.containsFinalBlock(e) { // the usual case, which is quick to check
		return true
	}
	for _, o := range bc.tree.m {
		if o.hasAllBodies() && o.valid() && o.State.Beats(e.State) && bc.containsFinalBlock(o) {
			return true
		}
	}
	return false
}

// completedBefore reports whether e was completed before o. Blocks that were already complete when the node started are
// ordered by id.
func (e *entry) completedBefore(o *entry) bool {
	if e.seq != o.seq {
		return e.seq < o.seq
	}
	return e.id().Compare(o.id()) < 0
}

// The functions below apply the fork choice to old blocks again. That is necessary after a crash, and whenever
// validators or the user have overridden it.

// reapplyForkChoice applies the fork choice after the node has switched to a branch that may have less work.
func (bc *blockchain) reapplyForkChoice(now chain.Time, out *Outcome) error {
	bc.prunedBelow = min(bc.prunedBelow, bc.windowStart())
	bc.rebuildCandidates()
	return bc.activateBestChain(now, out)
}

// rebuildCandidates rebuilds the list of candidates. These are all complete entries in the tree that beat the tip.
func (bc *blockchain) rebuildCandidates() {
	bc.candidates = nil
	for _, e := range bc.tree.m {
		if e.hasAllBodies() && e.State.Beats(bc.tip.State) {
			bc.candidates = append(bc.candidates, e)
		}
	}
}

// heaviestValid returns the heaviest of the complete, valid and allowed entries, or parent if none of them is heavier
// than parent.
func (bc *blockchain) heaviestValid(parent *entry) *entry {
	best := parent
	for _, e := range bc.tree.m {
		if e.hasAllBodies() && e.valid() && (e.heavier(best) || !best.heavier(e) && best != parent && e.completedBefore(best)) &&
			bc.containsFinalBlock(e) {
			best = e
		}
	}
	return best
}

// chooseAmongStored loads the stored blocks that have more work than e, and applies the fork choice. That also marks
// those that build on an invalidated block, and limits their number.
func (bc *blockchain) chooseAmongStored(now chain.Time, e *entry, out *Outcome) error {
	if err := bc.loadEntriesHeavierThan(e); err != nil {
		return err
	}
	return bc.reapplyForkChoice(now, out)
}

// recoverMissedBranch applies the fork choice to the whole store, because a complete block beats the tip. That happens
// if a crash has prevented the switch to a branch that ends below the heights which New loads.
func (bc *blockchain) recoverMissedBranch(now chain.Time, e *entry, out *Outcome) error {
	if !e.valid() || !bc.containsFinalBlock(e) {
		return nil
	}
	if ruledOut, err := bc.buildsOnInvalidated(e); err != nil || ruledOut {
		return err
	}
	return bc.chooseAmongStored(now, bc.tip, out)
}
