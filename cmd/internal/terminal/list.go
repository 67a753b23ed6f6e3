package terminal

import (
	"io"
	"slices"
	"strings"
)

// A List is a table with one row for each entry. Its cells contain whole ids and addresses, which Print abbreviates for
// a terminal.
type List struct {
	Table
	notes map[int][]note // by the number of rows above them
}

// MemoLabel is the prefix of a note with a payment's memo. The payer chooses that text, so all its lines stay behind
// the label.
const MemoLabel = "  memo "

type note struct{ prefix, text string }

// Note adds a line below the rows so far, unless the text is empty. It is never abbreviated, so it may contain a
// command.
func (l *List) Note(prefix, text string) {
	if text == "" {
		return
	}
	if l.notes == nil {
		l.notes = map[int][]note{}
	}
	l.notes[len(l.Table)] = append(l.notes[len(l.Table)], note{prefix, text})
}

// Print prints the list. If a terminal is too narrow for a list with notes, its rows are wrapped and not aligned,
// because the other layouts of a table would separate them from their notes.
func (l *List) Print(w io.Writer) {
	t := l.cellsFor(w)
	if len(l.notes) == 0 {
		t.Print(w, "")
		return
	}
	isAligned := l.Fits(w)
	l.printNotes(w, 0)
	done := 0
	for before, last := range t.lines() {
		if !isAligned {
			before, last = t[done][0]+columnGap, strings.Join(t[done][1:], columnGap)
		}
		Wrap(w, before, last)
		done++
		l.printNotes(w, done)
	}
}

// Fits reports whether w is wide enough for each row.
func (l *List) Fits(w io.Writer) bool {
	for before, last := range l.cellsFor(w).lines() {
		if !Fits(w, before+last) {
			return false
		}
	}
	return true
}

func (l *List) cellsFor(w io.Writer) (t Table) {
	for _, row := range l.Table {
		row = slices.Clone(row)
		for i, text := range row {
			row[i] = AbbreviateFor(w, text)
		}
		t = append(t, row)
	}
	return t
}

func (l *List) printNotes(w io.Writer, rowsAbove int) {
	for _, n := range l.notes[rowsAbove] {
		Wrap(w, n.prefix, n.text)
	}
}
