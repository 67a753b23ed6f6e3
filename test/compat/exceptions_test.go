//go:build unix

package compat_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/internal/testfile"
)

// An exception is a difference that breaks no promise. Added JSON fields need none. A changed result may be listed only
// if the earlier one was wrong.
type exception struct {
	from      string // the release whose result differs, or inMemory
	pattern   string // regular expression for "LINE: DIFFERENCE"
	announced string // the words of CHANGELOG.md that give the reason
}

// inMemory stands for this program with a chain in memory, when it is compared with one on disk.
const inMemory = "memory"

// exceptions lists all allowed differences. Those from a release are deleted when the next one is recorded.
var exceptions = []exception{}

func isAllowed(from, difference string) bool {
	return slices.ContainsFunc(exceptions, func(e exception) bool {
		return e.from == from && regexp.MustCompile(e.pattern).MatchString(difference)
	})
}

func TestExceptionsAreCurrentAndAnnounced(t *testing.T) {
	changelog := testfile.Text(t, "../../CHANGELOG.md")
	for _, e := range exceptions {
		if e.from != inMemory && e.from != releases[len(releases)-1].version {
			t.Errorf("%q is about %s, which is not the previous release: delete it", e.pattern, e.from)
		}
		if e.announced == "" || !strings.Contains(changelog, e.announced) {
			t.Errorf("%q has no reason: CHANGELOG.md does not say %q", e.pattern, e.announced)
		}
	}
}
