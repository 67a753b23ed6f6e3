//go:build unix

package cli_test

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
)

// A screenCheck compares one picture of the screen with the ledger. What the picture says about a running node must be
// true and complete. Only what it says about a killed node may be marked as old.
type screenCheck struct {
	*auditor
	screen string
	began  time.Time // when the nodes came to rest
	faults []string
}

func (c *screenCheck) checkAll() {
	c.checkTips()
	c.checkBranches()
	c.checkPayments()
	c.checkSplit()
	c.checkBalances(c.checkStory())
	if failure := regexp.MustCompile(`(?m)^ ?! .*`).FindString(c.screen); failure != "" {
		c.fault("error: %s", failure)
	}
}

// expectCautionToFail checks the check. The screen must show a split with payments, and each edit of it says less.
func (a *auditor) expectCautionToFail() {
	screen := a.auditScreen()
	for _, edit := range []struct{ pattern, replacement, fault string }{
		{`([■·]) (\d+)`, "$1 ($2)", "false row"},
		{`[■·]+ \d+`, "? unknown", "false row"},
		{`not heard by \w+`, "last heard 5 s ago", "wrong mark"},
		{`┊ on`, "┊ last seen by", "wrong mark"},
		{`block \d+ +since then, on`, "seen by", "missing sums"},
	} {
		c := screenCheck{auditor: a, screen: regexp.MustCompile(edit.pattern).ReplaceAllString(screen, edit.replacement), began: time.Now()}
		c.checkAll()
		expectText(a, strings.Join(c.faults, "\n"), edit.fault)
	}
}

func (c *screenCheck) fault(format string, args ...any) {
	c.faults = append(c.faults, fmt.Sprintf(format, args...))
}

// panel returns the rest of a heading's line, and the rows below it without their pointer.
func (c *screenCheck) panel(name string) (heading string, rows []string) {
	_, text, found := strings.Cut(c.screen, "\n "+name)
	if !found {
		c.fault("missing panel: %s", name)
	}
	text, _, _ = strings.Cut(text, "\n\n")
	lines := strings.Split(strings.ReplaceAll(text, "›", " "), "\n")
	return lines[0], lines[1:]
}

var (
	wordPattern      = regexp.MustCompile(`\w+`)
	nodeCountPattern = regexp.MustCompile(`(\d) nodes`)
)

// namesIn returns the nodes that a text names. "3 nodes" stands for the side of that size, or else for all nodes.
func (c *screenCheck) namesIn(text string) []string {
	count := nodeCountPattern.FindStringSubmatch(text)
	if count == nil {
		return slices.DeleteFunc(wordPattern.FindAllString(text, -1), func(word string) bool { return c.states[word] == nil })
	}
	for _, name := range c.names {
		side := slices.DeleteFunc(slices.Clone(c.names), func(other string) bool { return c.states[other].isCut != c.states[name].isCut })
		if len(side) == integerOf(count[1]) {
			return side
		}
		if len(c.sideOf(name)) == integerOf(count[1]) {
			return c.sideOf(name)
		}
	}
	return c.names
}

// party returns what the screen must call a payer, payee or loser.
func (c *screenCheck) party(name string) string {
	if name == c.you {
		return "you"
	}
	return name
}

// grainsOf parses a number of coins such as "−1,050.25". It returns 0 for "".
func grainsOf(text string) int64 {
	coins, _ := strconv.ParseFloat(strings.NewReplacer(",", "", "−", "-").Replace(text), 64) // a pattern has matched it
	return int64(math.Round(coins * float64(chain.CRN)))
}

func integerOf(text string) int { return int(grainsOf(text) / int64(chain.CRN)) }

func isNear(a, b, tolerance int64) bool { return max(a-b, b-a) <= tolerance }

// checkTips checks the table of nodes.
func (c *screenCheck) checkTips() {
	_, rows := c.panel("NODES")
	for _, name := range c.names {
		n := c.states[name]
		row := regexp.MustCompile(`(?m)^ ` + name + ` .*`).FindString(strings.Join(rows, "\n"))
		tip := regexp.MustCompile(`(\d+)  …?([0-9a-f]{6,})`).FindStringSubmatch(row)
		if tip == nil || integerOf(tip[1]) != n.tip.height || !strings.Contains(n.tip.id.String(), tip[2]) {
			c.fault("wrong tip: %s is at block %d, %v", name, n.tip.height, n.tip.id)
		}
		if isOld := oldNodePattern.MatchString(row); isOld != n.isDown {
			c.fault("wrong mark: %s is down: %v, but marked as old: %v", name, n.isDown, isOld)
		}
	}
}

