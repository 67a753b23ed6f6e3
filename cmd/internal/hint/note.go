package hint

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/rpc"
)

// A note is advice for a user who asks for something that no command does.
type note struct {
	subject string // one of these words is among the first two of the line, or is a flag
	detail  string // one of these is anywhere in the line; "" if none is needed
	text    string
}

func (n note) appliesTo(words []word) bool {
	hasSubject, hasDetail := false, n.detail == ""
	for i, w := range words {
		hasSubject = hasSubject || isAmong(w.name, n.subject) && (i < 2 || w.isFlag)
		hasDetail = hasDetail || isAmong(w.name, n.detail)
	}
	return hasSubject && hasDetail
}

// noteOn returns the text of the first note that applies to a line. Without one, it returns what to use instead of a
// method of Bitcoin Core that the line names, or "".
func noteOn(words []word) string {
	if i := slices.IndexFunc(notes, func(n note) bool { return n.appliesTo(words) }); i >= 0 {
		return notes[i].text
	}
	if i := slices.IndexFunc(words, func(w word) bool { return !w.isFlag }); i >= 0 && words[i].name != "send" {
		return rpc.Instead(words[i].name)
	}
	return ""
}

// noteOnAmbiguous returns the note for a line that can mean two commands, or "".
func noteOnAmbiguous(words []word) string {
	var names []string
	for _, w := range words {
		if !w.isFlag {
			names = append(names, w.name)
		}
	}
	return ambiguous[strings.Join(names, " ")]
}

// withoutValues omits the words that are values of a command's own flags, and so say nothing about what the user wants.
func withoutValues(words []word, cmd *cobra.Command) (kept []word) {
	isValue := false
	for _, w := range words {
		if !isValue {
			kept = append(kept, w)
		}
		f := cmd.Flag(w.name)
		isValue = !isValue && w.isFlag && !w.hasValue && f != nil && !isSwitch(f)
	}
	return kept
}

// helpOn returns the hint for a line without a valid reading. It suggests the help of the subcommand that was probably
// meant, or else lists all subcommands.
func helpOn(matches []match, typed *cobra.Command) string {
	if !typed.HasSubCommands() {
		return ""
	}
	i := slices.IndexFunc(matches, func(m match) bool {
		return m.isNamed() && (!typed.HasParent() || key(m.cmd.Parent()) == key(typed))
	})
	switch {
	case i >= 0:
		return "; did you mean `" + matches[i].cmd.CommandPath() + " --help`?"
	case !typed.HasParent():
		return ""
	}
	var names []string
	for _, cmd := range typed.Commands() {
		if cmd.IsAvailableCommand() {
			names = append(names, cmd.Name())
		}
	}
	return "; its commands are " + strings.Join(names, ", ")
}
