//go:build unix

package compat_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
)

// An exception is a result that differs on purpose: the earlier one was wrong, or users gain by the change, and the
// changelog has its upgrade step. Added JSON fields need no exception.
type exception struct {
	from      string // the release whose result differs, or inMemory
	pattern   string // regular expression for "LINE: DIFFERENCE"
	announced string // the words of CHANGELOG.md that give the reason
}

// inMemory stands for this program with a chain in memory, when it is compared with one on disk.
const inMemory = "memory"

// exceptions lists all allowed differences. Those from a release are deleted when the next one is recorded.
var exceptions = []exception{}

// recordedExceptions lists the differences from the recorded answers about a home directory. They stay, as those do.
var recordedExceptions = []exception{
	// This wallet does not say whether its second address is a customer's, so its own address is the first.
	{"0.8.0", `^\.wallet address --node ben\.address: .* it is rcrn1qzt55e73f7za2z8y`, "no longer shows a customer's address"},
}

func isAllowed(from, difference string) bool {
	return slices.ContainsFunc(slices.Concat(exceptions, recordedExceptions), func(e exception) bool {
		return e.from == from && regexp.MustCompile(e.pattern).MatchString(difference)
	})
}

// A removal is a command, flag or metric that a release had, and that was removed on purpose.
type removal struct {
	name      string // as in surface.json; it also covers the entries with further words
	announced string // the words of CHANGELOG.md that say so
}

// removals never shrinks, because the recordings of earlier releases keep the names.
var removals = []removal{
	{"cairn_store_cache_bytes", "`cairn_store_cache_bytes`"},
	{"cairn_store_cache_hits_total", "`cairn_store_cache_hits_total`"},
	{"cairn_store_cache_misses_total", "`cairn_store_cache_misses_total`"},
}

func isRemoved(name string) bool {
	return slices.ContainsFunc(removals, func(r removal) bool { return strings.HasPrefix(name+" ", r.name+" ") })
}

func TestRemovalsAreAnnounced(t *testing.T) {
	changelog := testfile.Text(t, "../../CHANGELOG.md")
	for _, r := range removals {
		if r.announced == "" || !strings.Contains(changelog, r.announced) {
			t.Errorf("the removal of %s is not announced: CHANGELOG.md does not say %q", r.name, r.announced)
		}
	}
}

func TestExceptionsAreCurrentAndAnnounced(t *testing.T) {
	changelog := testfile.Text(t, "../../CHANGELOG.md")
	for _, e := range exceptions {
		if e.from != inMemory && e.from != newest.version {
			t.Errorf("%q is about %s, which is not the previous release: delete it", e.pattern, e.from)
		}
	}
	for _, e := range slices.Concat(exceptions, recordedExceptions) {
		if e.announced == "" || !strings.Contains(changelog, e.announced) {
			t.Errorf("%q has no reason: CHANGELOG.md does not say %q", e.pattern, e.announced)
		}
	}
}