var (
	oldNodePattern = regexp.MustCompile(`last heard|not heard  |killed|no answer`)
	branchPattern  = regexp.MustCompile(` (\d+)  (.*)`)
)

// checkBranches checks that each running node is on a drawn branch that contains its tip.
func (c *screenCheck) checkBranches() {
	_, rows := c.panel("CHAIN")
	var drawn []string
	for _, row := range branchPattern.FindAllStringSubmatch(strings.Join(rows, "\n"), -1) {
		var names []string
		for label := range strings.SplitSeq(row[2], "  ") {
			names = append(names, c.namesIn(label)...)
		}
		top := slices.IndexFunc(names, func(name string) bool { return c.states[name].tip.height == integerOf(row[1]) })
		for _, name := range names {
			if top >= 0 && c.states[names[top]].tip.extends(c.states[name].tip) {
				drawn = append(drawn, name)
			}
		}
	}
	for _, name := range c.running() {
		if !slices.Contains(drawn, name) {
			c.fault("hidden side: the branch of %s is not drawn", name)
		}
	}
}

var (
	paymentPattern = regexp.MustCompile(`^ (\S+ → \S+) +([\d,.]+) CRN (.*)`)
	depthPattern   = regexp.MustCompile(`[■·]+ \(?\d+\)?|× excluded|\(excluded\)|not seen|\? unknown`)
)

// checkPayments checks that each row is true of some payment, and that each payment has such a row unless it is
// discarded.
func (c *screenCheck) checkPayments() {
	heading, rows := c.panel("PAYMENTS")
	nodes := c.namesIn(heading)
	if len(rows) > 0 && len(nodes) != len(c.names) {
		c.fault("hidden side: only %v have depths", nodes)
	}
	due := slices.DeleteFunc(slices.Clone(c.payments), c.isDiscarded)
	if len(rows) < len(due) || len(rows) > len(c.payments) {
		c.fault("wrong payments: %d rows for %d payments", len(rows), len(due))
	}
	for _, row := range rows {
		if !slices.ContainsFunc(c.payments, func(tx *ledgerTx) bool { return c.isRowOf(tx, row, nodes) }) {
			c.fault("false row: %s", row)
		}
	}
	for _, tx := range due {
		if !slices.ContainsFunc(rows, func(row string) bool { return c.isRowOf(tx, row, nodes) }) {
			var cells [][]string
			for _, name := range nodes {
				cells = append(cells, c.trueCells(tx, name))
			}
			payer, payee, amount := c.transfer(tx)
			c.fault("missing row: %s → %s %v %q", payer, payee, chain.Amount(amount), cells)
		}
	}
}

func (c *screenCheck) isRowOf(tx *ledgerTx, row string, nodes []string) bool {
	payer, payee, amount := c.transfer(tx)
	found := paymentPattern.FindStringSubmatch(row)
	if found == nil || found[1] != c.party(payer)+" → "+c.party(payee) || grainsOf(found[2]) != amount {
		return false
	}
	return slices.EqualFunc(depthPattern.FindAllString(found[3], -1), nodes, func(cell, name string) bool {
		return slices.Contains(c.trueCells(tx, name), strings.TrimLeft(cell, "■·× "))
	})
}

// trueCells returns the texts that may stand for a payment's depth on a node.
func (c *screenCheck) trueCells(tx *ledgerTx, name string) []string {
	n := c.states[name]
	depth := c.depth(tx, n.tip)
	text := strconv.Itoa(depth)
	if depth == excluded {
		text = "excluded"
	}
	switch mayBeUnseen := !n.hasHad[tx] || depth == 0 && !slices.Contains(n.waiting, tx); {
	case n.isDown && mayBeUnseen:
		return []string{"(" + text + ")", "(0)"}
	case n.isDown:
		return []string{"(" + text + ")"}
	case mayBeUnseen:
		return []string{text, "not seen"}
	}
	return []string{text}
}
