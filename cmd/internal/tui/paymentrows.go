package tui

// This file selects the payments that get a row if the table has no room for all.

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/converge/verdict"
)

// rowPriority orders the payments that compete for rows. The lowest value comes first.
type rowPriority int

const (
	selectedRow  rowPriority = iota
	headlineRow              // the headline is about it, or about its rival
	rivalRow                 // a rival of the selected payment
	unsettledRow             // it has no verdict yet
	settledRow
)

// rowPriorities returns the priority of each payment.
func (s *screen) rowPriorities() []rowPriority {
	told, priorities := s.now.headlinePayments(), make([]rowPriority, len(s.now.Txs))
	for i, tx := range s.now.Txs {
		switch {
		case i == s.cursor:
			priorities[i] = selectedRow
		case slices.Contains(told, tx.ID):
			priorities[i] = headlineRow
		case slices.Contains(s.selectedTx().Rivals, tx.ID):
			priorities[i] = rivalRow
		case tx.Verdict.Outcome == verdict.NotYet:
			priorities[i] = unsettledRow
		default:
			priorities[i] = settledRow
		}
	}
	return priorities
}

// headlinePayments returns the payment that the headline is about, if there is one, and a confirmed rival of it.
func (s *scene) headlinePayments() []chain.Hash {
	told := cmp.Or(s.spentOnBothSides(), s.undonePayment())
	if told == nil {
		return nil
	}
	if rival := s.confirmedRival(told); rival != nil {
		return []chain.Hash{told.ID, rival.ID}
	}
	return []chain.Hash{told.ID}
}

// countPayments returns the number of payments that have at least the given priority.
func (s *screen) countPayments(least rowPriority) int {
	return len(slices.DeleteFunc(s.rowPriorities(), func(p rowPriority) bool { return p > least }))
}

// keepPayments shortens the table of payments to its heading and so many rows, which keep their order. Among equals,
// it prefers the neighbours of the selected payment, so that the table scrolls with the cursor.
func (s *screen) keepPayments(lines []string, rows int) []string {
	if rows == len(s.now.Txs) {
		return lines
	}
	priorities, t := s.rowPriorities(), s.layOutTable(s.width)
	distance := func(i int) int { return max(i-s.cursor, s.cursor-i) }
	order := make([]int, len(priorities))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(priorities[a], priorities[b]), distance(a)-distance(b)) })
	kept := []string{t.heading(s.now, rows)}
	for _, i := range slices.Sorted(slices.Values(order[:rows])) {
		kept = append(kept, lines[1+i])
	}
	return kept
}
