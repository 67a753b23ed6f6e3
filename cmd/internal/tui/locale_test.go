package tui

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

func TestScreenIsASCIIInLegacyLocale(t *testing.T) {
	t.Setenv("LC_ALL", "de_DE.ISO-8859-1")
	s := story(t, true, 3, healed).screen(120, 40)
	for _, s.page = range []int{mainPage, txPage, helpPage} {
		s.drawn = ""
		got := s.View().Content
		if i := strings.IndexFunc(got, func(r rune) bool { return r > unicode.MaxASCII }); i >= 0 {
			t.Errorf("page %d: add %.1q to cmdutil's asciiSymbols", s.page, got[i:])
		}
		if utf8.RuneCountInString(got) != utf8.RuneCountInString(s.render()) {
			t.Errorf("page %d has changed its width", s.page)
		}
	}
}
