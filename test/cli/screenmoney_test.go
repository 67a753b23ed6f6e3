//go:build unix

package cli_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"cairn/chain"
)

const (
	cent     = int64(chain.CRN / 100)
	rounding = cent / 2 // greatest error of a figure in the table of balances
)

var (
	separatorPattern = regexp.MustCompile(`[┊≠]`)
	basePattern      = regexp.MustCompile(`^ +block (\d+) +since then`)
	oldColumnPattern = regexp.MustCompile(`last (seen|saw)`)
	heightPattern    = regexp.MustCompile(`at block (\d+)`)
	totalPattern     = regexp.MustCompile(`^ *([\d,.]+)`)
	sumPattern       = regexp.MustCompile(`^ *(?:nothing|([−+]?[\d,.]+) (paid|got|net))? *` +
		`(?:(−[\d,.]+) fee)? *(?:\+([\d,.]+) mined)? *= *([\d,.]+) *$`)
)

// A balanceCell is what one column says about one owner. A plain total has no other terms.
type balanceCell struct {
	base, payments, fee, mined, total int64

	word    string // "paid", "got", "net", or "" without payments
	differs bool   // whether ≠ stands before it
}

// A balanceColumn is a column of the table of balances.
type balanceColumn struct {
	heading string
	cells   map[string]balanceCell // by owner
}

// checkBalances checks the table of balances. Its rows must be sums at a fork, and while the headline says which branch
// has won the given reorganisation.
func (c *screenCheck) checkBalances(told *ledgerReorg) {
	heading, rows := c.panel("BALANCES")
	base := basePattern.FindStringSubmatch(heading)
	if fork := c.forkToExplain(told); fork != nil && (base == nil || integerOf(base[1]) != fork.height) {
		c.fault("missing sums: the table does not begin at block %d", fork.height)
	}
	columns := c.readBalances(heading, rows)
	for i, column := range columns {
		if oldColumnPattern.MatchString(column.heading) != c.areDown(c.namesIn(column.heading)) {
			c.fault("wrong mark: only the balances of killed nodes are old: %s", column.heading)
		}
		faults := []string{"wrong balance: a column names no node"}
		for _, name := range c.namesIn(column.heading) { // their waiting payments may differ
			if faults = c.falseBalances(column, c.states[name], base); len(faults) == 0 {
				break
			}
		}
		c.faults = append(c.faults, faults...)
		if i > 0 && base != nil {
			c.checkDifferences(columns[i-1], column)
		}
	}
	for _, name := range c.running() {
		if !slices.ContainsFunc(columns, func(column balanceColumn) bool { return c.showsSideOf(name, column, base) }) {
			c.fault("hidden side: no column has the balances on the side of %s", name)
		}
	}
}

func (c *screenCheck) areDown(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !c.states[name].isDown })
}

func (c *screenCheck) showsSideOf(name string, column balanceColumn, base []string) bool {
	return slices.ContainsFunc(c.sideOf(name), func(n string) bool { return len(c.falseBalances(column, c.states[n], base)) == 0 })
}

// forkToExplain returns the block at which the sums must begin, or nil if plain totals suffice.
func (c *screenCheck) forkToExplain(told *ledgerReorg) *ledgerBlock {
	switch near, far := c.sideTips(); {
	case oldColumnPattern.MatchString(c.screen): // only for a killed node, as checkBalances ensures
	case near != far:
		return near.lastSharedWith(far)
	case told != nil && c.isWhole() && wonPattern.MatchString(c.headline()):
		return told.root
	}
	return nil
}

func (c *screenCheck) readBalances(heading string, rows []string) (columns []balanceColumn) {
	for _, text := range separatorPattern.Split(heading, -1) {
		columns = append(columns, balanceColumn{text, map[string]balanceCell{}})
	}
	for _, row := range rows {
		owner, text, _ := strings.Cut(strings.TrimSpace(row), " ")
		if c.states[owner] == nil { // a note
			continue
		}
		cells := readBalanceRow(text, basePattern.MatchString(heading))
		if len(cells) != len(columns) {
			c.fault("unreadable balance: %s", row)
			continue
		}
		for i, cell := range cells {
			columns[i].cells[owner] = cell
		}
	}
	return columns
}

