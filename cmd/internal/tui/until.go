package tui

import (
	"fmt"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/verdict"
)

// condition is the flag --until, and what the last poll has shown of it.
type condition struct {
	depth int64 // depth that all transactions must have on all nodes; 0 means that there is no condition

	decided  bool  // whether each transaction has the depth or is ruled out
	ruledOut bool  // whether one of them is ruled out
	trouble  error // why the last poll failed; nil if it succeeded
}

func (c *condition) goal() verdict.Goal {
	if c.depth == 0 {
		return verdict.Usual
	}
	return verdict.Goal{Depth: c.depth}
}

// recordPollAndCheckDone records the result of a poll, and reports whether the command is done.
func (c *condition) recordPollAndCheckDone(txs []verdict.Facts, trouble error) bool {
	c.decided = c.depth > 0 && len(txs) > 0 && trouble == nil
	c.ruledOut = false
	c.trouble = trouble
	for _, facts := range txs {
		switch v := verdict.Of(facts, c.goal()); {
		case v.Outcome == verdict.RuledOut:
			c.ruledOut = true
		case !v.Met:
			c.decided = false
		}
	}
	return c.decided
}

// exitError returns the error with which the command ends, given the error that has ended it, if any. If there is a
// condition, the result is nil only if it holds.
func (c *condition) exitError(err error) error {
	switch {
	case c.depth == 0:
		return err
	case err != nil:
		return cmdutil.Unknown(err)
	case c.decided && c.ruledOut:
		return cmdutil.NegativeResult(fmt.Errorf("a transaction is ruled out, so it will not reach depth %d", c.depth))
	case c.decided:
		return nil
	case c.trouble != nil:
		return fmt.Errorf("%w; the node does not answer: %v", c.undecidedError(), c.trouble)
	}
	return c.undecidedError()
}

// undecidedError returns the error for a command that ends before the condition is decided, or nil if there is no
// condition. It reads only the field depth, which never changes.
func (c *condition) undecidedError() error {
	if c.depth == 0 {
		return nil
	}
	return cmdutil.Unknown(fmt.Errorf("interrupted before all transactions had depth %d on all nodes", c.depth))
}
