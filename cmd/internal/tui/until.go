package tui

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge/verdict"
)

// condition is the flag --until, and what the last poll has shown of it.
type condition struct {
	depth   int64 // depth that all transactions must have on all nodes; 0 means that there is no condition
	named   bool  // whether the user has specified the transactions
	onlyNew bool  // the flag --only-new

	// the transactions that had the depth, or were ruled out, at the first poll; nil before that poll
	early map[chain.Hash]bool
	// those from before the start of the node that had the depth on it at the first poll; they decide nothing
	old map[chain.Hash]bool

	wasMet   bool    // whether each transaction had the depth when the last poll asked for it
	decided  bool    // whether each transaction has the depth or is ruled out
	worst    txClaim // the first that is ruled out, or else the one that has the depth on the fewest nodes
	wasEarly bool    // whether they all were decided at the first poll
	trouble  error   // why the last poll failed; nil if it succeeded
}

// txClaim is the claim on an awaited transaction.
type txClaim struct {
	id chain.Hash
	confirmation.Claim
}

func (c txClaim) isRuledOut() bool { return c.Outcome == verdict.RuledOut }

func (c txClaim) isWorseThan(other txClaim) bool {
	return !other.isRuledOut() && (c.isRuledOut() || c.Count.Have < other.Count.Have)
}

func (c *condition) goal() verdict.Goal {
	if c.depth == 0 {
		return verdict.Usual
	}
	return verdict.Goal{Depth: c.depth}
}

// record records the result of a poll: a scene, or the error.
func (c *condition) record(s *scene, trouble error) {
	c.decided, c.wasEarly = false, true
	c.trouble = trouble
	if trouble != nil {
		c.wasMet = false
		return
	}
	if c.early == nil {
		c.findEarly(s)
	}
	awaited := c.awaited(s)
	c.decided = c.depth > 0 && len(awaited) > 0
	for i, tx := range awaited {
		claim := txClaim{tx.ID, confirmation.ClaimOf(tx.Facts, c.goal()).WithoutFinality()}
		if i == 0 || claim.isWorseThan(c.worst) {
			c.worst = claim
		}
		c.decided = c.decided && isDecided(claim.Verdict)
		c.wasEarly = c.wasEarly && c.early[tx.ID]
	}
	// If a tip has moved during the poll, a reorganisation may have undone one transaction before the next was read.
	// The following poll shows that.
	isMet := c.decided && !c.worst.isRuledOut()
	if isMet && !c.wasMet && !haveSameTips(awaited) {
		c.decided = false
	}
	c.wasMet = isMet
}

// haveSameTips reports whether each node had the same tip in the answers about all transactions.
func haveSameTips(txs []sceneTx) bool {
	var first *nodeclient.Knowledge
	for _, tx := range txs {
		k := tx.Knowledge
		if k == nil {
			continue
		}
		first = cmp.Or(first, k)
		if !nodeclient.SameTips(&k.Agreement, &first.Agreement) {
			return false
		}
	}
	return true
}

func isDecided(v verdict.Verdict) bool { return v.Met || v.Outcome == verdict.RuledOut }

func (c *condition) findEarly(first *scene) {
	c.early, c.old = map[chain.Hash]bool{}, map[chain.Hash]bool{}
	for _, tx := range first.Txs {
		c.old[tx.ID] = tx.Earlier && tx.Cells[first.Viewpoint].Depth.Reaches(c.depth)
		if isDecided(verdict.Of(tx.Facts, c.goal())) {
			c.early[tx.ID] = true
		}
	}
}

// awaited returns the transactions that decide the condition. Unless the user has specified them, those that were
// decided before the start count only if there is no other, not even in the mempool.
func (c *condition) awaited(s *scene) []sceneTx {
	all := slices.DeleteFunc(slices.Clone(s.Txs), func(tx sceneTx) bool { return c.old[tx.ID] })
	later := slices.DeleteFunc(slices.Clone(all), func(tx sceneTx) bool { return c.early[tx.ID] })
	if c.named || len(later) == 0 && s.Status.Pool.Count == 0 {
		return all
	}
	return later
}

// earlyNote says that the condition was decided before the command started, or returns "".
func (c *condition) earlyNote() string {
	if !c.decided || !c.wasEarly {
		return ""
	}
	note := "this was already " + c.worst.Name() + " when watch started"
	if c.named {
		return note
	}
	return note + "; to await a later payment, give its id, or add --only-new"
}

// exitError returns the error with which the command ends, given the error that has ended it, if any. If there is a
// condition, the result is nil only if it holds.
func (c *condition) exitError(err error) error {
	switch {
	case c.depth == 0:
		return err
	case err != nil:
		return cmdutil.Unknown(err)
	case c.decided && c.worst.isRuledOut():
		return cmdutil.NegativeResult(c.worst.exclusionError())
	case c.decided:
		return nil
	case c.trouble != nil:
		return fmt.Errorf("%w; the node does not answer: %v", c.undecidedError(), c.trouble)
	}
	return c.undecidedError()
}

func (c txClaim) exclusionError() error {
	state := c.Name() + "; but"
	if !c.IsProven() {
		state = c.Reached() + ", but not ruled out yet; and"
	}
	return fmt.Errorf("%v is %s a bump or other rival may have paid the recipient: read `cairn help wallet-limits` before you pay again",
		c.id, state)
}

// undecidedError returns the error for a command that ends before the condition is decided, or nil if there is no
// condition. It reads only the field depth, which never changes.
func (c *condition) undecidedError() error {
	if c.depth == 0 {
		return nil
	}
	return cmdutil.Unknown(fmt.Errorf("interrupted before all transactions had depth %d on all nodes that count", c.depth))
}
