package tui

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/internal/english"
	"cairn/rpc"
)

const (
	differsGlyph  = "≠"
	purseNote     = "(wallet + purse)" // in the heading of a table whose totals include them
	mostOwner     = 16                 // width of a wallet's name
	leastBalances = 4                  // lines of the smallest table: the heading, and the three parties of a double spend
)

// walletRow is a wallet with its balance on each side. A side that does not know the wallet has the zero value.
type walletRow struct {
	name  string
	sides []rpc.WalletBalance
}

// walletRows returns a row for each wallet of the first side.
func (s *scene) walletRows() (rows []walletRow) {
	if len(s.Balances) == 0 {
		return nil
	}
	for _, w := range s.Balances[0].Wallets {
		row := walletRow{name: rpc.Clean(w.Name), sides: make([]rpc.WalletBalance, len(s.Balances))}
		for i, side := range s.Balances {
			if at := slices.IndexFunc(side.Wallets, func(o rpc.WalletBalance) bool { return o.Name == w.Name }); at >= 0 {
				row.sides[i] = side.Wallets[at]
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// totalOf returns the value of all coins of a wallet's node. The balance must be known.
func totalOf(w rpc.WalletBalance) rpc.Amount {
	if w.Purse == nil {
		return w.Balance.Total
	}
	return w.Balance.Total + *w.Purse
}

func (r walletRow) hasPurse() bool { return r.sides[0].Purse != nil }

// paymentsDiffer reports whether the wallet's payments since the fork are known to differ between a side and the one
// before.
func (r walletRow) paymentsDiffer(side int) bool {
	a, b := r.sides[side-1].Sum, r.sides[side].Sum
	if a == nil || b == nil || a.Since != b.Since {
		return false
	}
	return a.Got != b.Got || a.Paid != b.Paid
}

// separator returns the text before a side's cell, which marks a total that differs from the one before in a format.
func (r walletRow) separator(side int, format func(rpc.Amount) string) string {
	if side == 0 {
		return plainSeparator(side)
	}
	if a, b := r.sides[side-1], r.sides[side]; a.Balance != nil && b.Balance != nil && format(totalOf(a)) != format(totalOf(b)) {
		return " " + badStyle.paint(differsGlyph) + " "
	}
	return plainSeparator(side)
}

func plainSeparator(side int) string {
	if side == 0 {
		return "  "
	}
	return " " + faintStyle.paint("┊") + " "
}

func nameWidth(rows []walletRow) int {
	width := len("BALANCES")
	for _, r := range rows {
		width = max(width, min(columns(r.name), mostOwner))
	}
	return width
}

func unknownCell(w rpc.WalletBalance) string {
	return faintStyle.paint(cmp.Or(rpc.Clean(w.Unknown), "?"))
}

// balanceLines returns the table of balances in at most height lines, or nil if no node has reported any. At a fork, it
// shows sums if possible, and otherwise totals.
func (s *screen) balanceLines(width, height int) []string {
	all := s.now.walletRows()
	if len(all) == 0 {
		return nil
	}
	rows := s.notableWallets(all, height-1)
	lines := s.now.sumLines(rows, width)
	if lines == nil {
		lines = s.now.totalLines(rows, width, totalFormat{format: rounded, withParts: !s.now.InLab})
	}
	if more := len(all) - len(rows); more > 0 && len(lines) < height {
		lines = append(lines, faintStyle.paint(fmt.Sprintf(" and %d more: press b", more)))
	}
	return lines
}

// notableWallets returns the rows that get one of so many lines, in their order. It prefers the parties of the selected
// payment and its rivals, and then wallets whose payments differ. Unless these parties need it, the last line stays
// free to count the other wallets.
func (s *screen) notableWallets(rows []walletRow, lines int) []walletRow {
	if len(rows) <= lines {
		return rows
	}
	parties := s.selectedParties()
	var first, second, rest []int
	for i, r := range rows {
		switch {
		case slices.Contains(parties, r.name):
			first = append(first, i)
		case r.paymentsDifferAnywhere():
			second = append(second, i)
		default:
			rest = append(rest, i)
		}
	}
	if len(first) != lines {
		lines--
	}
	var notable []walletRow
	for _, i := range slices.Sorted(slices.Values(slices.Concat(first, second, rest)[:max(1, lines)])) {
		notable = append(notable, rows[i])
	}
	return notable
}

func (r walletRow) paymentsDifferAnywhere() bool {
	for side := 1; side < len(r.sides); side++ {
		if r.paymentsDiffer(side) {
			return true
		}
	}
	return false
}

// selectedParties returns the payers and payees of the selected payment and its rivals.
func (s *screen) selectedParties() (names []string) {
	selected := s.selectedTx()
	if selected == nil {
		return nil
	}
	for _, tx := range s.now.Txs {
		if t := tx.transfer(); t != nil && (tx.ID == selected.ID || slices.Contains(selected.Rivals, tx.ID)) {
			names = slices.Concat(names, []string{t.From}, t.To)
		}
	}
	if slices.Contains(names, rpc.OwnLabel) {
		names = append(names, s.now.Nodes[s.now.Viewpoint].Name)
	}
	return names
}

const cent = rpc.Amount(chain.CRN / 100)

// rounded formats an amount of at least 1 CRN with up to two decimals, and a smaller one with every digit.
func rounded(a rpc.Amount) string {
	if a >= rpc.Amount(chain.CRN) {
		a = (a + cent/2) / cent * cent
	}
	return exact(a)
}

func exact(a rpc.Amount) string { return english.Number(a.String()) }

// balancePageLines returns the page with all wallets and purses, and every digit.
func (s *screen) balancePageLines() []string {
	if s.now == nil || len(s.now.walletRows()) == 0 {
		return []string{"", " no node has reported balances yet"}
	}
	rows := s.now.walletRows()
	lines := append([]string{""}, s.now.totalLines(withPursesApart(rows), s.width, totalFormat{format: exact, withParts: true})...)
	notes := []string{
		s.now.lossSentence(),
		"Each figure is a total in CRN. Of that total, immature rewards can be spent after some more blocks, " +
			"and waiting coins are not in a block yet.",
	}
	if slices.ContainsFunc(rows, walletRow.hasPurse) {
		notes = append(notes, "The key d, the page and scenarios pay from a node's purse. Commands use only its wallet.")
	}
	for _, note := range notes {
		if note != "" {
			lines = slices.Concat(lines, []string{""}, s.wrap(" ", note))
		}
	}
	return lines
}

// withPursesApart gives each purse a row of its own.
func withPursesApart(rows []walletRow) (apart []walletRow) {
	for _, r := range rows {
		if !r.hasPurse() {
			apart = append(apart, r)
			continue
		}
		wallet := walletRow{r.name + " wallet", make([]rpc.WalletBalance, len(r.sides))}
		purse := walletRow{r.name + " purse", make([]rpc.WalletBalance, len(r.sides))}
		for i, w := range r.sides {
			wallet.sides[i] = rpc.WalletBalance{Balance: w.Balance, Unknown: w.Unknown}
			if w.Purse != nil {
				purse.sides[i].Balance = &rpc.Balance{Total: *w.Purse}
			}
		}
		apart = append(apart, wallet, purse)
	}
	return apart
}
