//go:build unix

package cli_test

// This file checks what the headline says about the present: an agreement, a cut or a fork.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// headline returns the sentences above the payments, in one line.
func (c *screenCheck) headline() string {
	return strings.Join(strings.Fields(strings.Join(c.panels[headlinePanel], " ")), " ")
}

// hasLongNote reports whether a note suggests a command, which is never cut off, and takes the room of a panel.
func (c *screenCheck) hasLongNote() bool {
	const usualLines = 4
	return len(c.panels[headlinePanel]) > usualLines && strings.Contains(c.headline(), "`cairn ")
}

// isWhole reports whether all nodes run, and none is cut off.
func (c *screenCheck) isWhole() bool { return len(c.sideOf(c.names[0])) == len(c.names) }

// sides returns the sides of the cut, each with its running nodes. Only a lab also knows a side that is killed.
func (c *screenCheck) sides() (sides [][]string) {
	for _, name := range c.names {
		side := c.sideOf(name)
		if len(side) == 0 && c.labDir != "" {
			side = []string{name}
		}
		if len(side) > 0 && side[0] == name {
			sides = append(sides, side)
		}
	}
	return sides
}

var (
	allAgreePattern  = regexp.MustCompile(`All (\d+) nodes agree`)
	someAgreePattern = regexp.MustCompile(`(\d+) nodes of \d+ agree`)
	ofAllPattern     = regexp.MustCompile(`nodes of (\d+) agree`)
	ownBlockPattern  = regexp.MustCompile(`(?:agree up to|is at|is heard of, at) block ([\d,]+)`)
	sharedPattern    = regexp.MustCompile(`They share the blocks up to ([\d,]+)`)
	cutPattern       = regexp.MustCompile(`is spent on both sides|on one side|cut in two|in \d+ parts`)
	tiePattern       = regexp.MustCompile(`Two blocks stand at height ([\d,]+)`)
	followPattern    = regexp.MustCompile(`(\w+) follows? a branch of (\d+) blocks?`)
	lastDepthPattern = regexp.MustCompile(`(\w+) is away, so the risk is that of its last depth, (\d+)`)
	countPattern     = regexp.MustCompile(`(\d+) of (\d+) nodes(?: reached depth (\d+))?`)
	undoPattern      = regexp.MustCompile(`(undoes|may undo up to) (\d+) blocks of this node`)
)

// checkSentences checks the numbers in those sentences that the headline has.
func (c *screenCheck) checkSentences() {
	text, root := c.headline(), c.rootOf(slices.Concat(c.sides()...))
	c.expectNumber(allAgreePattern, text, len(c.running()))
	c.expectNumber(someAgreePattern, text, len(c.running()))
	c.expectNumber(ofAllPattern, text, len(c.names))
	c.expectNumber(ownBlockPattern, text, c.viewpoint().tip.height)
	c.expectNumber(lastHeardPattern, text, c.highestTip(without(c.names, c.running())).heightOrNone())
	c.expectNumber(sharedPattern, text, root.height)
	c.expectNumber(tiePattern, text, root.height+1)
	if said := undoPattern.FindStringSubmatch(text); said != nil {
		c.checkCostOfStart(integerOf(said[2]), said[1] == "undoes")
	}
	if said := lastDepthPattern.FindStringSubmatch(text); said != nil {
		c.checkLastDepth(c.states[said[1]], integerOf(said[2]))
	}
	if said := countPattern.FindStringSubmatch(text); said != nil {
		c.checkCount(integerOf(said[1]), integerOf(said[2]), integerOf(cmp.Or(said[3], strconv.Itoa(usualDepth))))
	}
	for _, said := range followPattern.FindAllStringSubmatch(text, -1) {
		if n := c.states[said[1]]; n == nil || n.tip.height-root.height != integerOf(said[2]) {
			c.fault("wrong headline: %s", said[0])
		}
	}
}

