//go:build unix

package cli_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"cairn/chain"
)

const (
	cent     = int64(chain.CRN / 100)
	rounding = cent / 2 // greatest error of a figure in the table of balances
)

var (
	separatorPattern = regexp.MustCompile(`[┊≠]`)
	basePattern      = regexp.MustCompile(`^ BALANCES +at block ([\d,]+) \+ changes`)
	oldColumnPattern = regexp.MustCompile(`last (seen|saw)|old: `)
	heightPattern    = regexp.MustCompile(`at block ([\d,]+)`)
	morePattern      = regexp.MustCompile(`^ and (\d+) more`)
	totalPattern     = regexp.MustCompile(`^ *([\d,.]+)(?: CRN)? *(?:\((?:([\d,.]+) immature)?(?:, )?(?:([\d,.]+) waiting)?\))?`)
	sumPattern       = regexp.MustCompile(`^ *(?:nothing|([−+]?[\d,.]+) (paid|got|net))? *` +
		`(?:(−[\d,.]+) fee)? *(?:\+([\d,.]+) mined)? *(…)? *(?:= *([\d,.]+))? *$`)
)

// A balanceCell is what one column says about one owner: a sum, or a total with some of its parts.
type balanceCell struct {
	base, payments, fee, mined, total int64
	immature, unconfirmed             int64 // 0 if they are omitted

	word    string // "paid", "got", "net", or "" without payments
	differs bool   // whether ≠ stands before it
	omits   omission
}

// An omission is what a sum leaves out for lack of room.
type omission int

const (
	omitsNothing omission = iota
	omitsTotal
	omitsAllButPayments
)

// A balanceColumn is a column of the table of balances.
type balanceColumn struct {
	heading string
	nodes   []string
	cells   map[string]balanceCell // by owner
}

// checkBalances checks the table of balances. Its rows must be sums at a fork, and while the headline says which branch
// has won.
func (c *screenCheck) checkBalances() {
	if c.panels["BALANCES"] == nil && c.size == smallScreen && c.hasLongNote() {
		return
	}
	heading, rows := c.panel("BALANCES")
	base := basePattern.FindStringSubmatch(heading)
	start := c.rootOf(c.running())
	if c.told != nil && wonPattern.MatchString(c.headline()) {
		start = start.at(c.told.root.height)
	}
	c.expectNumber(basePattern, heading, start.height)
	if base == nil && c.needsSums() {
		c.fault("missing sums: the table does not begin at block %d", start.height)
	}
	columns := c.readBalances(heading, rows)
	for i, column := range columns {
		if oldColumnPattern.MatchString(column.heading) != c.areDown(column.nodes) {
			c.fault("wrong mark: only the balances of killed nodes are old: %s", column.heading)
		}
		faults := []string{"wrong balance: a column names no node"}
		for _, name := range column.nodes { // their waiting payments may differ
			if faults = c.falseBalances(column, c.states[name], base); len(faults) == 0 {
				break
			}
		}
		c.faults = append(c.faults, faults...)
		if i > 0 {
			c.checkDifferences(columns[i-1], column)
		}
	}
	c.checkOmissions(columns)
	for _, name := range c.running() {
		if !slices.ContainsFunc(columns, func(column balanceColumn) bool { return c.showsSideOf(name, column, base) }) {
			c.fault("hidden side: no column has the balances on the side of %s", name)
		}
	}
}

func widest(lines []string) (width int) {
	for _, line := range lines {
		width = max(width, utf8.RuneCountInString(line))
	}
	return width
}

func (c *screenCheck) areDown(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !c.states[name].isDown })
}

func (c *screenCheck) showsSideOf(name string, column balanceColumn, base []string) bool {
	return slices.ContainsFunc(c.sideOf(name), func(n string) bool { return len(c.falseBalances(column, c.states[n], base)) == 0 })
}

// needsSums reports whether there is a fork that plain totals would not explain.
func (c *screenCheck) needsSums() bool {
	root, top := c.rootOf(c.running()), c.highestTip(c.running())
	switch {
	case oldColumnPattern.MatchString(c.screen): // only for a killed node, as checkBalances ensures
		return false
	case c.labDir != "" && len(c.sides()) == 1 && top.height == root.height+1: // a lab's next block decides such a tie
		return false
	}
	return root != top || c.told != nil && c.isWhole() && wonPattern.MatchString(c.headline())
}

// Greatest widths of the terms that a sum can omit.
const (
	widestTotal   = len(" = 18,240.25")
	widestRewards = len(" -0.00000224 fee +2,500.25 mined")
)

// checkOmissions checks that the table omits nothing for which it certainly has room, and that a lab's totals have no
// parts.
func (c *screenCheck) checkOmissions(columns []balanceColumn) {
	omits := omitsNothing
	for _, column := range columns {
		for owner, cell := range column.cells {
			omits = max(omits, cell.omits)
			if c.labDir != "" && cell.immature+cell.unconfirmed > 0 {
				c.fault("crowded balance: a lab shows the parts of the total of %s", owner)
			}
		}
	}
	needed := map[omission]int{omitsTotal: widestTotal, omitsAllButPayments: widestRewards}[omits] * len(columns)
	if omits != omitsNothing && widest(c.panels["BALANCES"])+needed <= c.size[0] {
		c.fault("missing terms: the sums are cut short")
	}
}

