package cmdutil

import (
	"runtime"
	"strings"

	"cairn/internal/advice"
)

// ShellQuote returns a word in the form in which users can paste it into a shell.
func ShellQuote(word string) string { return advice.Quote(word) }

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
