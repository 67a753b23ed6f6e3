//go:build unix

package cli_test

// This file checks the panels of the screen that show blocks: the table of nodes, and the labels of the chain.

import (
	"regexp"
	"slices"
	"strings"
)

var (
	tipPattern        = regexp.MustCompile(`^ (\w+) +(\d+)  …([0-9a-f]{6,})`)
	oldNodePattern    = regexp.MustCompile(`last heard|not heard  |killed|no answer`)
	forkPattern       = regexp.MustCompile(`fork (?:at|after) ([\d,]+)`)
	aheadPattern      = regexp.MustCompile(`ahead (\d+)`)
	behindPattern     = regexp.MustCompile(`behind (\d+)`)
	cutVersionPattern = regexp.MustCompile(`cairn/[^)]*$`)
)

// checkTips checks the table of nodes. A small screen need not have it.
func (c *screenCheck) checkTips() {
	if c.size == smallScreen && c.panels["NODES"] == nil {
		return
	}
	_, rows := c.panel("NODES")
	var shown []string
	for _, row := range rows {
		if tip := tipPattern.FindStringSubmatch(row); tip != nil && c.states[tip[1]] != nil {
			shown = append(shown, tip[1])
			c.checkTip(tip[1], row, integerOf(tip[2]), tip[3])
		}
	}
	if hidden := without(c.names, shown); len(hidden) > 0 && c.size == largeScreen {
		c.fault("wrong tip: %v have none", hidden)
	}
}

func (c *screenCheck) checkTip(name, row string, height int, idEnd string) {
	n, own := c.states[name], c.viewpoint().tip
	if height != n.tip.height || !strings.HasSuffix(n.tip.id.String(), idEnd) {
		c.fault("wrong tip: %s is at block %d, %v", name, n.tip.height, n.tip.id)
	}
	if isOld := oldNodePattern.MatchString(row); isOld != n.isDown {
		c.fault("wrong mark: %s is down: %v, but marked as old: %v", name, n.isDown, isOld)
	}
	if cutVersionPattern.MatchString(row) {
		c.fault("cut version: %s", row)
	}
	c.expectNumber(forkPattern, row, n.tip.lastSharedWith(own).height)
	c.expectNumber(aheadPattern, row, n.tip.height-own.height)
	c.expectNumber(behindPattern, row, own.height-n.tip.height)
}

var lastHeardPattern = regexp.MustCompile(`last heard at (?:block )?([\d,]+)`)

// checkBranches checks each drawn branch, and that each running node is on one that contains its tip.
func (c *screenCheck) checkBranches() {
	rows := c.panels["CHAIN"]
	var drawn []string
	columns := drawing{}
	for _, row := range rows {
		branch := branchPattern.FindStringSubmatch(row)
		if branch == nil { // the heading
			continue
		}
		var names []string
		blocks, height, labels := branch[1], integerOf(branch[2]), branch[3]
		if strings.HasPrefix(labels, "abandoned") {
			c.checkAbandoned(height, labels)
		} else {
			names = c.checkFollowed(height, labels, strings.Join(rows, "\n"))
		}
		c.checkDrawing(columns, blocks, height, names)
		drawn = append(drawn, names...)
	}
	for _, name := range without(c.running(), drawn) {
		c.fault("hidden side: the branch of %s is not drawn", name)
	}
}

// checkFollowed checks a branch that nodes follow, and returns them.
func (c *screenCheck) checkFollowed(height int, labels, allRows string) (names []string) {
	for label := range strings.SplitSeq(labels, "  ") {
		nodes := c.nodesOf(label, allRows)
		names = append(names, nodes...)
		c.expectNumber(lastHeardPattern, label, c.highestTip(nodes).heightOrNone())
	}
	top := c.highestTip(names)
	if top.heightOrNone() != height || slices.ContainsFunc(names, func(name string) bool { return !top.extends(c.states[name].tip) }) {
		c.fault("wrong branch: %v do not follow one that ends at %d", names, height)
	}
	if slices.Contains(strings.Fields(labels), "won") && len(without(c.running(), names)) > 0 {
		c.fault("undecided winner: %v follow another branch", without(c.running(), names))
	}
	return names
}

// checkAbandoned checks a branch that no node follows. Only that of the story says where it forks.
func (c *screenCheck) checkAbandoned(height int, label string) {
	fork := forkPattern.FindStringSubmatch(label)
	switch {
	case height <= c.firstHeight: // a lab's miners may have raced before the ledger began
	case fork == nil && !c.hasAbandonedBlock(height):
		c.fault("wrong branch: no block %d is abandoned", height)
	case fork != nil && !c.isBranchOfStory(integerOf(fork[1]), height):
		c.fault("wrong branch: the story is not about one from %s to %d", fork[1], height)
	}
}

// isBranchOfStory reports whether the story's abandoned branch has a height, and forks from some node's chain at
// another.
func (c *screenCheck) isBranchOfStory(fork, height int) bool {
	forksThere := func(name string) bool { return c.told.from.lastSharedWith(c.states[name].tip).height == fork }
	return c.told != nil && c.told.from.height == height && slices.ContainsFunc(c.names, forksThere)
}

func (c *screenCheck) hasAbandonedBlock(height int) bool {
	for _, b := range c.blocksAt(height) {
		if !slices.ContainsFunc(c.running(), func(name string) bool { return c.states[name].tip.extends(b) }) {
			return true
		}
	}
	return false
}

// highestTip returns nil if there are no nodes.
func (c *screenCheck) highestTip(names []string) (top *ledgerBlock) {
	for _, name := range names {
		if tip := c.states[name].tip; tip.height > top.heightOrNone() {
			top = tip
		}
	}
	return top
}

// heightOrNone returns −1 if the block is nil.
func (b *ledgerBlock) heightOrNone() int {
	if b == nil {
		return -1
	}
	return b.height
}

// rootOf returns the last block that the tips of some nodes share.
func (c *screenCheck) rootOf(names []string) *ledgerBlock {
	root := c.states[names[0]].tip
	for _, name := range names {
		root = root.lastSharedWith(c.states[name].tip)
	}
	return root
}

// hasOneTip reports whether all running nodes have the same tip.
func (c *screenCheck) hasOneTip() bool { return c.rootOf(c.running()) == c.highestTip(c.running()) }
