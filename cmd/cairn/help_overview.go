package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/terminal"
)

// A suggestion is a command line, and its purpose in a few words.
type suggestion struct{ command, purpose string }

// firstSteps are the README's five commands.
var firstSteps = []suggestion{
	{"cairn node start --mine", "start a node that mines"},
	{"cairn node start ben", "start a second node"},
	{"cairn send ben 5 --yes", "pay it 5 CRN from your first reward"},
	{"cairn watch --until 6", "follow the payment until it is confirmed"},
	{"cairn node stop --all", "stop both nodes"},
}

var firstLab = suggestion{"cairn lab up", "or watch three nodes, and split their network"}

var furtherHelp = []suggestion{
	{"cairn help tutorial", "a first experiment, step by step"},
	{"cairn help COMMAND", "what a command does, and its flags"},
	{"cairn help " + allTopic, "all commands, and the topics of the manual"},
}

// overviewWidth is the maximum length of the overview's lines.
const overviewWidth = 80

// addOverview makes the program's own help an overview that fits one screen. It returns the function that prints the
// complete help instead.
func addOverview(root *cobra.Command) (showAll func()) {
	usual := root.HelpFunc()
	root.Example = examples(append(firstSteps, firstLab))
	root.RunE = func(*cobra.Command, []string) error { return showOverview(root) }
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		if cmd != root {
			usual(cmd, args)
			return
		}
		_ = showOverview(root) // cobra's own help ignores this error too
	})
	return func() {
		root.InitDefaultHelpFlag()
		root.InitDefaultVersionFlag()
		usual(root, nil)
	}
}

// examples formats suggestions for the section "Examples" of a help text.
func examples(list []suggestion) string {
	var lines []string
	for _, s := range list {
		lines = append(lines, "  "+s.command)
	}
	return strings.Join(lines, "\n")
}

func showOverview(root *cobra.Command) error {
	out := root.OutOrStdout()
	page := &terminal.OutputBuffer{Width: limitWidth(out, overviewWidth)}
	terminal.Wrap(page, "", "Cairn is a proof-of-work blockchain. Mine, pay, and watch the nodes agree:")
	writeSuggestions(page, firstSteps...)
	writeSuggestions(page, firstLab)
	fmt.Fprintln(page)
	for _, group := range root.Groups() {
		terminal.Wrap(page, fmt.Sprintf("%-15s", group.Title), strings.Join(commandNames(root, group), ", "))
	}
	writeSuggestions(page, furtherHelp...)
	_, err := page.WriteTo(out)
	return err
}

// writeSuggestions writes an empty line, and then a line for each suggestion.
func writeSuggestions(w io.Writer, list ...suggestion) {
	fmt.Fprintln(w)
	for _, s := range list {
		terminal.Wrap(w, fmt.Sprintf("  %-26s", s.command), s.purpose)
	}
}

// commandNames returns the names of a group's commands, except hidden ones and help.
func commandNames(parent *cobra.Command, group *cobra.Group) (names []string) {
	for _, cmd := range parent.Commands() {
		if cmd.GroupID == group.ID && cmd.IsAvailableCommand() {
			names = append(names, cmd.Name())
		}
	}
	return names
}
