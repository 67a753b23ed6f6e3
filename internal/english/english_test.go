package english

import (
	"strings"
	"testing"
)

func TestList(t *testing.T) {
	for items, want := range map[string]string{
		"": "", "a": "a", "a b c": "a, b and c", "a b c d e f g h i j": "a, b, c, d, e, f, g, h and 2 more",
	} {
		if got := List(strings.Fields(items)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAll(t *testing.T) {
	if got := All(2, "nodes") + ", " + All(3, "ids"); got != "both nodes, all 3 ids" {
		t.Error(got)
	}
}

func TestCommaList(t *testing.T) {
	for items, want := range map[string]string{"a b c": "a, b, c", "a b c d e f g h i": "a, b, c, d, e, f, g, h and 1 more"} {
		if got := CommaList(strings.Fields(items)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
