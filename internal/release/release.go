// Package release compares versions of the program.
package release

import (
	"fmt"
	"slices"
	"strings"
)

// IsBefore reports whether version a belongs to an earlier release than version b. It ignores the commit in a version
// such as 0.4.0-1a2b3c4d, and returns false if either text is not a version.
func IsBefore(a, b string) bool {
	first, second := parse(a), parse(b)
	return first != nil && second != nil && slices.Compare(first, second) < 0
}

// parse returns the three numbers of a version, or nil if the text is not a version.
func parse(version string) []int {
	var major, minor, patch int
	if _, err := fmt.Sscanf(strings.TrimPrefix(version, "v"), "%d.%d.%d", &major, &minor, &patch); err != nil {
		return nil
	}
	return []int{major, minor, patch}
}
