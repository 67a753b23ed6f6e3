// Package pathtext stores paths in JSON without loss. A path need not be UTF-8, but a string in JSON must, and package
// json replaces the other bytes.
package pathtext

import (
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Escape replaces each byte that is not UTF-8 by a zero byte and two hex digits. That is unambiguous, because no path
// or argument can contain a zero byte.
func Escape(path string) string {
	var b strings.Builder
	for len(path) > 0 {
		r, size := utf8.DecodeRuneInString(path)
		if r == utf8.RuneError && size == 1 {
			fmt.Fprintf(&b, "\x00%02x", path[0])
		} else {
			b.WriteString(path[:size])
		}
		path = path[size:]
	}
	return b.String()
}

var escapedByte = regexp.MustCompile(`\x00[0-9a-f]{2}`)

// Unescape reverses Escape.
func Unescape(text string) string {
	return escapedByte.ReplaceAllStringFunc(text, func(escape string) string {
		raw, _ := hex.DecodeString(escape[1:]) // the pattern admits only hex digits
		return string(raw)
	})
}
