package tui

import (
	"fmt"
	"slices"
	"strings"

	"cairn/rpc"
)

// totalFormat says how a table writes its totals.
type totalFormat struct {
	format    func(rpc.Amount) string
	withParts bool // whether the immature and unconfirmed parts follow each total
}

// totalLines returns the table of balances with a total for each side, as far as the sides fit.
func (s *scene) totalLines(rows []walletRow, width int, f totalFormat) []string {
	t := layOutTotals(rows, width, f)
	lines := []string{t.heading(s, slices.ContainsFunc(rows, walletRow.hasPurse), width)}
	for _, r := range rows {
		line := " " + left(r.name, t.name)
		for i, w := range r.sides[:t.sides] {
			line += r.separator(i, f.format) + left(t.total(w), t.cell)
		}
		lines = append(lines, line)
	}
	return lines
}

// mostTotalCell is the width of a side's column in a large window.
const mostTotalCell = 52

// totalTable is the layout of a table of totals. They are aligned at their decimal points.
type totalTable struct {
	name, whole, fraction, cell int // widths
	sides                       int // number of sides that fit
	unit                        string
	totalFormat
}

func layOutTotals(rows []walletRow, width int, f totalFormat) totalTable {
	t := totalTable{name: nameWidth(rows), whole: 1, sides: len(rows[0].sides), totalFormat: f}
	if t.sides == 1 {
		t.unit = " CRN"
	}
	for _, r := range rows {
		for _, w := range r.sides {
			if w.Balance != nil {
				whole, fraction := t.split(totalOf(w))
				t.whole, t.fraction = max(t.whole, len(whole)), max(t.fraction, len(fraction))
			}
		}
	}
	const between = len(" | ")
	free := width - t.name - len("   ") + between
	t.sides = max(1, min(t.sides, free/(t.whole+t.fraction+between)))
	t.cell = free/t.sides - between
	if t.sides > 1 {
		t.cell = min(t.cell, mostTotalCell)
	}
	return t
}

// split splits an amount at its decimal point, such as into "10,050" and ".5". The fraction is empty for whole coins.
func (t *totalTable) split(a rpc.Amount) (whole, fraction string) {
	text := t.format(a)
	whole, _, _ = strings.Cut(text, ".")
	return whole, text[len(whole):]
}

// heading names the nodes of each column.
func (t *totalTable) heading(s *scene, withPurses bool, width int) string {
	line := left(heading("BALANCES", false), 1+t.name)
	var notes []string
	if withPurses {
		notes = append(notes, faintStyle.paint(purseNote))
	}
	if len(s.Balances) == 1 {
		side, sees := s.Balances[0], "sees"
		if side.Old {
			sees = "last saw"
		}
		line += fmt.Sprintf("  as %s %s them at block %s", s.Nodes[side.Asked].Name, sees, formatHeight(side.Height))
		if t.withParts {
			notes = append(notes, faintStyle.paint("immature: mined, not spendable yet"))
		}
		return spread(append([]string{line}, notes...), width)
	}
	for i, side := range s.Balances[:t.sides] {
		line += plainSeparator(i) + left(t.sideHeading(s, side), t.cell)
	}
	return spread(append([]string{strings.TrimRight(line, " ")}, notes...), width)
}

// sideHeading names the nodes of one column among several, with as many words as fit.
func (t *totalTable) sideHeading(s *scene, side sideBalances) string {
	seen := "seen by "
	if side.Old {
		seen = "last seen by "
	}
	names := strongStyle.paint(s.label(side.Nodes, t.cell-len(seen)))
	switch at := " at block " + formatHeight(side.Height); {
	case columns(seen+names+at) <= t.cell:
		return seen + names + faintStyle.paint(at)
	case columns(seen+names) <= t.cell:
		return seen + names
	case side.Old:
		return "old: " + names
	}
	return names
}

// total returns a wallet's total, followed by its immature and unconfirmed parts if they are wanted and fit.
func (t *totalTable) total(w rpc.WalletBalance) string {
	b := w.Balance
	if b == nil {
		return unknownCell(w)
	}
	whole, fraction := t.split(totalOf(w))
	total := left(right(whole, t.whole)+fraction+t.unit, t.whole+t.fraction+len(t.unit))
	if !t.withParts {
		return total
	}
	var parts []string
	if b.Immature > 0 {
		parts = append(parts, t.format(b.Immature)+" immature")
	}
	if b.Unconfirmed > 0 {
		parts = append(parts, t.format(b.Unconfirmed)+" waiting")
	}
	room := t.cell - columns(total) - len(" ()")
	note := fitting(strings.Join(parts, ", "), room)
	if note == "" || columns(note) > room {
		return total
	}
	return total + " " + fairStyle.paint("("+note+")")
}
