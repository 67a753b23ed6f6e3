package terms

import (
	"strings"
	"testing"

	"cairn/test/testfile"
)

const manual = "../../docs/terms.md"

// The manual's table has every command, and another test runs them from there.
func TestManualHasEveryCommand(t *testing.T) {
	text := testfile.Text(t, manual)
	for _, term := range All() {
		for _, command := range term.Commands {
			if !strings.Contains(text, "`"+command+"`") {
				t.Errorf("%s: the manual has no `%s`", term.Name, command)
			}
		}
	}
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
