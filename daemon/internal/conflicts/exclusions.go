package conflicts

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/txstate"
	"cairn/daemon/internal/eventloop"
)

// exclusions collects everything that excludes a transaction from some branch. That may be thousands of rewards and
// conflicts, too many to check against each tip in the event loop.
type exclusions struct {
	conflicts []converge.Conflict // the nearest rival first
	rewards   []reward

	rivals map[chain.Hash]bool // the transactions in conflicts
}

// A reward is a coinbase that the transaction is or descends from.
type reward struct {
	height uint64
	blocks []chain.Hash // the blocks that contain it; at least one
}

// atOnce is the maximum number of exclusions that are checked in a single call to the event loop.
const atOnce = 64

func newExclusions() exclusions { return exclusions{rivals: map[chain.Hash]bool{}} }

// addReward adds a coinbase. It ignores a transaction that no block contains.
func (ex *exclusions) addReward(l *ledger, id chain.Hash) error {
	blocks, err := l.blocksOf(id)
	if err != nil || len(blocks) == 0 {
		return err
	}
	e, err := l.now.Entry(blocks[0])
	ex.rewards = append(ex.rewards, reward{e.State.Height, blocks})
	return err
}

// addRivals adds the other transactions, in blocks on any branch, that spend a coin of tx. If the search has
// found as many as it may look up coins, addRivals returns txstate.ErrTooDeep.
func (ex *exclusions) addRivals(l *ledger, id chain.Hash, tx *chain.Tx) error {
	for _, in := range tx.Inputs {
		spenders, err := l.now.Spenders(in.Prev)
		if err != nil {
			return err
		}
		for _, by := range spenders {
			if by == id || ex.rivals[by] {
				continue
			}
			if err := ex.addRival(l, by); err != nil {
				return err
			}
		}
	}
	return nil
}

func (ex *exclusions) addRival(l *ledger, by chain.Hash) error {
	if len(ex.conflicts) >= txstate.SearchLimits.Coins {
		return txstate.ErrTooDeep
	}
	ex.rivals[by] = true
	blocks, err := l.blocksOf(by)
	for _, b := range blocks {
		ex.conflicts = append(ex.conflicts, converge.Conflict{Block: b, By: by})
	}
	return err
}

// deciding returns a few conflicts and rewards that give the same depths as all of them, at the given tips and at their
// ancestors.
func (ex *exclusions) deciding(loop *eventloop.Loop, tips []chain.Hash) (conflicts []converge.Conflict, rewards [][]chain.Hash, err error) {
	conflicts, err = firstAndDeepest(loop, tips, ex.conflicts, func(c converge.Conflict) converge.Where {
		return converge.Where{Conflicts: []converge.Conflict{c}}
	})
	if err != nil {
		return nil, nil, err
	}
	if rewards, err = newestOfEachRun(loop, ex.rewards); err != nil {
		return nil, nil, err
	}
	rewards, err = firstAndDeepest(loop, tips, rewards, func(blocks []chain.Hash) converge.Where {
		return converge.Where{Rewards: [][]chain.Hash{blocks}}
	})
	return conflicts, rewards, err
}

// firstAndDeepest returns, in their order, the exclusions that are the first or the deepest on the branch of some tip.
// A report names the first, and the deepest decides the verdict.
func firstAndDeepest[T any](loop *eventloop.Loop, tips []chain.Hash, list []T, where func(T) converge.Where) (kept []T, _ error) {
	isKept := make([]bool, len(list))
	for _, tip := range tips {
		depths := make([]int64, len(list))
		err := eachInLoop(loop, len(list), func(n eventloop.Chain, i int) { depths[i] = converge.TxAgainst(n, tip, where(list[i])) })
		if err != nil {
			return nil, err
		}
		if first := slices.IndexFunc(depths, func(d int64) bool { return d > 0 }); first >= 0 {
			isKept[first] = true
			isKept[slices.Index(depths, slices.Max(depths))] = true
		}
	}
	for i, item := range list {
		if isKept[i] {
			kept = append(kept, item)
		}
	}
	return kept, nil
}

// newestOfEachRun sorts the rewards, and returns the blocks of those that the next newer one does not build on. A
// branch that excludes a block excludes its descendants at the same depth, so the others add nothing. Usually one
// reward remains, but a payment may spend rewards of several branches.
func newestOfEachRun(loop *eventloop.Loop, rewards []reward) (kept [][]chain.Hash, _ error) {
	slices.SortStableFunc(rewards, func(a, b reward) int { return cmp.Compare(b.height, a.height) })
	err := eachInLoop(loop, len(rewards), func(n eventloop.Chain, i int) {
		if i == 0 || !rewards[i-1].buildsOn(n, rewards[i]) {
			kept = append(kept, rewards[i].blocks)
		}
	})
	return kept, err
}

// buildsOn reports whether each branch that contains r also contains an older reward.
func (r reward) buildsOn(n eventloop.Chain, older reward) bool {
	return !slices.ContainsFunc(r.blocks, func(b chain.Hash) bool {
		return !converge.OfTx(n, b, converge.Where{Blocks: older.blocks}).Reaches(1)
	})
}

// eachInLoop calls f in the event loop for each index below count, and lets the loop do other work in between.
func eachInLoop(loop *eventloop.Loop, count int, f func(n eventloop.Chain, i int)) error {
	for start := 0; start < count; start += atOnce {
		err := loop.Look(func(v eventloop.View) {
			for i := start; i < min(start+atOnce, count); i++ {
				f(v.Chain(), i)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
