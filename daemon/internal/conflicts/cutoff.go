package conflicts

import (
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/txstate"
	"cairn/converge/verdict"
	"cairn/daemon/internal/eventloop"
)

// A cutoff is a ledger for the search of one transaction, which it ends early if a stale reward decides.
//
// The ancestors of a valid payment are on one branch. A tip that excludes one of its rewards does so with all blocks
// since the fork, and no rival can be deeper. Further ancestors could only name a rival.
type cutoff struct {
	*ledger
	own  chain.Hash   // our tip
	open []chain.Hash // the tips that the reward must exclude

	examined  int
	newest    reward // among the examined rewards that only one block contains; it excludes the most branches
	isReached bool
}

// cutoffInterval is the number of examined transactions between two checks of the reward.
const cutoffInterval = 1000

// Place skips the look-up once the search has ended, because Examine then refuses the transaction anyway.
func (c *cutoff) Place(id chain.Hash) (txstate.Place, error) {
	if c.isReached {
		return txstate.Place{}, nil
	}
	return c.ledger.Place(id)
}

// Examine returns txstate.ErrTooDeep once the search has ended.
func (c *cutoff) Examine(id chain.Hash) (*chain.Tx, error) {
	if c.isReached {
		return nil, txstate.ErrTooDeep
	}
	tx, err := c.ledger.Examine(id)
	if err != nil {
		return nil, err
	}
	if r, isReward := c.rewardOf(id); isReward && len(r.blocks) == 1 && r.height > c.newest.height {
		c.newest = r
	}
	c.examined++
	if c.examined%cutoffInterval == 0 && c.newest.blocks != nil {
		c.isReached, err = eventloop.Read(c.loop, c.rewardDecides)
	}
	return tx, err
}

// rewardDecides reports whether the newest reward excludes the transaction from all open tips.
func (c *cutoff) rewardDecides(v eventloop.View) bool {
	where := converge.Where{Rewards: [][]chain.Hash{c.newest.blocks}}
	return !slices.ContainsFunc(c.open, func(tip chain.Hash) bool {
		if tip == c.own { // side blocks are not validated, so a deeper exclusion may exist and rule the payment out
			return converge.TxAgainst(v.Chain(), tip, where) < verdict.UsualDepth
		}
		return converge.OfTx(indexed{v.Chain(), c.now}, tip, where).N != converge.Off
	})
}
