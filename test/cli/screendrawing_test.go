//go:build unix

package cli_test

// This file checks the drawing of the chain. It counts each row's blocks and gaps back from its tip.

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// strokePattern matches a block, a gap, or the bend at which a row leaves an earlier one.
var strokePattern = regexp.MustCompile(`[○●■×…╰├]|\+\d+`)

// A drawing contains the height of each column in which some row has a block.
type drawing map[int]int

// checkDrawing checks the blocks of a row, given the height of its last one, and the nodes that follow it.
func (c *screenCheck) checkDrawing(d drawing, row string, height int, names []string) {
	tips := c.blocksAt(height)
	for _, at := range slices.Backward(strokePattern.FindAllStringIndex(row, -1)) {
		column := utf8.RuneCountInString(row[:at[0]])
		switch stroke := row[at[0]:at[1]]; {
		case stroke == "…":
			c.fault("unlabelled gap: %s", row) // no chain of a test has a thousand blocks
			return
		case strings.HasPrefix(stroke, "+"):
			height -= integerOf(stroke)
		case stroke == "╰" || stroke == "├":
			c.placeBlock(d, column-1, height)
			c.checkFork(tips, height)
			return
		default:
			c.placeBlock(d, column, height)
			c.checkMark(stroke == "●", height, names)
			height--
		}
	}
}

// placeBlock checks that all rows have the same height in a column.
func (c *screenCheck) placeBlock(d drawing, column, height int) {
	if other, isTaken := d[column]; isTaken && other != height {
		c.fault("wrong drawing: blocks %d and %d share a column", other, height)
	}
	d[column] = height
}

// checkMark checks that exactly the tips of some nodes are marked. A killed node has a mark even if its label does not
// fit.
func (c *screenCheck) checkMark(isMarked bool, height int, names []string) {
	if isMarked {
		names = slices.Concat(names, without(c.names, c.running()))
	}
	if isMarked != slices.ContainsFunc(names, func(name string) bool { return c.states[name].tip.height == height }) {
		c.fault("wrong drawing: block %d is marked as a tip of %v: %v", height, names, isMarked)
	}
}

// checkFork checks that the branch of one of some tips parts from another at a height.
func (c *screenCheck) checkFork(tips []*ledgerBlock, height int) {
	if height < c.firstHeight { // a lab's miners may have raced before the ledger began
		return
	}
	for _, first := range c.blocksAt(height + 1) {
		if slices.ContainsFunc(tips, func(tip *ledgerBlock) bool { return tip.lastSharedWith(first) == first.parent }) {
			return
		}
	}
	c.fault("wrong drawing: no branch forks after block %d", height)
}

func (c *screenCheck) blocksAt(height int) (blocks []*ledgerBlock) {
	for _, b := range c.blocks {
		if b.height == height {
			blocks = append(blocks, b)
		}
	}
	return blocks
}
