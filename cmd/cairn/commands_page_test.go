package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

const commandsFile = "../../docs/commands.md"

// TestCommandReferenceMatchesHelp checks that docs/commands.md matches the commands' help.
func TestCommandReferenceMatchesHelp(t *testing.T) {
	text := commandsPage(rootCommand())
	testfile.Golden(t, commandsFile, text, "run `make command-docs`")
}

const commandsHead = `# Commands

The output of ` + "`cairn COMMAND --help`" + ` for all commands. The environment and ` + "`cairn.toml`" + ` can
[set flags](configuration.md#where-a-value-comes-from) too. See also the [exit codes](configuration.md#exit-codes).
`

// commandsPageWriter writes the page.
type commandsPageWriter struct {
	strings.Builder
	asker *cobra.Command // a command with the flags that select a node
}

func (w *commandsPageWriter) line(format string, args ...any) { fmt.Fprintf(w, format+"\n", args...) }

func commandsPage(root *cobra.Command) string {
	asker, _, err := root.Find([]string{"status"})
	if err != nil {
		panic(err) // the command exists
	}
	w := commandsPageWriter{asker: asker}
	w.WriteString(commandsHead)
	w.contents(root)
	w.line("\n## Flags of every command\n")
	w.flags(root.PersistentFlags())
	w.line("\n## Flags that find a node\n\nCommands that query a node also have these flags:\n")
	w.flags(asker.LocalNonPersistentFlags())
	for _, c := range cmdutil.SortedCommands(root) {
		w.command(c)
	}
	return w.String()
}

// contents links to a command's subcommands, with a table for each group.
func (w *commandsPageWriter) contents(parent *cobra.Command) {
	if len(parent.Groups()) == 0 {
		w.table(parent, "")
	}
	for _, g := range parent.Groups() {
		w.line("\n**%s**", strings.TrimSuffix(g.Title, ":"))
		w.table(parent, g.ID)
	}
}

func (w *commandsPageWriter) table(parent *cobra.Command, group string) {
	w.line("\n| command | |\n|---|---|")
	for _, c := range parent.Commands() {
		if c.IsAvailableCommand() && !cmdutil.IsBuiltIn(c) && c.GroupID == group {
			w.line("| [%s](#%s) | %s |", c.Name(), strings.ReplaceAll(c.CommandPath(), " ", "-"), cell(c.Short))
		}
	}
}

// command describes a command and its subcommands.
func (w *commandsPageWriter) command(c *cobra.Command) {
	if !c.IsAvailableCommand() || cmdutil.IsBuiltIn(c) {
		return
	}
	level := strings.Repeat("#", 1+strings.Count(c.CommandPath(), " "))
	w.line("\n%s %s\n", level, c.CommandPath())
	text := describe(c)
	w.line("%s\n\n```\n%s\n```", text.Summary, c.UseLine())
	if c.Example != "" {
		w.line("\nExamples:\n\n```\n%s\n```", strings.ReplaceAll(strings.TrimPrefix(c.Example, "  "), "\n  ", "\n"))
	}
	w.ownFlags(c)
	if c.HasAvailableSubCommands() {
		w.contents(c)
	}
	if details := text.afterFlags(); details != "" {
		w.line("\n%s", details)
	}
	for _, sub := range cmdutil.SortedCommands(c) {
		w.command(sub)
	}
}

// ownFlags lists a command's flags, without those of every command, and links to the flags that find a node.
func (w *commandsPageWriter) ownFlags(c *cobra.Command) {
	own, asks := pflag.NewFlagSet("", pflag.ContinueOnError), false
	for _, set := range []*pflag.FlagSet{c.LocalFlags(), c.InheritedFlags()} {
		set.VisitAll(func(f *pflag.Flag) {
			if same := w.asker.LocalFlags().Lookup(f.Name); same != nil && same.Usage == f.Usage {
				asks = true
			} else if c.Root().PersistentFlags().Lookup(f.Name) == nil {
				own.AddFlag(f)
			}
		})
	}
	lists := groupFlags(c, own)
	for _, list := range lists {
		if len(lists) > 1 {
			w.line("\n**%s**", list.title)
		}
		w.line("")
		w.flags(list.flags)
	}
	if asks {
		w.line("\nIt also has the [flags that find a node](#flags-that-find-a-node).")
	}
}

func (w *commandsPageWriter) flags(set *pflag.FlagSet) {
	w.line("| flag | meaning |\n|---|---|")
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		if !slices.Contains([]string{"", "0", "0s", "[]", "false"}, f.DefValue) {
			usage += fmt.Sprintf(" (default %s)", f.DefValue)
		}
		w.line("| `%s` | %s |", strings.TrimSpace("--"+f.Name+" "+value), cell(usage))
	})
}

// cell escapes a text for a table.
func cell(text string) string { return strings.ReplaceAll(text, "|", `\|`) }
