package cmdutil

import (
	"cmp"
	"io"
	"os"
	"strings"
)

// LegacyLocale reports whether the user's locale names an encoding other than UTF-8, as de_DE.ISO-8859-1 does. A locale
// that names none, such as C, is common in containers, whose terminals show UTF-8 nevertheless.
func LegacyLocale() bool {
	locale, _, _ := strings.Cut(cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_CTYPE"), os.Getenv("LANG")), "@")
	_, encoding, named := strings.Cut(locale, ".")
	return named && !strings.EqualFold(strings.ReplaceAll(encoding, "-", ""), "utf8")
}

// asciiSymbols lists the symbols that Cairn prints, each followed by an ASCII character with the same meaning.
var asciiSymbols = strings.Fields(`… ~  – -  — -  − -  × x  ‹ <  › >  ← <  → >  ↑ ^  ↓ v  ▸ >  ≥ >  ≠ !  ≈ ~
	─ -  │ |  ├ +  ┤ +  ┬ +  ┼ +  ╮ +  ╰ +  ■ #  █ #  ○ o  ● *  ╭ +  ╯ +  ┴ +  ╌ .  ┊ :  · .  ✓ +  ’ '`)

var (
	asciiScreen = strings.NewReplacer(asciiSymbols...)
	asciiText   = strings.NewReplacer(append([]string{"…", "...", "≤", "<=", "≥", ">="}, asciiSymbols...)...)
)

// TextForLocale replaces Cairn's symbols by ASCII if the locale is not UTF-8. Letters remain, because they are the
// user's.
func TextForLocale(s string) string {
	if LegacyLocale() {
		return asciiText.Replace(s)
	}
	return s
}

// ScreenForLocale is like TextForLocale, but keeps the width of each line.
func ScreenForLocale(s string) string {
	if LegacyLocale() {
		return asciiScreen.Replace(s)
	}
	return s
}

// Verbatim returns a writer for data, such as JSON or the output of another program. Unlike Env.Err and the
// stream for help texts, it never applies TextForLocale.
func Verbatim(w io.Writer) io.Writer {
	s, ok := w.(*stream)
	if !ok {
		return w
	}
	data := *s
	data.verbatim = true
	return &data
}
