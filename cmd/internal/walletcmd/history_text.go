package walletcmd

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/converge/txstate"
	"cairn/internal/english"
)

// sayHistory prints a row for each entry, below its date. Only the newest doubt is explained, below its entry.
func sayHistory(out io.Writer, entries []*historyEntry) {
	if len(entries) == 0 {
		return
	}
	var l cmdutil.List
	date, why := entries[0].date(), ""
	l.Note("", date)
	l.Row("TIME", "WHAT", "CRN", "STATE", "RISK", "ID")
	for _, e := range entries {
		if e.date() != date {
			date = e.date()
			l.Note("", date)
		}
		l.Row(time.Unix(e.Time, 0).Format(time.TimeOnly), e.what(), e.netAmount(), e.shortState(), e.risk(), e.idUnlessRun())
		for _, text := range e.notes(out) {
			l.Note("  ", text)
		}
		if why == "" {
			why = cmp.Or(e.Doubt, e.verdict.Away)
			l.Note("  ", why)
		}
	}
	alignAmounts(l.Table[1:], 2)
	l.Print(out)
}

func (e *historyEntry) date() string { return cmdutil.LocalTime(time.DateOnly, time.Unix(e.Time, 0)) }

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
	return len(e.parties) == 1 && len([]rune(cmdutil.Abbreviate(e.parties[0].String()))) <= room
}

// netAmount returns the amount by which the transaction changes the wallet's balance, with a sign.
func (e *historyEntry) netAmount() string {
	if e.Received >= e.Spent {
		return "+" + (e.Received - e.Spent).Text()
	}
	return "-" + (e.Spent - e.Received).Text()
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
	return query.FormatRisk(e.verdict, query.DepthOf(&e.Confirmations), query.UsualShare)
}

func (e *historyEntry) idUnlessRun() string { return cmdutil.Unless(e.rewards > 0, e.ID.String()) }

// notes returns the lines below the entry's row, some of which may be empty.
func (e *historyEntry) notes(out io.Writer) (lines []string) {
	isPipe := cmdutil.Width(out) == 0
	for _, p := range e.parties {
		if !e.hasPartyInRow() || (isPipe && p.isNamed) { // a script may search for the address
			lines = append(lines, cmdutil.InList(out, p.String()+p.details))
		}
	}
	if e.Memo != "" {
		lines = append(lines, "memo "+e.Memo)
	}
	switch {
	case e.Fate == txstate.Confirmed && e.Undone > 0:
		lines = append(lines, "included again after a reorganisation")
	case e.Fate != txstate.Confirmed && e.Fate != txstate.Waiting:
		lines = append(lines, cmdutil.InList(out, e.state.String()))
	}
	if e.isPart {
		lines = append(lines, fmt.Sprintf("at least this much: the sum has only the newest %d of these rewards", e.rewards+1))
	}
	return append(lines, cmdutil.Unless(e.Dead, e.Note), e.advice)
}
