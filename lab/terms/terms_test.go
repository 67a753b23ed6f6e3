package terms

import (
	"fmt"
	"strings"
	"testing"

	"cairn/internal/testfile"
)

const manual = "../../docs/terms.md"

// The manual has the same definitions as the program, and its first table has every command, which another test runs.
func TestManualMatchesDefinitions(t *testing.T) {
	text := testfile.Text(t, manual)
	const heading = "\n## Definitions\n"
	before, rest, _ := strings.Cut(text, heading)
	_, after, more := strings.Cut(rest, "\n## ")
	if more {
		after = "\n## " + after
	}
	var table strings.Builder
	table.WriteString("\n`cairn lab explain TERM` prints a definition and the commands that demonstrate it.\n\n" +
		"| term | definition |\n|---|---|\n")
	for _, term := range All() {
		fmt.Fprintf(&table, "| **%s** | %s |\n", term.Name, term.Definition)
		for _, command := range term.Commands {
			if !strings.Contains(before+after, "`"+command+"`") {
				t.Errorf("%s: the manual has no `%s`", term.Name, command)
			}
		}
	}
	want := before + heading + table.String() + after
	testfile.Golden(t, manual, want, "run `make term-docs`")
}

func TestDefinitionsAreOneSentence(t *testing.T) {
	seen := map[string]bool{}
	for _, term := range All() {
		if strings.Count(term.Definition+" ", ". ") != 1 || !strings.HasSuffix(term.Definition, ".") {
			t.Errorf("%s: %q is not one sentence", term.Name, term.Definition)
		}
		if len(term.Commands) == 0 || term.Shows == "" {
			t.Errorf("%s: nothing demonstrates it", term.Name)
		}
		for _, n := range term.lowerCaseNames() {
			if seen[n] {
				t.Errorf("%q is defined twice", n)
			}
			seen[n] = true
		}
	}
}

func TestFindLooksUpTermByAlternativeSpellings(t *testing.T) {
	for name, want := range map[string]string{
		"CAP theorem": "CAP theorem", "proof-of-work": "proof of work",
		"reorg": "reorganisation", "byzantine Generals": "Byzantine generals", "forc": "",
	} {
		if got, _ := Find(name); got.Name != want {
			t.Errorf("%q finds %q, want %q", name, got.Name, want)
		}
	}
}
