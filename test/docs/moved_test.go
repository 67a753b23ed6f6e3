package docs_test

import (
	"strings"
	"testing"
)

// Bookmarks and other web sites still link to the old place of a section.
func TestMovedSectionsLinkToTheirNewPage(t *testing.T) {
	for _, moved := range []struct{ page, anchor, target string }{
		{"docs/networks.md", "containers", "containers.md"},
		{"docs/networks.md", "kubernetes", "containers.md#kubernetes"},
		{"docs/networks.md", "in-a-classroom", "classroom.md"},
		{"docs/networks.md", "between-two-homes", "friends.md"},
		{"docs/networks.md", "whose-change-is-it", "names.md"},
		{"docs/lab.md", "reports", "verdicts.md#reports"},
		{"docs/finality.md", "replace-a-lost-disk", "validators.md"},
		{"docs/program.md", "events", "integration.md#events"},
		{"docs/program.md", "go-packages", "integration.md#go-packages"},
		{"docs/program.md", "mining-software", "integration.md#mining-software"},
		{"docs/teaching.md", "mark-the-class", "marking.md#mark-the-lesson"},
		{"docs/teaching.md", "mark-the-course", "marking.md#mark-the-course"},
		{"docs/teaching.md", "translate", "translation.md"},
	} {
		_, rest, _ := strings.Cut(read(t, moved.page), `<a id="`+moved.anchor+`">`)
		line, _, _ := strings.Cut(rest, "\n")
		if !strings.Contains(line, "]("+moved.target+")") {
			t.Errorf("%s has no anchor %q beside a link to %s", moved.page, moved.anchor, moved.target)
		}
	}
}
