//go:build unix

package cli_test

// This file checks the table of payments.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"cairn/chain"
)

var (
	paymentPattern = regexp.MustCompile(`^ (\S+ → \S+) +([\d,.]+) CRN `)
	depthPattern   = regexp.MustCompile(`[■·]+ \(?\d+\)?|× excluded|\(excluded\)|not seen|\? unknown`)
	lastPattern    = regexp.MustCompile(`VERDICT|→ (\d+) more`)
	partPattern    = regexp.MustCompile(`^ PAYMENTS (\d+) of (\d+)`)
	summaryPattern = regexp.MustCompile(`^ In all: (\d+) waiting, (\d+) on their way, (\d+) confirmed`)
)

// checkPayments checks that each row is true of some payment. On a large screen, each payment must have a row unless it
// is discarded.
func (c *screenCheck) checkPayments() {
	heading, rows := c.panel("PAYMENTS")
	if at := slices.IndexFunc(rows, riskLinePattern.MatchString); at >= 0 {
		c.checkRiskLine(rows[at])
		rows = slices.Concat(rows[:at], rows[at+1:])
	} else if len(rows) > 0 {
		c.fault("missing risk: no line is about the selected payment")
	}
	var shown []*ledgerTx
	paymentRows := 0
	for _, row := range rows {
		if summary := summaryPattern.FindStringSubmatch(row); summary != nil {
			c.checkSummary(integerOf(summary[1]), integerOf(summary[2]), integerOf(summary[3]))
			continue
		}
		paymentRows++
		shown = append(shown, c.paymentsOfRow(heading, row)...)
	}
	c.checkDoubleSpend(shown)
	due := slices.DeleteFunc(slices.Clone(c.payments), func(tx *ledgerTx) bool { return c.isDiscarded(tx) || c.missed[tx] })
	c.checkPaymentCount(heading, paymentRows, len(due))
	if c.size == smallScreen {
		return
	}
	if len(rows) < len(due) || len(rows) > len(c.payments) {
		c.fault("wrong payments: %d rows for %d payments", len(rows), len(due))
	}
	for _, tx := range due {
		if !slices.Contains(shown, tx) {
			c.fault("missing row: %s", c.describe(tx))
		}
	}
}

// checkPaymentCount checks that the heading counts the payments exactly if some of those that are due have no row.
func (c *screenCheck) checkPaymentCount(heading string, rows, due int) {
	said := partPattern.FindStringSubmatch(heading)
	if said == nil {
		if rows < due {
			c.fault("uncounted payments: %d rows for %d payments", rows, due)
		}
		return
	}
	if listed := integerOf(said[2]); integerOf(said[1]) != rows || listed < max(due, rows+1) || listed > len(c.payments) {
		c.fault("wrong count of payments: %s, but there are %d rows for %d payments", said[0], rows, due)
	}
}

func (c *screenCheck) describe(tx *ledgerTx) string {
	payer, payee, amount := c.transfer(tx)
	text := payer + " → " + payee + " " + chain.Amount(amount).String()
	for _, name := range c.names {
		text += ", " + name + ": " + strings.Join(c.trueCells(tx, name), " or ")
	}
	return text
}

// paymentsOfRow returns the payments of which a row's depths are true. It checks the verdict even if there are none.
func (c *screenCheck) paymentsOfRow(heading, row string) []*ledgerTx {
	cells, called := c.cellsOfRow(heading, row), c.paymentsCalled(paymentPattern.FindStringSubmatch(row))
	payments := slices.DeleteFunc(slices.Clone(called), func(tx *ledgerTx) bool {
		return slices.ContainsFunc(cells, func(cell depthCell) bool { return !c.isCellOf(tx, cell) })
	})
	if len(payments) == 0 {
		c.fault("false row: %s", row)
		c.checkVerdict(row, called)
		return nil
	}
	c.checkVerdict(row, payments)
	return payments
}

// paymentsCalled returns the payments with the route and the amount in the two groups of a match, which may be nil.
func (c *screenCheck) paymentsCalled(match []string) []*ledgerTx {
	return slices.DeleteFunc(slices.Clone(c.payments), func(tx *ledgerTx) bool {
		_, _, amount := c.transfer(tx)
		return match == nil || match[1] != c.route(tx) || grainsOf(match[2]) != amount
	})
}

func (c *screenCheck) route(tx *ledgerTx) string {
	payer, payee, _ := c.transfer(tx)
	return payer + " → " + payee
}

// sharesCoin reports whether another payment with the given route spends one of a payment's coins.
func (c *screenCheck) sharesCoin(tx *ledgerTx, route string) bool {
	return slices.ContainsFunc(c.payments, func(other *ledgerTx) bool {
		return other != tx && c.route(other) == route && slices.ContainsFunc(other.Inputs, tx.spends)
	})
}

