package cmdutil

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/rpc"
)

// alsoCalled lists, for some commands, the names of similar commands in other programs.
var alsoCalled = map[string][]string{
	"cairn node start":    {"run", "daemon", "up"},
	"cairn node stop":     {"down"},
	"cairn node rm":       {"remove", "delete"},
	"cairn node list":     {"ls", "ps", "nodes"},
	"cairn node logs":     {"log"},
	"cairn network new":   {"create", "init", "add"},
	"cairn network list":  {"ls"},
	"cairn network rm":    {"remove", "delete"},
	"cairn lab up":        {"start", "run"},
	"cairn lab status":    {"ls", "ps", "nodes", "logs", "log"},
	"cairn lab heal":      {"join", "unsplit"},
	"cairn lab cut":       {"split", "partition"},
	"cairn config init":   {"show", "create", "new"},
	"cairn wallet create": {"init", "new"},
	"cairn wallet list":   {"wallets"},
	"cairn send":          {"pay", "transfer"},
	"cairn status":        {"info"},
	"cairn explain":       {"why"},
}

// meantCommands returns the commands that the user may have meant by an unknown subcommand. It looks for the given
// name among all commands of cairn, the names of similar commands in other programs, and the RPC methods. A subcommand
// of cmd wins over all others. If it finds nothing, it returns the subcommands of cmd whose names are similar.
func meantCommands(cmd *cobra.Command, word string) (list []string) {
	for _, c := range cmd.Commands() {
		if slices.Contains(alsoCalled[c.CommandPath()], word) {
			return []string{c.CommandPath()}
		}
	}
	EachCommand(cmd.Root(), func(c *cobra.Command) {
		if c.HasParent() && !IsBuiltIn(c) && (c.Name() == word || slices.Contains(alsoCalled[c.CommandPath()], word)) {
			list = append(list, c.CommandPath())
		}
	})
	if slices.Contains(rpc.Methods(), word) {
		list = append(list, "cairn rpc "+word)
	}
	if len(list) > 0 {
		return list
	}
	cmd.SuggestionsMinimumDistance = typoDistance
	for _, name := range slices.Sorted(slices.Values(cmd.SuggestionsFor(word))) {
		list = append(list, cmd.CommandPath()+" "+name)
	}
	return list
}

// NoArgs is for commands that accept no arguments, and returns an error if there are any. The first argument is
// probably a mistyped subcommand, so the error suggests commands.
func NoArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	hint := ""
	if meant := meantCommands(cmd, args[0]); len(meant) > 0 {
		hint = fmt.Sprintf("; did you mean `%s`?", strings.Join(meant, "` or `"))
	} else if instead := rpc.Instead(args[0]); instead != "" {
		hint = ": " + instead
	}
	return fmt.Errorf("%s has no command %q%s", cmd.CommandPath(), args[0], hint)
}
