package query

import (
	"io"
	"slices"
	"strings"

	"cairn/cmd/internal/terminal"
	"cairn/internal/hostport"
)

// fitted returns the full table if it fits the terminal, or if out is not a terminal. Otherwise, it returns the short
// table, and drops the optional columns in the given order until that fits.
func fitted(out io.Writer, full, short terminal.Table, optional ...string) terminal.Table {
	if terminal.Fits(out, tableText(full)) {
		return full
	}
	for _, heading := range optional {
		if terminal.Fits(out, tableText(short)) {
			break
		}
		column := slices.Index(short[0], heading)
		for i, row := range short {
			short[i] = slices.Delete(row, column, column+1)
		}
	}
	return short
}

func tableText(t terminal.Table) string {
	var text strings.Builder
	t.Print(&text, "")
	return text.String()
}

// shortAddress returns HOST:PORT for a multiaddress such as /ip4/HOST/tcp/PORT, and any other address unchanged.
func shortAddress(address string) string {
	if m, ok := hostport.Parse(address); ok {
		return m.HostPort()
	}
	return address
}
