package nodename

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

var wellFormed = regexp.MustCompile(`^\pL[\pL\pM\pN_-]*$`)

// IsWellFormed reports whether a name begins with a letter, and has only letters, digits, - and _.
func IsWellFormed(name string) bool { return wellFormed.MatchString(name) }

// IsPlain reports whether a name is well formed, and short enough for screens.
func IsPlain(name string) bool { return IsWellFormed(name) && utf8.RuneCountInString(name) <= MaxShown }

// Same reports whether two names are equal, ignoring case, and whether an accent is a character of its own.
func Same(a, b string) bool { return strings.EqualFold(norm.NFC.String(a), norm.NFC.String(b)) }
