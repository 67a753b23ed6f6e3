package rpc

import (
	"strings"

	"cairn/internal/advice"
)

// suggested completes a command line, so that it reaches this node. The result may reveal the data directory, so REST
// requests, which need no password, never get it.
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

// statusWarnings returns the warnings. Their commands select this node only for the page: commands of the terminal add
// their own flags.
func (c *call) statusWarnings() []string {
	list := warnings(c.Control)
	if httpRequestOf(c.ctx).page {
		for i := range list {
			list[i] = advice.Rewrite(list[i], c.suggested)
		}
	}
	return list
}