// A depthCell is a depth without its bar, and the nodes that share its column.
type depthCell struct {
	text  string
	nodes []string
}

// cellsOfRow returns the depths in a row, and checks that they cover all nodes but those that the heading counts.
func (c *screenCheck) cellsOfRow(heading, row string) (cells []depthCell) {
	labels, hidden := []rune(lastPattern.ReplaceAllString(heading, "")), len(c.names)
	for _, at := range slices.Backward(depthPattern.FindAllStringIndex(row, -1)) {
		start := min(utf8.RuneCountInString(row[:at[0]]), len(labels))
		nodes := c.nodesOf(string(labels[start:]), heading)
		cells = append(cells, depthCell{strings.TrimLeft(row[at[0]:at[1]], "■·× "), nodes})
		labels, hidden = labels[:start], hidden-len(nodes)
		c.checkBar(row[at[0]:at[1]])
	}
	if last := lastPattern.FindStringSubmatch(heading); last == nil || integerOf(last[1]) != hidden {
		c.fault("hidden side: %d nodes have no depth in %s", hidden, row)
	}
	return cells
}

// narrowestCell is the width of a column of depths, in which a bar makes way for a long number.
const narrowestCell = len("x excluded")

// checkBar checks that the bar of a cell, if it has one, is filled up to the cell's depth.
func (c *screenCheck) checkBar(cell string) {
	bar, number, _ := strings.Cut(cell, " ")
	if !strings.ContainsAny(bar, "■·") {
		return
	}
	length := utf8.RuneCountInString(bar)
	filled := min(length, integerOf(strings.Trim(number, "()")))
	isShort := length < min(usualDepth, narrowestCell-1-len(number))
	if bar != strings.Repeat("■", filled)+strings.Repeat("·", length-filled) || isShort || length > usualDepth {
		c.fault("false bar: %s", cell)
	}
}

func (c *screenCheck) isCellOf(tx *ledgerTx, cell depthCell) bool {
	return slices.ContainsFunc(cell.nodes, func(name string) bool { return slices.Contains(c.trueCells(tx, name), cell.text) })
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

// usualDepth is the depth at which the screen calls a payment confirmed.
const usualDepth = 6

// checkSummary checks the line that counts the viewpoint's payments. Other nodes may keep a deep one on its way.
func (c *screenCheck) checkSummary(waiting, onTheirWay, settled int) {
	n := c.viewpoint()
	inBlocks := len(paymentsIn(n.tip.txsAbove(nil)))
	deep := len(paymentsIn(n.tip.at(n.tip.height + 1 - usualDepth).txsAbove(nil)))
	if waiting != len(n.waiting) || onTheirWay+settled != inBlocks || settled > deep {
		c.fault("wrong summary: %d payments wait, and %d are in blocks, of which %d are deep", len(n.waiting), inBlocks, deep)
	}
}

// checkDoubleSpend checks that the table has the payment that the headline is about and, if some node has confirmed
// rivals of it, one of these.
func (c *screenCheck) checkDoubleSpend(shown []*ledgerTx) {
	var subjects []*ledgerTx
	switch {
	case strings.Contains(c.headline(), "is spent on both sides"):
		subjects = c.spentOnBothSides()
	case c.told != nil:
		subjects = c.calledUndone(c.told)
	}
	isShown := func(tx *ledgerTx) bool { return slices.Contains(shown, tx) }
	hasRows := func(tx *ledgerTx) bool {
		rivals := c.confirmedRivals(tx)
		return isShown(tx) && (len(rivals) == 0 || slices.ContainsFunc(rivals, isShown))
	}
	if len(subjects) > 0 && !slices.ContainsFunc(subjects, hasRows) {
		c.fault("missing rival: the table lacks %s, or its rival", c.describe(subjects[0]))
	}
}

// confirmedRivals returns the rivals of a payment that are on the chain of some node.
func (c *screenCheck) confirmedRivals(tx *ledgerTx) (rivals []*ledgerTx) {
	for _, name := range c.names {
		rivals = append(rivals, c.states[name].tip.rivalsOf(tx)...)
	}
	return rivals
}

// spentOnBothSides returns the payments that one node has confirmed, while another has confirmed a rival.
func (c *screenCheck) spentOnBothSides() []*ledgerTx {
	return slices.DeleteFunc(slices.Clone(c.payments), func(tx *ledgerTx) bool {
		isConfirmed := slices.ContainsFunc(c.names, func(name string) bool { return c.depth(tx, c.states[name].tip) > 0 })
		return !isConfirmed || len(c.confirmedRivals(tx)) == 0
	})
}
