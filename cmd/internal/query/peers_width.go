package query

import (
	"io"
	"net"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
)

// fitted returns the full table if it fits the terminal, or if out is not a terminal. Otherwise, it returns the short
// table, and drops the optional columns in the given order until that fits.
func fitted(out io.Writer, full, short cmdutil.Table, optional ...string) cmdutil.Table {
	if cmdutil.Fits(out, tableText(full)) {
		return full
	}
	for _, heading := range optional {
		if cmdutil.Fits(out, tableText(short)) {
			break
		}
		column := slices.Index(short[0], heading)
		for i, row := range short {
			short[i] = slices.Delete(row, column, column+1)
		}
	}
	return short
}

func tableText(t cmdutil.Table) string {
	var text strings.Builder
	t.Print(&text, "")
	return text.String()
}

// shortAddress returns HOST:PORT for a multiaddress such as /ip4/HOST/tcp/PORT, and any other address unchanged.
func shortAddress(address string) string {
	parts := strings.Split(address, "/")
	if len(parts) < 5 || parts[3] != "tcp" && parts[3] != "udp" {
		return address
	}
	return net.JoinHostPort(parts[2], parts[4])
}