func (c *screenCheck) readBalances(heading string, rows []string) (columns []balanceColumn) {
	for _, text := range separatorPattern.Split(basePattern.ReplaceAllString(heading, ""), -1) {
		columns = append(columns, balanceColumn{text, c.nodesOf(text, heading), map[string]balanceCell{}})
	}
	for _, row := range rows {
		owner, text, _ := strings.Cut(strings.TrimSpace(row), " ")
		if c.states[owner] == nil { // a note
			c.expectNumber(morePattern, row, len(c.names)-len(columns[0].cells))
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
	if shown := len(columns[0].cells); shown == 0 || c.size == largeScreen && shown < len(c.names) {
		c.fault("wrong balance: only %d wallets have a row", shown)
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
				base: grainsOf(base), payments: grainsOf(sum[1]), fee: grainsOf(sum[3]), mined: grainsOf(sum[4]), total: grainsOf(sum[6]),
				word: sum[2], differs: separators[i] == "≠", omits: omissionOf(sum[5], sum[6]),
			})
		case !isSum && total != nil:
			cells = append(cells, balanceCell{
				total: grainsOf(total[1]), immature: grainsOf(total[2]), unconfirmed: grainsOf(total[3]), differs: separators[i] == "≠",
			})
		}
	}
	return cells
}

func omissionOf(ellipsis, total string) omission {
	switch {
	case ellipsis != "":
		return omitsAllButPayments
	case total == "":
		return omitsTotal
	}
	return omitsNothing
}

// falseBalances returns the differences between a column and a node's books. base is the match of basePattern.
func (c *screenCheck) falseBalances(column balanceColumn, n *ledgerNode, base []string) (faults []string) {
	if at := heightPattern.FindStringSubmatch(column.heading); at != nil && integerOf(at[1]) != n.tip.height {
		faults = append(faults, fmt.Sprintf("wrong tip: the balances are %s, not %d", at[0], n.tip.height))
	}
	var coins int64
	for owner, got := range column.cells {
		want := c.totalOf(owner, n)
		if base != nil {
			want = c.sumOf(owner, n, n.tip.at(integerOf(base[1])))
		}
		if !got.rounds(want) {
			faults = append(faults, fmt.Sprintf("wrong balance: %s has %+v, not %+v", owner, want, got))
		}
		if base != nil && got.omits == omitsNothing && !isNear(got.base+got.payments+got.fee+got.mined, got.total, 5*rounding) {
			faults = append(faults, fmt.Sprintf("wrong sum: the row of %s does not add up: %+v", owner, got))
		}
		coins += got.total
	}
	supply := gain(n.tip.txsAbove(nil), func(string) bool { return true })
	hasAllCoins := c.labDir != "" && len(n.waiting) == 0 && coins > 0
	if hasAllCoins && !isNear(coins, supply, int64(len(c.names))*rounding) {
		faults = append(faults, fmt.Sprintf("wrong supply: a column adds up to %v, not %v", chain.Amount(coins), chain.Amount(supply)))
	}
	return faults
}

// totalOf returns the value of an owner's coins on a node, and the parts of it that are not spendable or in no block.
func (c *screenCheck) totalOf(owner string, n *ledgerNode) balanceCell {
	own := c.ownedBy(owner)
	return balanceCell{total: gain(n.txsAbove(nil), own), immature: c.immature(n.tip, own), unconfirmed: n.unconfirmed(own)}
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

// rounds reports whether the figures that a cell has are those of an exact one.
func (b balanceCell) rounds(exact balanceCell) bool {
	pairs := [][2]int64{{b.base, exact.base}, {b.payments, exact.payments}}
	if b.omits < omitsAllButPayments {
		pairs = append(pairs, [2]int64{b.fee, exact.fee}, [2]int64{b.mined, exact.mined})
	}
	if b.omits < omitsTotal {
		pairs = append(pairs, [2]int64{b.total, exact.total})
	}
	for _, part := range [][2]int64{{b.immature, exact.immature}, {b.unconfirmed, exact.unconfirmed}} {
		if part[0] > 0 {
			pairs = append(pairs, part)
		}
	}
	return b.word == exact.word && !slices.ContainsFunc(pairs, func(p [2]int64) bool { return !isNear(p[0], p[1], rounding) })
}

// checkDifferences checks that ≠ stands exactly between totals that differ. If a sum omits its total, the rounding of
// its terms leaves a small difference open.
func (c *screenCheck) checkDifferences(left, right balanceColumn) {
	for owner, b := range right.cells {
		a := left.cells[owner]
		differ := a.total != b.total
		switch b.omits {
		case omitsAllButPayments:
			continue
		case omitsTotal:
			if differ = !isNear(a.payments+a.fee+a.mined, b.payments+b.fee+b.mined, 8*rounding); !differ {
				continue
			}
		}
		if differ != b.differs {
			c.fault("wrong mark: the totals of %s differ: %v, but have ≠: %v", owner, differ, b.differs)
		}
	}
}
