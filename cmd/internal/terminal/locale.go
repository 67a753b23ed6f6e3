package terminal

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

// Verbatim returns a writer for data, such as JSON or the output of another program. For a stream, it never applies
// TextForLocale, unlike Env.Err and the stream for help texts. For the writer of Env.Show, it never wraps a line.
func Verbatim(w io.Writer) io.Writer {
	switch w := w.(type) {
	case *OutputBuffer:
		return unwrapped{w}
	case *stream:
		data := *w
		data.verbatim = true
		return &data
	}
	return w
}
