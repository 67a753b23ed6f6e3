package walletcmd

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/txstate"
	"cairn/internal/english"
)

// sayHistory prints a row for each entry, below its date. Only the newest doubt is explained, below its entry.
func sayHistory(out io.Writer, entries []*historyEntry) {
	if len(entries) == 0 {
		return
	}
	var l terminal.List
	date, why := entries[0].date(), ""
	l.Note("", date)
	l.Row("TIME", "WHAT", "CRN", "STATE", "RISK", "ID")
	for _, e := range entries {
		if e.date() != date {
			date = e.date()
			l.Note("", date)
		}
		l.Row(append([]any{time.Unix(e.Time, 0).Format(time.TimeOnly), e.what(), e.amount()}, e.lastCells()...)...)
		e.addNotes(out, &l)
		if why == "" {
			why = cmp.Or(e.Doubt, e.verdict.Away)
			l.Note("  ", why)
		}
	}
	alignAmounts(l.Table[1:], 2)
	l.Print(out)
}

func (e *historyEntry) date() string { return valuetext.LocalTime(time.DateOnly, time.Unix(e.Time, 0)) }

// what returns a text such as "to ben", "from ann" or "mined, 7 blocks".
func (e *historyEntry) what() string {
	switch {
	case e.Kind == kindMined:
		return "mined, " + english.Plural(e.rewards+1, "block", "blocks")
	case e.Kind == kindMoved:
		return "to this wallet"
	case e.hasPartyInRow():
		return e.parties[0].String()
	}
	return e.Kind
}

// hasPartyInRow reports whether the entry has a single party, whose name leaves the row within 80 columns.
func (e *historyEntry) hasPartyInRow() bool {
	const room = 20
	return len(e.parties) == 1 && lipgloss.Width(terminal.Printable(terminal.Abbreviate(e.parties[0].String()))) <= room
}

// amount returns what the wallet has received or its payees have got, with a sign. For a payment to this wallet, it is
// the fee. If other wallets have contributed coins, it is at most this wallet's loss.
func (e *historyEntry) amount() string {
	switch {
	case e.Received >= e.Spent:
		return "+" + (e.Received - e.Spent).Text()
	case e.Kind == kindSent:
		return "-" + min(e.paid, e.Spent-e.Received).Text()
	}
	return "-" + (e.Spent - e.Received).Text()
}

// lastCells returns the entry's state, risk and id. A run of rewards has no id. Its range of depths shares one cell
// with the risk, so that it widens no column.
func (e *historyEntry) lastCells() []any {
	switch {
	case e.rewards == 0:
		return []any{e.shortState(), e.risk(), e.ID}
	case e.Fate != txstate.Confirmed:
		return []any{e.shortState()}
	}
	return []any{fmt.Sprintf("%d–%d deep, %s", e.Confirmations, e.deepest, e.riskOfRun())}
}

// shortState never says "confirmed", because the depth is that on one node.
func (e *historyEntry) shortState() string {
	switch e.Fate {
	case txstate.Confirmed:
		return fmt.Sprint(e.Confirmations, " deep")
	case txstate.Returned:
		return txstate.Waiting
	}
	return e.Fate
}

func (e *historyEntry) risk() string {
	if e.Fate != txstate.Confirmed {
		return ""
	}
	return confirmation.FormatRisk(e.verdict, confirmation.DepthOf(&e.Confirmations), confirmation.UsualShare)
}

// riskOfRun returns the risk of a run of rewards, which is at most that of the newest.
func (e *historyEntry) riskOfRun() string {
	switch {
	case e.Final:
		return confirmation.FinalMark
	case e.verdict.Risk == nil:
		return "risk " + confirmation.UnknownRisk
	}
	return "risk ≤" + strings.TrimPrefix(e.risk(), "<")
}

// addParties adds a line for each party. A terminal gets only the first maxParties, so that a payment to a long list
// does not hide the other entries.
func (e *historyEntry) addParties(out io.Writer, l *terminal.List) {
	const maxParties = 20
	for i, p := range e.parties {
		if more := len(e.parties) - i; i == maxParties && more > 1 && terminal.Width(out) > 0 {
			l.Note("  ", fmt.Sprintf("and %d more, which a pipe or --json lists", more))
			return
		}
		l.Note("  ", terminal.AbbreviateFor(out, p.String()+p.details))
	}
}

// addNotes adds the lines below the entry's row.
func (e *historyEntry) addNotes(out io.Writer, l *terminal.List) {
	if !e.hasPartyInRow() {
		e.addParties(out, l)
	}
	l.Note(terminal.MemoLabel, e.Memo)
	switch {
	case e.Fate == txstate.Confirmed && e.Undone > 0:
		l.Note("  ", "included again after a reorganisation")
	case e.Fate != txstate.Confirmed && e.Fate != txstate.Waiting:
		l.Note("  ", terminal.AbbreviateFor(out, e.state.String()))
	}
	if e.isPart {
		l.Note("  ", fmt.Sprintf("at least this much: the sum has only the newest %d of these rewards", e.rewards+1))
	}
	l.Note("  ", valuetext.Unless(e.Dead, e.Note))
	l.Note("  ", e.advice)
}
