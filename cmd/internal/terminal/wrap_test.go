package terminal

import (
	"fmt"
	"strings"
	"testing"
)

func TestFitLinesBreaksOnlyBetweenWords(t *testing.T) {
	id := strings.Repeat("f", 26)
	for line, want := range map[string]string{
		"a  short   line":                          "a  short   line",
		"  - the attacker never gives up":          "  - the attacker never gives\n    up",
		"pass  rule: all histories are whole":      "pass  rule: all histories are\n      whole",
		"1.5s  ann  adds a block of her own":       "1.5s  ann  adds a block of her\n           own",
		"a long label  another  has no room":       "a long label  another\n    has no room",
		"the risk of that is about 0.1 %.":         "the risk of that is about\n0.1 %.",
		"the fee of that is 0.00000224 CRN":        "the fee of that is\n0.00000224 CRN",
		"  block  " + id:                           "  block\n    " + id,
		"  block  " + id + id:                      "  block  " + id + id,
		"  to " + id + id:                          "  to " + id + id,
		"to see it: cairn watch f00d --until 6":    "to see it:\ncairn watch f00d --until 6",
		"  cairn send ben 5 --memo 'a  flat one'":  "  cairn send ben 5 --memo 'a  flat one'",
		"  export CAIRN_NETWORK=a-very-long-name":  "  export CAIRN_NETWORK=a-very-long-name",
		"join  cairn node --join X   (from there)": "join  cairn node --join X\n      (from there)",
		"> cairn rpc getblock " + id:               "> cairn rpc getblock " + id,
		"> curl -d '{}' http://127.0.0.1:29422/":   "> curl -d '{}' http://127.0.0.1:29422/",
		`ask ben for "cairn wallet address", too`:  "ask ben for\n" + `"cairn wallet address", too`,
		`the lab is in C:\Ann Lee\.cairn`:          "the lab is in\n" + `C:\Ann Lee\.cairn`,
	} {
		for _, text := range []string{line, want} { // Show also passes the lines that Wrap has made
			if got := FitLines(&OutputBuffer{Width: 30}, text); got != want {
				t.Errorf("got\n%s\nwant\n%s", got, want)
			}
		}
		if got := FitLines(new(strings.Builder), line); got != line {
			t.Errorf("a pipe gets %q instead of %q", got, line)
		}
	}
}

func TestVerbatimLinesAreNotWrapped(t *testing.T) {
	b := &OutputBuffer{Width: 6}
	fmt.Fprintln(b, "one two")
	fmt.Fprintln(Verbatim(b), "at 5s heal")
	fmt.Fprintln(b, "three four")
	b.fit()
	if want := "one\ntwo\nat 5s heal\nthree\nfour\n"; b.String() != want {
		t.Errorf("got\n%swant\n%s", b, want)
	}
}

func TestWrapParagraphKeepsBreaksThatFit(t *testing.T) {
	for width, want := range map[int]string{0: "a b c\nd\n", 9: "a b c\nd\n", 3: "a b\nc d\n"} {
		b := &OutputBuffer{Width: width}
		WrapParagraph(b, "a b c\nd")
		if b.String() != want {
			t.Errorf("%d columns: got %q, want %q", width, b, want)
		}
	}
}

func TestWrapKeepsSpacesWithinLine(t *testing.T) {
	if got, want := wrap("", "'a  b`c' is not an id", 15), "'a  b`c' is not\nan id"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
