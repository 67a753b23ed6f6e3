package tui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/english"
	"cairn/rpc"
)

const (
	differsGlyph    = "≠"
	mostBalanceCell = 42 // width of a side's column in a large window
	mostOwner       = 16 // width of a wallet's name
	leastBalances   = 4  // lines of a table that omits wallets: the heading, two wallets, and the number of the others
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

// gap returns by how much the wallet's totals on two sides differ, or 0 if one is unknown.
func (r *walletRow) gap(a, b int) rpc.Amount {
	x, y := r.sides[a].Balance, r.sides[b].Balance
	if x == nil || y == nil {
		return 0
	}
	return max(x.Total, y.Total) - min(x.Total, y.Total)
}

// widestGap returns the greatest difference between the wallet's totals.
func (r *walletRow) widestGap() (gap rpc.Amount) {
	for a := range r.sides {
		for b := range a {
			gap = max(gap, r.gap(a, b))
		}
	}
	return gap
}

// balanceTable is the layout of the table of balances. Totals are aligned at their decimal points.
type balanceTable struct {
	name, whole, fraction, cell int // widths
	sides                       int // number of sides that fit
	unit                        string
}

func layOutBalances(rows []walletRow, width int) balanceTable {
	t := balanceTable{name: len("BALANCES"), whole: 1, sides: len(rows[0].sides)}
	if t.sides == 1 {
		t.unit = " CRN"
	}
	for _, r := range rows {
		t.name = max(t.name, min(columns(r.name), mostOwner))
		for _, w := range r.sides {
			if w.Balance != nil {
				whole, fraction := splitAmount(w.Balance.Total)
				t.whole, t.fraction = max(t.whole, len(whole)), max(t.fraction, len(fraction))
			}
		}
	}
	const between = len(" | ")
	free := width - t.name - len("   ") + between
	t.sides = max(1, min(t.sides, free/(t.whole+t.fraction+between)))
	t.cell = free/t.sides - between
	if t.sides > 1 {
		t.cell = min(t.cell, mostBalanceCell)
	}
	return t
}

// splitAmount splits an amount at its decimal point, such as into "10,050" and ".5". The fraction is empty for whole
// coins.
func splitAmount(a rpc.Amount) (whole, fraction string) {
	text := english.Number(a.String())
	whole, _, _ = strings.Cut(text, ".")
	return whole, text[len(whole):]
}

// balanceLines returns the table of balances in at most height lines, or nil if no node has reported any. If it must
// omit wallets, it keeps those of the selected payment, and then those whose totals differ most.
func (s *screen) balanceLines(width, height int) []string {
	rows := s.now.walletRows()
	if len(rows) == 0 {
		return nil
	}
	t := layOutBalances(rows, width)
	lines, shown := []string{s.balanceHeading(&t, width)}, rows
	if len(rows) >= height {
		shown = s.notableWallets(rows, max(0, height-2))
	}
	for i := range shown {
		lines = append(lines, t.row(&shown[i], width))
	}
	if more := len(rows) - len(shown); more > 0 {
		lines = append(lines, faintStyle.paint(fmt.Sprintf(" and %d more: press b", more)))
	}
	return lines
}

// notableWallets returns n of the rows, in their order.
func (s *screen) notableWallets(rows []walletRow, n int) []walletRow {
	var parties []string
	if tx := s.selectedTx(); tx != nil && tx.transfer() != nil {
		parties = append([]string{tx.transfer().From}, tx.transfer().To...)
	}
	weight := func(r walletRow) rpc.Amount {
		if slices.Contains(parties, r.name) {
			return rpc.Amount(chain.MaxAmount)
		}
		return r.widestGap()
	}
	notable := slices.SortedStableFunc(slices.Values(rows), func(a, b walletRow) int { return cmp.Compare(weight(b), weight(a)) })[:n]
	return slices.DeleteFunc(slices.Clone(rows), func(r walletRow) bool {
		return !slices.ContainsFunc(notable, func(o walletRow) bool { return o.name == r.name })
	})
}

// balanceHeading returns the heading, which names the nodes of each column.
func (s *screen) balanceHeading(t *balanceTable, width int) string {
	line, sides := left(heading("BALANCES", false), 1+t.name)+"  ", s.now.Balances
	if len(sides) == 1 {
		sees := cmp.Or(cmdutil.Unless(sides[0].Old, "sees"), "last saw")
		view := fmt.Sprintf("as %s %s them at block %s", s.now.Nodes[sides[0].Asked].Name, sees, formatHeight(sides[0].Height))
		return spread([]string{line + view, faintStyle.paint("immature: mined, not spendable yet")}, width)
	}
	var cells []string
	for _, side := range sides[:t.sides] {
		seen := cmdutil.Unless(!side.Old, "last ") + "seen by "
		names := seen + strongStyle.paint(s.now.label(side.Nodes, t.cell-len(seen)))
		if at := " at block " + formatHeight(side.Height); columns(names+at) <= t.cell {
			names += faintStyle.paint(at)
		}
		cells = append(cells, left(names, t.cell))
	}
	return line + strings.Join(cells, " "+badStyle.paint("┊")+" ")
}

// row returns a wallet's line. Between two sides that differ, differsGlyph replaces the dotted line.
func (t *balanceTable) row(r *walletRow, width int) string {
	tone, gap := plainStyle, r.widestGap()
	if gap > 0 {
		tone = warnStyle
	}
	line := " " + left(r.name, t.name) + "  " + left(t.balance(r.sides[0], tone), t.cell)
	for i := 1; i < t.sides; i++ {
		between := "┊"
		if r.gap(i-1, i) > 0 {
			between = differsGlyph
		}
		line += " " + badStyle.paint(between) + " " + left(t.balance(r.sides[i], tone), t.cell)
	}
	if gap == 0 {
		return line
	}
	return spread([]string{line, warnStyle.paint(roughly(gap) + " CRN apart")}, width)
}

// balance returns a wallet's total, followed by its immature and unconfirmed parts if they fit.
func (t *balanceTable) balance(w rpc.WalletBalance, tone style) string {
	b := w.Balance
	if b == nil {
		return faintStyle.paint(cmp.Or(rpc.Clean(w.Unknown), "?"))
	}
	whole, fraction := splitAmount(b.Total)
	total := tone.paint(right(whole, t.whole)) + faintStyle.paint(fraction) + t.unit
	total = left(total, t.whole+t.fraction+len(t.unit))
	var parts []string
	if b.Immature > 0 {
		parts = append(parts, roughly(b.Immature)+" immature")
	}
	if b.Unconfirmed > 0 {
		parts = append(parts, roughly(b.Unconfirmed)+" unconfirmed")
	}
	room := t.cell - columns(total) - len(" ()")
	note := fitting(strings.Join(parts, ", "), room)
	if note == "" || columns(note) > room {
		return total
	}
	return total + " " + fairStyle.paint("("+note+")")
}

// roughly formats an amount of at least 1 CRN with up to two decimals, and marks it if that drops digits.
func roughly(a rpc.Amount) string {
	const cent = rpc.Amount(chain.CRN / 100)
	if a < rpc.Amount(chain.CRN) || a%cent == 0 {
		return english.Number(a.String())
	}
	return "≈" + english.Number(((a + cent/2) / cent * cent).String())
}

// balancePageLines returns the page with all wallets.
func (s *screen) balancePageLines() []string {
	if s.now == nil || len(s.now.Balances) == 0 {
		return []string{"", " no node has reported balances yet"}
	}
	lines := append([]string{""}, s.balanceLines(s.width, len(s.now.Balances[0].Wallets)+1)...)
	notes := []string{
		s.now.lossSentence(),
		"Each figure is a wallet's total in CRN. Of that total, immature rewards can be spent after some more blocks, " +
			"and unconfirmed coins are not in a block yet.",
		"While nodes disagree, each side has a column, and " + differsGlyph + " marks the totals that differ.",
	}
	if s.lab != nil {
		notes = append(notes, "The key d and the page pay from coins that the lab keeps for each node, so the payer's wallet does not shrink.")
	}
	for _, note := range notes {
		if note != "" {
			lines = slices.Concat(lines, []string{""}, s.wrap(" ", note))
		}
	}
	return lines
}
