package advice

import (
	"runtime"
	"strings"
	"unicode"
)

// Quote returns a word in the form in which users can paste it into a shell. If the shell would split or expand
// the word, Quote adds quotes.
func Quote(word string) string { return quoteOn(runtime.GOOS, word) }

func quoteOn(goos, word string) string {
	special := func(r rune) bool {
		plain := unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("-_./:,@%+=", r)
		return !plain && (r != '\\' || goos != "windows")
	}
	switch {
	case word != "" && !strings.ContainsFunc(word, special):
		return word
	case goos == "windows" && strings.ContainsAny(word, "$`\""): // PowerShell interprets these in double quotes
		return "'" + strings.ReplaceAll(word, "'", "''") + "'"
	case goos == "windows":
		return `"` + word + `"`
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
