package docs_test

import (
	"strings"
	"testing"
)

// Bookmarks and other web sites still link to the old place of a section.
func TestMovedSectionsLinkToTheirNewPage(t *testing.T) {
	for _, moved := range []struct{ page, heading, target string }{
		{"docs/networks.md", "Containers", "containers.md"},
		{"docs/networks.md", "Kubernetes", "containers.md#kubernetes"},
	} {
		_, rest, _ := strings.Cut(read(t, moved.page), "# "+moved.heading+"\n")
		if section := heading.Split(rest, 2)[0]; !strings.Contains(section, "]("+moved.target+")") {
			t.Errorf("%s has no section %q that links to %s", moved.page, moved.heading, moved.target)
		}
	}
}
