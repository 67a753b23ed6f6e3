package localnode

import (
	"encoding/hex"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// A path need not be UTF-8, but a string in JSON must. So a record stores each invalid byte as a zero byte and two hex
// digits. That is unambiguous, because no path or argument can contain a zero byte.

func escapeBytes(text string) string {
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		if r == utf8.RuneError && size == 1 {
			fmt.Fprintf(&b, "\x00%02x", text[0])
		} else {
			b.WriteString(text[:size])
		}
		text = text[size:]
	}
	return b.String()
}

var escapedByte = regexp.MustCompile(`\x00[0-9a-f]{2}`)

func unescapeBytes(text string) string {
	return escapedByte.ReplaceAllStringFunc(text, func(escape string) string {
		raw, _ := hex.DecodeString(escape[1:]) // the pattern admits only hex digits
		return string(raw)
	})
}

// withPaths returns a copy of a record, in which convert has replaced each text that may contain a path.
func (s Start) withPaths(convert func(string) string) Start {
	s.Dir = convert(s.Dir)
	s.Wallet = convert(s.Wallet)
	s.Labels = convertAll(s.Labels, convert)
	s.Flags = s.Flags.convert(convert)
	s.FileFlags = s.FileFlags.convert(convert)
	return s
}

func (f Flags) convert(convert func(string) string) Flags {
	f = maps.Clone(f)
	for name, values := range f {
		f[name] = convertAll(values, convert)
	}
	return f
}

func convertAll(texts []string, convert func(string) string) []string {
	texts = slices.Clone(texts)
	for i := range texts {
		texts[i] = convert(texts[i])
	}
	return texts
}
