package terminal

import (
	"strings"
	"testing"

	"cairn/chain"
)

func TestListAbbreviatesCellsOnlyForTerminal(t *testing.T) {
	id := strings.Repeat("0", 56) + "12345678"
	address := chain.Dev().FormatAddress(chain.Address{})
	var l List
	l.Note("", "above")
	l.Row("to "+address, "5", id)
	l.Note("  ", "")
	l.Note("  ", "cairn bump "+id)
	l.Row("x", "50", "last")
	short, command := "…"+address[len(address)-5:], "\n  cairn bump "+id+"\n"
	for width, want := range map[int]string{
		0:  "above\nto " + address + "  5   " + id + command + "x" + strings.Repeat(" ", len(address)+4) + "50  last\n",
		80: "above\nto " + short + "  5   …12345678" + command + "x          50  last\n",
		23: "above\nto " + short + "  5  …12345678" + command + "x  50  last\n",
	} {
		out := &OutputBuffer{Width: width}
		l.Print(out)
		if out.String() != want {
			t.Errorf("width %d:\n%s\nwant\n%s", width, out, want)
		}
	}
}
