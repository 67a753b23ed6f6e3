package confirmation

import (
	"fmt"

	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/internal/english"
)

// A Claim is a verdict on a user's goal, as `cairn wait` and `cairn watch` word it. A goal with fewer blocks or nodes
// than the usual one proves neither "confirmed" nor "ruled out", so a claim then says only what was reached.
type Claim struct {
	verdict.Verdict // its note says what is missing for "ruled out", even if the goal asks for less

	goal  verdict.Goal
	nodes []verdict.Node

	isLow            bool // whether the goal has fewer blocks or nodes than the usual one
	isRuledOutInFull bool // if isLow is set, whether the rival has the usual depth on all nodes anyway
}

// ClaimOf returns the claim on a payment or block.
func ClaimOf(f verdict.Facts, g verdict.Goal) Claim {
	c := Claim{Verdict: verdict.Of(f, g), goal: g, nodes: f.Nodes}
	full := verdict.Goal{Depth: max(g.Depth, verdict.UsualDepth), Who: converge.All}
	c.isLow = !g.Final && g != full
	if c.isLow {
		strict := verdict.Of(f, full)
		c.Note = strict.Note
		c.isRuledOutInFull = strict.Outcome == verdict.RuledOut
	}
	return c
}

// IsProven reports whether people may be told the verdict's outcome.
func (c Claim) IsProven() bool {
	switch {
	case !c.isLow, c.Outcome == verdict.Final:
		return true
	case c.Outcome == verdict.RuledOut:
		return c.isRuledOutInFull
	}
	return !c.Met
}

// WithoutFinality returns a claim that also holds for other payments that have met the goal, but are not final.
func (c Claim) WithoutFinality() Claim {
	if c.Outcome == verdict.Final {
		c.Outcome = verdict.Confirmed
	}
	return c
}

// Name returns the outcome, or else a text such as "at least 2 blocks deep".
func (c Claim) Name() string {
	if c.IsProven() {
		return c.Outcome
	}
	return c.describeDepth()
}

// Reached returns a text such as "at least 6 blocks deep on 2 of 3 nodes". The goal must be met, or the rival must
// have met it.
func (c Claim) Reached() string {
	have := c.Count.Have
	if c.Outcome == verdict.RuledOut {
		have = c.countExcluding()
	}
	if have < len(c.nodes) {
		return fmt.Sprintf("%s on %d of %d nodes", c.describeDepth(), have, len(c.nodes))
	}
	return c.describeDepth() + " on " + AllNodes(have)
}

// Progress returns a text such as "2 of 3 nodes reached depth 6".
func (c Claim) Progress() string {
	return fmt.Sprintf("%d of %s reached depth %d", c.Count.Have, english.Plural(len(c.nodes), "node", "nodes"), c.goal.Depth)
}

func (c Claim) describeDepth() string {
	if c.Outcome == verdict.RuledOut {
		return "excluded by at least " + english.Plural(int(max(c.goal.Depth, 1)), "block", "blocks")
	}
	return "at least " + english.Plural(int(c.goal.Depth), "block", "blocks") + " deep"
}

// countExcluding returns the number of nodes on which the rival has the goal's depth.
func (c Claim) countExcluding() (n int) {
	for _, node := range c.nodes {
		if node.Depth.N == converge.Off && max(node.Against, 1) >= c.goal.Depth {
			n++
		}
	}
	return n
}

// AllNodes returns a text such as "this node", "both nodes" or "all 3 nodes".
func AllNodes(count int) string {
	if count == 1 {
		return "this node"
	}
	return english.All(count, "nodes")
}
