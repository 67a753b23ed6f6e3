package rpc

import (
	"strings"

	"cairn/internal/advice"
)

// suggested completes a command line, so that it reaches this node. The result may reveal the data directory, so
// requests that need no password never get it.
func (c *call) suggested(line string) string {
	if c.suggest == nil || !httpRequestOf(c.ctx).authorized {
		return line
	}
	return c.suggest(line)
}

// nodeFlags returns the flags that select this node.
func (c *call) nodeFlags() string {
	const anyCommand = "cairn status"
	return strings.TrimPrefix(c.suggested(anyCommand), anyCommand)
}

// selectThisNode makes the commands of a cause reach this node. The cause may be nil.
func (c *call) selectThisNode(s *Stall) *Stall {
	if s == nil {
		return nil
	}
	s.Text, s.NodeFlags = advice.Rewrite(s.Text, c.suggested), c.nodeFlags()
	for i, line := range s.Commands {
		s.Commands[i] = c.suggested(line)
	}
	return s
}

// warnings returns the warnings for the operator, with commands that reach this node. It escapes them, because they may
// contain text from peers.
func (c *call) warnings() []string {
	list, _ := c.warningsBeside(nil)
	return list
}

// warningsBeside is like warnings, but also returns the indexes of those that a cause covers. The cause may be nil.
func (c *call) warningsBeside(cause *Stall) (list []string, covered []int) {
	list = []string{}
	for i, warning := range c.Control.Warnings() {
		list = append(list, advice.Rewrite(Clean(warning.Text), c.suggested))
		if cause.Covers(warning) {
			covered = append(covered, i)
		}
	}
	return list, covered
}

// warning returns all warnings in one string, as clients of Bitcoin Core expect.
func (c *call) warning() string { return strings.Join(c.warnings(), "; ") }
