package scenario

import (
	"fmt"
	"slices"
	"strings"

	"cairn/internal/spelling"
)

// Error describes an error in one line of a scenario.
type Error struct {
	Line    int // line number; 0 for an event that a user entered during a run
	Problem string
}

func (e *Error) Error() string {
	if e.Line == 0 {
		return e.Problem
	}
	return fmt.Sprintf("line %d: %s", e.Line, e.Problem)
}

// Errors lists the errors in a scenario, in the order of their lines.
type Errors []*Error

func (es Errors) Error() string {
	lines := make([]string, len(es))
	for i, e := range es {
		lines[i] = e.Error()
	}
	return strings.Join(lines, "\n")
}

// maxNamed is the maximum number of valid words that an error lists.
const maxNamed = 20

// suggest returns a hint for an error message about a wrong word. The hint contains the most similar valid word or,
// if no word is similar, a list of valid words.
func suggest(word string, right []string) string {
	right = slices.Sorted(slices.Values(right)) // some callers collect the words from a map, so their order is random
	best := spelling.Nearest(word, right, len(word)/2)
	switch {
	case best != "":
		return fmt.Sprintf("did you mean %q?", best)
	case len(right) == 0:
		return ""
	case len(right) == 1:
		return "write " + right[0]
	}
	more := ""
	if len(right) > maxNamed {
		more = fmt.Sprintf(" or one of %d more", len(right)-maxNamed)
	}
	return "write one of " + strings.Join(right[:min(maxNamed, len(right))], ", ") + more
}
