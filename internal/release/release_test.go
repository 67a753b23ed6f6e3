package release

import "testing"

func TestIsBeforeOrdersReleasesByTheirNumbers(t *testing.T) {
	ascending := []string{"0.3.0", "0.9.0-1a2b3c4d", "v0.9.1", "0.10.0", "1.0.0"}
	for i, a := range ascending {
		for j, b := range ascending {
			if got := IsBefore(a, b); got != (i < j) {
				t.Errorf("IsBefore(%q, %q) = %v", a, b, got)
			}
		}
	}
}

func TestIsBeforeOrdersNeitherCommitsNorOtherTexts(t *testing.T) {
	const version = "0.4.0"
	for _, other := range []string{"0.4.0-1a2b3c4d", "0.4.0-1a2b3c4d-dirty", "", "devel", "1", "0.3"} {
		if IsBefore(version, other) || IsBefore(other, version) {
			t.Errorf("%q is before or after %s", other, version)
		}
	}
}
