package terminal

import (
	"strings"
	"testing"
)

func TestPrintableEscapesControlCharacters(t *testing.T) {
	for s, want := range map[string]string{
		"plain — ⅓ 漢字\nnext": "plain — ⅓ 漢字\nnext", "cairn/1.0\x1b[2J\u202e": `cairn/1.0\u001b[2J\u202e`, "a\rb\tc\x00": `a\u000db\u0009c\u0000`,
		"\u009b31m": `\u009b31m`, "\U000e0041": `\udb40\udc41`, "\xff": "\ufffd",
	} {
		if got := Printable(s); got != want {
			t.Errorf("%q is printed %q, want %q", s, got, want)
		}
	}
}

// At a terminal, sentences are wrapped between words, and commands in backticks are not broken.
func TestWrappedTextFitsTerminalWidth(t *testing.T) {
	const text = "The branch with more work has won: `cairn explain fork` tells why."
	for width, want := range map[int]string{
		0:  "  " + text + "\n",
		80: "  " + text + "\n",
		40: "  The branch with more work has won:\n  `cairn explain fork` tells why.\n",
		25: "  The branch with more\n  work has won:\n  `cairn explain fork`\n  tells why.\n",
		10: "  The\n  branch\n  with\n  more\n  work has\n  won:\n  `cairn explain fork`\n  tells\n  why.\n",
	} {
		p := &OutputBuffer{Width: width}
		Wrap(p, "  ", text)
		if got := p.String(); got != want {
			t.Errorf("%d columns:\n%swant:\n%s", width, got, want)
		}
	}
}

func TestTableWrapsLastColumn(t *testing.T) {
	var rows Table
	rows.Row("to", "9000 CRN to dcrn1qqq")
	rows.Row("from", "a", "b")
	rows.Row("fee", "")
	p := &OutputBuffer{Width: 20}
	rows.Print(p, "  ")
	if want := "  to    9000 CRN to\n        dcrn1qqq\n  from  a  b\n  fee\n"; p.String() != want {
		t.Errorf("got\n%swant\n%s", p.String(), want)
	}
}

func TestTableAlignsWideCharacters(t *testing.T) {
	var table Table
	table.Row("节点", 1)
	table.Row("ann", 2)
	var out strings.Builder
	table.Print(&out, "")
	if want := "节点  1\nann   2\n"; out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}
