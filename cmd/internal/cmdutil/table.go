package cmdutil

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// Table contains the rows of a table, which is printed with aligned columns.
type Table [][]string

// Row adds a row. Its cells are formatted with fmt.Sprint.
func (t *Table) Row(words ...any) {
	line := make([]string, len(words))
	for i, w := range words {
		line[i] = TextForLocale(fmt.Sprint(w))
	}
	*t = append(*t, line)
}

// Print prints the table. Each line begins with indent.
func (t Table) Print(w io.Writer, indent string) {
	var b bytes.Buffer
	tabs := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, line := range t {
		fmt.Fprintln(tabs, strings.Join(line, "\t"))
	}
	_ = tabs.Flush() // writing to a buffer does not fail
	// simple means that no cell contains a line break, so that each line is one row.
	simple, i := strings.Count(b.String(), "\n") == len(t), 0
	for line := range strings.Lines(b.String()) {
		before, last := strings.TrimRight(indent+line, " \n"), ""
		if simple && len(t[i]) > 0 {
			last = t[i][len(t[i])-1]
		}
		if cell, ends := strings.CutSuffix(before, last); ends {
			before = cell
		} else { // the last cell ended with spaces, which TrimRight has removed
			last = ""
		}
		Wrap(w, before, last)
		i++
	}
}
