package terminal

import (
	"fmt"
	"io"
	"iter"
	"strings"

	"charm.land/lipgloss/v2"
)

// Table contains the rows of a table, which is printed with aligned columns.
type Table [][]string

// Row adds a row. Its cells are formatted with fmt.Sprint.
func (t *Table) Row(words ...any) {
	line := make([]string, len(words))
	for i, w := range words {
		line[i] = Printable(fmt.Sprint(w)) // escapes widen a cell, so they are needed before it is measured
	}
	*t = append(*t, line)
}

// Print prints the table. Each line begins with indent. The last cell of a row is not aligned, and may be wrapped. A
// table that is too wide for a terminal gets another layout, with all its cells.
func (t Table) Print(w io.Writer, indent string) {
	parts := []Table{t}
	if width := Width(w); width > 0 {
		parts = t.fit(width - len(indent))
	}
	for i, part := range parts {
		if i > 0 {
			fmt.Fprintln(w)
		}
		for before, last := range part.lines() {
			before = indent + before
			if last == "" {
				before = strings.TrimRight(before, " ")
			}
			Wrap(w, before, last)
		}
	}
}

const columnGap = "  "

// lines returns the line of each row in two parts: the aligned cells, and the text of the last cell.
func (t Table) lines() iter.Seq2[string, string] {
	widths := make([]int, t.columnCount()) // in the terminal's columns, of which a Chinese character takes two
	for _, row := range t {
		for i := range len(row) - 1 {
			widths[i] = max(widths[i], lipgloss.Width(row[i]))
		}
	}
	return func(yield func(before, last string) bool) {
		for _, row := range t {
			if !yield(align(row, widths)) {
				return
			}
		}
	}
}

// align pads the cells of a row, and splits the line before the text of the last one.
func align(row []string, widths []int) (before, last string) {
	line := ""
	for i, text := range row {
		line += text
		last = strings.Trim(text, " ")
		if i < len(row)-1 {
			line += strings.Repeat(" ", widths[i]-lipgloss.Width(text)) + columnGap
		}
	}
	return strings.TrimSuffix(strings.TrimRight(line, " "), last), last
}
