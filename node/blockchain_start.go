package node

import (
	"cmp"
	"errors"
	"fmt"

	"cairn/chain"
)

// start loads the chain that the last run has left in the store, and applies the fork choice to it.
func (bc *blockchain) start(now chain.Time, cfg *Config) error {
	tip, err := bc.store.Tip()
	if err != nil {
		return fmt.Errorf("read the tip: %w", err)
	}
	bc.tip = bc.tree.keep(storedEntry(tip, false))
	if err := bc.loadRecentEntries(); err != nil {
		return fmt.Errorf("read the recent blocks: %w", err)
	}
	if cfg.Interrupted != nil && bc.long.isolator != nil {
		if err := bc.rollBack(*cfg.Interrupted); err != nil {
			return err
		}
	}
	bc.prunedBelow = bc.windowStart()
	bc.rebuildCandidates()
	var out Outcome
	if cfg.Final != (chain.Hash{}) { // first, so that the node does not return to a heavier branch in the store
		if _, err := bc.finalize(now, cfg.Final, &out); err != nil {
			return err
		}
	}
	if err := bc.invalidateBlocks(now, cfg.RuledOut, &out); err != nil {
		return err
	}
	if bc.postponeLongReorg(cfg.Interrupted != nil) {
		return nil
	}
	return bc.activateBestChain(now, &out)
}

// rollBack returns the store to the tip that it had before a crash interrupted a long reorg. It ignores blocks that the
// store has lost since then, for example in a repair.
func (bc *blockchain) rollBack(p PendingReorg) error {
	from, err := bc.tree.get(p.From)
	if err != nil {
		return err
	}
	if from != nil && from.hasAllBodies() {
		bc.long.enter(reorgRunning, from)
		if err := bc.restoreStore(bc.tip, from); err != nil {
			return err
		}
		bc.tip = bc.tree.keep(from)
	}
	to, err := bc.tree.get(p.To)
	if to != nil && to.State.Beats(bc.tip.State) {
		bc.tree.keep(to) // the fork choice considers only entries in memory
	}
	return err
}

// postponeLongReorg reports whether start must leave the fork choice to the first Tick. By then, the driver answers
// queries, and has restored the mempool.
func (bc *blockchain) postponeLongReorg(wasInterrupted bool) bool {
	if bc.long.isolator == nil {
		return false
	}
	best := cmp.Or(bc.heaviestCandidate(), bc.tip)
	if !wasInterrupted {
		if _, _, err := bc.planReorg(best); !errors.Is(err, errLong) { // the fork choice will meet any other error again
			return false
		}
	}
	bc.long.enter(reorgPostponed, best)
	return true
}

// runPostponedReorg applies the fork choice if start has postponed that.
func (bc *blockchain) runPostponedReorg(now chain.Time, out *Outcome) error {
	if bc.long.state != reorgPostponed {
		return nil
	}
	if err := bc.activateBestChain(now, out); err != nil || bc.long.state != reorgPostponed {
		return err
	}
	return bc.long.end() // the reorg was short after all, so the record of the interrupted one is still there
}