// readBalanceRow returns the readable cells in the text after an owner's name.
func readBalanceRow(row string, isSum bool) (cells []balanceCell) {
	var base string
	if isSum {
		base, row, _ = strings.Cut(strings.TrimSpace(row), " ")
	}
	separators := append([]string{""}, separatorPattern.FindAllString(row, -1)...)
	for i, text := range separatorPattern.Split(row, -1) {
		switch sum, total := sumPattern.FindStringSubmatch(text), totalPattern.FindStringSubmatch(text); {
		case isSum && sum != nil:
			cells = append(cells, balanceCell{
				base: grainsOf(base), payments: grainsOf(sum[1]), fee: grainsOf(sum[3]), mined: grainsOf(sum[4]), total: grainsOf(sum[5]),
				word: sum[2], differs: separators[i] == "≠",
			})
		case !isSum && total != nil:
			cells = append(cells, balanceCell{total: grainsOf(total[1])})
		}
	}
	return cells
}

// falseBalances returns the differences between a column and a node's books. base is the match of basePattern.
func (c *screenCheck) falseBalances(column balanceColumn, n *ledgerNode, base []string) (faults []string) {
	if at := heightPattern.FindStringSubmatch(column.heading); at != nil && integerOf(at[1]) != n.tip.height {
		faults = append(faults, fmt.Sprintf("wrong tip: the balances are %s, not %d", at[0], n.tip.height))
	}
	var coins int64
	for _, owner := range c.names {
		got, isShown := column.cells[owner]
		want := balanceCell{total: gain(n.txsAbove(nil), c.ownedBy(owner))}
		if base != nil {
			want = c.sumOf(owner, n, n.tip.at(integerOf(base[1])))
		}
		if !isShown || !got.rounds(want) {
			faults = append(faults, fmt.Sprintf("wrong balance: %s has %+v, not %+v", owner, want, got))
		}
		if base != nil && !isNear(got.base+got.payments+got.fee+got.mined, got.total, 5*rounding) {
			faults = append(faults, fmt.Sprintf("wrong sum: the row of %s does not add up: %+v", owner, got))
		}
		coins += got.total
	}
	supply := gain(n.tip.txsAbove(nil), func(string) bool { return true })
	if c.labDir != "" && len(n.waiting) == 0 && !isNear(coins, supply, int64(len(c.names))*rounding) {
		faults = append(faults, fmt.Sprintf("wrong supply: a column adds up to %v, not %v", chain.Amount(coins), chain.Amount(supply)))
	}
	return faults
}

// sumOf returns how an owner's coins on a node have changed since a block.
func (c *screenCheck) sumOf(owner string, n *ledgerNode, base *ledgerBlock) balanceCell {
	own, since := c.ownedBy(owner), n.txsAbove(base)
	cell := balanceCell{base: gain(base.txsAbove(nil), own), mined: gain(rewardsIn(since), own), total: gain(n.txsAbove(nil), own)}
	var hasPaid, hasGot bool
	for _, tx := range paymentsIn(since) {
		switch payer, payee, amount := c.transfer(tx); owner {
		case payer:
			hasPaid = true
			cell.payments -= amount
		case payee:
			hasGot = true
			cell.payments += amount
		}
	}
	cell.fee = gain(paymentsIn(since), own) - cell.payments
	switch {
	case hasPaid && hasGot:
		cell.word = "net"
	case hasPaid:
		cell.word = "paid"
	case hasGot:
		cell.word = "got"
	}
	return cell
}

// rounds reports whether a cell has the figures of an exact one.
func (b balanceCell) rounds(exact balanceCell) bool {
	return b.word == exact.word && isNear(b.payments, exact.payments, rounding) && isNear(b.fee, exact.fee, rounding) &&
		isNear(b.base, exact.base, rounding) && isNear(b.mined, exact.mined, rounding) && isNear(b.total, exact.total, rounding)
}

// checkDifferences checks that ≠ stands exactly between sums whose payments differ.
func (c *screenCheck) checkDifferences(left, right balanceColumn) {
	for owner, b := range right.cells {
		a := left.cells[owner]
		differ := a.payments != b.payments || a.word != b.word
		if !differ && a.word == "net" { // other payments can have the same net value
			continue
		}
		if differ != b.differs {
			c.fault("wrong mark: the payments of %s differ: %v, but have ≠: %v", owner, differ, b.differs)
		}
	}
}
