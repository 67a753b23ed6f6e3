package cmdutil

import (
	"runtime"
	"strings"
	"unicode"
)

// ShellQuote returns a word in the form in which users can paste it into a shell. If the shell would split or expand
// the word, ShellQuote adds quotes.
func ShellQuote(word string) string {
	special := func(r rune) bool {
		plain := unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("-_./:,@%+=", r)
		return !plain && (r != '\\' || runtime.GOOS != "windows")
	}
	switch {
	case word != "" && !strings.ContainsFunc(word, special):
		return word
	case runtime.GOOS == "windows":
		return `"` + word + `"` // there is nothing to escape, because Windows paths cannot contain quotes
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// ShellExport returns the command that sets an environment variable to a path: on Windows, for PowerShell.
func ShellExport(name, path string) string {
	if runtime.GOOS == "windows" {
		return "$env:" + name + " = '" + strings.ReplaceAll(path, "'", "''") + "'"
	}
	return "export " + name + "=" + ShellQuote(path)
}

// ShellJoin returns a command line that consists of the given words, each quoted by ShellQuote.
func ShellJoin(words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = ShellQuote(word)
	}
	return strings.Join(quoted, " ")
}
