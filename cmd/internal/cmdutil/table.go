package cmdutil

import (
	"fmt"
	"io"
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

// Print prints the table. Each line begins with indent. The last cell of a row is not aligned, and may be wrapped.
func (t Table) Print(w io.Writer, indent string) {
	var widths []int // in the terminal's columns, of which a Chinese character takes two
	for _, row := range t {
		for i := range len(row) - 1 {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], lipgloss.Width(row[i]))
		}
	}
	for _, row := range t {
		before, last := indent, ""
		for i, cell := range row {
			last = strings.TrimRight(cell, " ")
			if i < len(row)-1 {
				before += cell + strings.Repeat(" ", widths[i]+2-lipgloss.Width(cell))
			}
		}
		if last == "" {
			before = strings.TrimRight(before, " ")
		}
		Wrap(w, before, last)
	}
}
