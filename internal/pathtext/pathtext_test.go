package pathtext

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func FuzzEscapeIsReversibleUTF8(f *testing.F) {
	for _, path := range []string{"", "/home/ann", "café", "caf\xe9", "\xe9a0\xff", "\uFFFD", "\xe2\x82"} {
		f.Add(path)
	}
	f.Fuzz(func(t *testing.T, path string) {
		path = strings.ReplaceAll(path, "\x00", "")
		text := Escape(path)
		if !utf8.ValidString(text) || Unescape(text) != path || (text == path) != utf8.ValidString(path) {
			t.Errorf("%q becomes %q, and then %q", path, text, Unescape(text))
		}
	})
}
