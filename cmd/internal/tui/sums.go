package tui

import (
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// sumDetail is how much of each sum a table shows.
type sumDetail int

const (
	wholeSums sumDetail = iota
	withoutTotals
	onlyPayments // with an ellipsis for fees and rewards
)

// sumLines returns the table of balances at a fork: each wallet's value at the last shared block, and a sum for each
// side, with as much detail as fits. It returns nil if a sum is missing or old, or if not even the payments fit.
func (s *scene) sumLines(rows []walletRow, width int) []string {
	since, ok := commonStart(rows)
	if !ok || slices.ContainsFunc(s.Balances, func(side sideBalances) bool { return side.Old }) {
		return nil
	}
	for detail := wholeSums; detail <= onlyPayments; detail++ {
		lines := s.sumTable(rows, since, detail)
		if widest(lines) > width {
			continue
		}
		if slices.ContainsFunc(rows, walletRow.hasPurse) {
			lines[0] = spread([]string{strings.TrimRight(lines[0], " "), faintStyle.paint(purseNote)}, width)
		}
		return lines
	}
	return nil
}

// sumTable returns the table of sums that start at the given height, however wide it is.
func (s *scene) sumTable(rows []walletRow, since uint64, detail sumDetail) []string {
	lines, name := []string{"block " + formatHeight(since)}, nameWidth(rows)
	for _, r := range rows {
		lines = append(lines, termsOf(r.sides[0].Sum).start)
	}
	start := widest(lines)
	lines[0] = heading("BALANCES", false) + " at " + lines[0] + " + changes on "
	for i, r := range rows {
		lines[i+1] = " " + left(r.name, name) + " " + right(lines[i+1], start)
	}
	for side := range s.Balances {
		cells := sumCells(rows, side, detail)
		for i, r := range rows {
			lines[i+1] += r.separator(side, rounded) + cells[i]
		}
		if side > 0 {
			lines[0] += plainSeparator(side) + "on "
		}
		lines[0] += strongStyle.paint(s.label(s.Balances[side].Nodes, max(cellWidth, widest(lines[1:])-columns(lines[0]))))
		width := widest(lines)
		for i := range lines {
			lines[i] = left(lines[i], width)
		}
	}
	return lines
}

// commonStart returns the height at which all sums start. ok is false unless every known balance has such a sum, and
// the sides agree on its first term. Their answers may be from different polls.
func commonStart(rows []walletRow) (since uint64, ok bool) {
	for _, r := range rows {
		first := r.sides[0].Sum
		for _, w := range r.sides {
			switch {
			case w.Balance == nil:
			case w.Sum == nil || first == nil:
				return 0, false
			case w.Sum.Since != first.Since || w.Sum.Start != first.Start:
				return 0, false
			default:
				since, ok = first.Since, true
			}
		}
	}
	return since, ok
}

// terms are the texts of a sum. The page has the same ones; both must pass testdata/sums.json.
type terms struct {
	start, total string
	payment      string // "" if the wallet has neither paid nor got anything
	fee, mined   string // "" if there is none
}

// termsOf returns the zero value if the sum is nil. It omits fees that the rounding of other terms would hide.
func termsOf(s *rpc.BalanceSum) (t terms) {
	if s == nil {
		return t
	}
	t.start, t.total = rounded(s.Start), rounded(s.Total)
	switch {
	case s.Got > 0 && s.Paid > 0:
		t.payment = difference(s.Got, s.Paid) + " net"
	case s.Got > 0:
		t.payment = "+" + rounded(s.Got) + " got"
	case s.Paid > 0:
		t.payment = "−" + rounded(s.Paid) + " paid"
	}
	isRounded := max(s.Start, s.Got, s.Mined, s.Total) >= rpc.Amount(chain.CRN)
	if hidden := isRounded && s.Fees < cent/2; s.Fees > 0 && !hidden {
		t.fee = "−" + rounded(s.Fees) + " fee"
	}
	if s.Mined > 0 {
		t.mined = "+" + rounded(s.Mined) + " mined"
	}
	return t
}

// difference formats a − b with its sign.
func difference(a, b rpc.Amount) string {
	switch {
	case a > b:
		return "+" + rounded(a-b)
	case a < b:
		return "−" + rounded(b-a)
	}
	return "0"
}

// sumCells returns each row's sum on one side, with equal terms below each other.
func sumCells(rows []walletRow, side int, detail sumDetail) (cells []string) {
	var payments, fees, mined, totals []string
	for _, r := range rows {
		t := termsOf(r.sides[side].Sum)
		if detail == onlyPayments {
			t.fee, t.mined = "", valuetext.Unless(t.fee+t.mined == "", "…")
		}
		payments, fees = append(payments, strongStyle.paint(warnStyle.paint(t.payment))), append(fees, t.fee)
		mined, totals = append(mined, t.mined), append(totals, t.total)
	}
	for i := range rows {
		var parts []string
		if width := widest(payments); width > 0 {
			parts = append(parts, left(payments[i], width))
		}
		for _, column := range [][]string{fees, mined} {
			if width := widest(column); width > 0 {
				parts = append(parts, faintStyle.paint(right(column[i], width)))
			}
		}
		if payments[i]+fees[i]+mined[i] == "" {
			parts = []string{faintStyle.paint("nothing")}
		}
		cells = append(cells, strings.Join(parts, " "))
	}
	width := widest(cells)
	for i, r := range rows {
		switch {
		case r.sides[side].Sum == nil:
			cells[i] = unknownCell(r.sides[side])
		case detail == wholeSums:
			cells[i] = left(cells[i], width) + " = " + right(totals[i], widest(totals))
		}
	}
	return cells
}

func widest(texts []string) (width int) {
	for _, text := range texts {
		width = max(width, columns(text))
	}
	return width
}