// checkCount checks on how many nodes the charted payment is said to have a depth. Only a wait knows which nodes count.
func (c *screenCheck) checkCount(have, all, depth int) {
	heading, _ := c.panel("DEPTH")
	fits := func(tx *ledgerTx) bool { return c.askWait(tx).Have == have && len(c.askWait(tx).Depths) == all }
	if depth != usualDepth || !slices.ContainsFunc(c.paymentsCalled(chartedPattern.FindStringSubmatch(heading)), fits) {
		c.fault("wrong note: a wait does not find depth %d on %d of %d nodes", depth, have, all)
	}
}

// checkLastDepth checks the depth that the charted payment is said to have had on a node, which may be nil.
func (c *screenCheck) checkLastDepth(n *ledgerNode, depth int) {
	heading, _ := c.panel("DEPTH")
	charted := c.paymentsCalled(chartedPattern.FindStringSubmatch(heading))
	if n == nil || !slices.ContainsFunc(charted, func(tx *ledgerTx) bool { return c.hasHadDepth(n, tx, depth) }) {
		c.fault("wrong note: that node has never had the payment at depth %d", depth)
	}
}

// hasHadDepth reports whether a payment has had a depth on a node. The viewpoint may not have heard its last blocks.
func (c *screenCheck) hasHadDepth(n *ledgerNode, tx *ledgerTx, depth int) bool {
	if n.isCut || c.viewpoint().isCut {
		return depth <= c.depth(tx, n.tip)
	}
	return depth == c.depth(tx, n.tip)
}

// checkCostOfStart checks how many of the viewpoint's blocks the start of the killed node is said to undo.
func (c *screenCheck) checkCostOfStart(blocks int, isExact bool) {
	own := c.viewpoint().tip
	least, most := 0, own.height
	for _, name := range without(c.names, c.running()) {
		least = own.height - own.lastSharedWith(c.states[name].tip).height
	}
	if isExact {
		most = least
	}
	if blocks < least || blocks > most {
		c.fault("wrong note: the start undoes %d blocks", least)
	}
}

// checkSplit checks that the headline describes a cut or a fork if there is one, and the agreement if there is none.
func (c *screenCheck) checkSplit() {
	var texts []string
	switch sides := c.sides(); {
	case len(sides) > 1:
		texts = c.cutSentences(sides)
	case cutPattern.MatchString(c.headline()):
		c.fault("wrong headline: there is no cut")
		return
	case !c.isWhole(): // the node that is missing has been killed
		return
	case c.size == smallScreen && wonPattern.MatchString(c.headline()): // the story comes first
		return
	case wonPattern.MatchString(c.headline()) && strings.Contains(c.headline(), "Press d"): // the hint takes that line
		return
	case c.hasOneTip():
		texts = []string{fmt.Sprintf("All %d nodes agree up to block ", len(c.names))}
	default:
		texts = []string{"Two blocks stand", " a branch of ", "another branch than the others"}
	}
	if !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(c.headline(), text) }) {
		c.fault("wrong headline: it has none of %q", texts)
	}
}

// cutSentences returns the true sentences about a cut.
func (c *screenCheck) cutSentences(sides [][]string) (texts []string) {
	for _, tx := range c.spentOnBothSides() {
		payer, _, _ := c.transfer(tx)
		texts = append(texts, payer+"’s coin is spent on both sides")
	}
	root := c.rootOf(slices.Concat(sides...))
	a, b := c.highestTip(sides[0]).height-root.height, c.highestTip(sides[1]).height-root.height
	switch {
	case len(texts) > 0:
		return texts
	case len(sides) > 2:
		return []string{fmt.Sprintf("The network is in %d parts.", len(sides))}
	case a == 0 && b == 0:
		return []string{"The network is cut in two."}
	}
	const lengths = "split: %s on one side, %d on the other."
	return []string{fmt.Sprintf(lengths, countBlocks(a), b), fmt.Sprintf(lengths, countBlocks(b), a)}
}

func countBlocks(n int) string {
	if n == 1 {
		return "1 block"
	}
	return fmt.Sprintf("%d blocks", n)
}
