package valuetext

import (
	"strings"
	"unicode"
)

// Sanitize cleans up an id or address that the user has copied from a text. It removes spaces, line breaks, surrounding
// quotes and invisible characters.
func Sanitize(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, s)
	return strings.Trim(s, "\"'`<>()[],;“”‘’«»")
}
