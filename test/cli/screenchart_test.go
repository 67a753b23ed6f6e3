//go:build unix

package cli_test

// This file checks the chart. It compares where the lines end, but not their earlier course, because the ledger has no
// clock.

import (
	"regexp"
	"slices"
	"strings"
)

var (
	chartedPattern     = regexp.MustCompile(`of (\S+ → \S+), ([\d,.]+) CRN`)
	sharedLevelPattern = regexp.MustCompile(`\d–\d ┤`)
	zeroLevelPattern   = regexp.MustCompile(`(?m)^ +0 ┤`)
	levelPattern       = regexp.MustCompile(`^ *(?:(×)|(\d+)(?:–(\d+)|(\+))?) ┤`)
	lineEndPattern     = regexp.MustCompile(`┤.*[─╭╰┬┴├┼] (\w.*)`)
)

// checkChart checks what the chart is about, and its lines. Each depth must have its own row in the calm, and during a
// lab's split in two.
func (c *screenCheck) checkChart() {
	heading, rows := c.panel("DEPTH")
	lines := strings.Join(rows, "\n")
	for _, row := range rows {
		c.nodesOf(row, lines)
	}
	subjects := c.subjectsOfChart(heading)
	if len(subjects) == 0 {
		c.fault("wrong chart: nothing fits %s", heading)
	} else if !slices.ContainsFunc(subjects, func(tx *ledgerTx) bool { return len(c.nodesWithoutLine(tx, rows)) == 0 }) {
		c.fault("missing line: none ends at the depth on %v", c.nodesWithoutLine(subjects[0], rows))
	}
	if !zeroLevelPattern.MatchString(lines) {
		c.fault("coarse chart: depth 0 has no row of its own")
	}
	isCalm := c.told == nil && c.isWhole() && c.hasOneTip()
	isDemonstration := c.labDir != "" && len(c.sides()) == 2 && len(c.running()) == len(c.names)
	if (isCalm || isDemonstration) && sharedLevelPattern.MatchString(lines) {
		c.fault("coarse chart: two depths share a row")
	}
}

// subjectsOfChart returns the transactions that fit the chart's heading. A block has the depth of its coinbase.
func (c *screenCheck) subjectsOfChart(heading string) []*ledgerTx {
	if block := blockPattern.FindStringSubmatch(heading); block != nil {
		if tip, height := c.viewpoint().tip, integerOf(block[1]); height <= tip.height {
			return tip.at(height).txs[:1]
		}
		return nil
	}
	_, rival, namesRival := strings.Cut(heading, "same coin as ")
	return slices.DeleteFunc(c.paymentsCalled(chartedPattern.FindStringSubmatch(heading)), func(tx *ledgerTx) bool {
		return namesRival && !c.sharesCoin(tx, rival)
	})
}

// nodesWithoutLine returns the running nodes whose names are not at the end of a line on the level of their depth.
func (c *screenCheck) nodesWithoutLine(tx *ledgerTx, rows []string) []string {
	var drawn []string
	for _, row := range rows {
		level, end := levelPattern.FindStringSubmatch(row), lineEndPattern.FindStringSubmatch(row)
		if level == nil || end == nil {
			continue
		}
		for _, name := range c.nodesOf(end[1], strings.Join(rows, "\n")) {
			mayBeUnseen := tx.rewardOf == nil && slices.Contains(c.trueCells(tx, name), "not seen") // the line is then at 0
			if hasLevel(c.depth(tx, c.states[name].tip), level) || mayBeUnseen && hasLevel(0, level) {
				drawn = append(drawn, name)
			}
		}
	}
	return without(c.running(), drawn)
}

// hasLevel reports whether a depth belongs to a level, which is a match of levelPattern.
func hasLevel(depth int, level []string) bool {
	switch least := integerOf(level[2]); {
	case level[1] != "":
		return depth == excluded
	case level[4] != "":
		return depth >= least
	default:
		return least <= depth && depth <= max(least, integerOf(level[3]))
	}
}
