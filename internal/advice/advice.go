// Package advice finds the commands that a message suggests. A message quotes them in backticks, and without the flags
// that select a node, which only the program that shows it knows.
package advice

import (
	"regexp"
	"strings"
)

var quoted = regexp.MustCompile("`cairn [^`\n]+`")

// Rewrite replaces each command line in a message with the result of a function.
func Rewrite(message string, rewrite func(line string) string) string {
	return quoted.ReplaceAllStringFunc(message, func(command string) string {
		return "`" + rewrite(strings.Trim(command, "`")) + "`"
	})
}

// WithoutFlags removes the given flags, which begin with a space, from the end of each command in a message.
func WithoutFlags(message, flags string) string { return strings.ReplaceAll(message, flags+"`", "`") }
