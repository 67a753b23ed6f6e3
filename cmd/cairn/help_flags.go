package main

import (
	"fmt"
	"regexp"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
)

// flagGroup is a part of a command's list of flags.
type flagGroup struct {
	title string
	names []string // in the order of the help; the command need not have all of them
}

var nodeFlagGroups = []flagGroup{
	{"Usual flags", []string{"mine", "invite", "join", "peer", "without", "all"}},
	{"Mining", []string{"hashrate", "threads", "nice", "wallet", "mine-to", "stratum"}},
	{"Blocks for tests", []string{"automine", "block-time"}},
	{"Connections", []string{"listen", "discover", "max-peers", "nat"}},
	{"Names on screens", []string{"name", "label"}},
	{"RPC", []string{"rpc", "rpc-user", "rpc-password", "rpc-host"}},
	{"Logs and metrics", []string{"log-level", "log-format", "record", "metrics"}},
}

// flagGroups contains the groups of each command that has too many flags for one list.
var flagGroups = map[string][]flagGroup{
	"cairn node": nodeFlagGroups, "cairn node start": nodeFlagGroups, "cairn node restart": nodeFlagGroups,
}

// flagList is a title, and the flags that the help lists below it.
type flagList struct {
	title string
	flags *pflag.FlagSet
}

// groupFlags divides flags of a command into its groups, followed by a list of all others. It omits empty lists.
func groupFlags(cmd *cobra.Command, flags *pflag.FlagSet) (lists []flagList) {
	listed, restTitle := map[string]bool{}, "Flags"
	for _, g := range flagGroups[cmd.CommandPath()] {
		group := pflag.NewFlagSet("", pflag.ContinueOnError)
		group.SortFlags = false
		for _, name := range g.names {
			if f := flags.Lookup(name); f != nil {
				group.AddFlag(f)
				listed[name] = true
			}
		}
		if group.HasAvailableFlags() {
			lists, restTitle = append(lists, flagList{g.title, group}), "Other flags"
		}
	}
	rest := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.VisitAll(func(f *pflag.Flag) {
		if !listed[f.Name] {
			rest.AddFlag(f)
		}
	})
	if rest.HasAvailableFlags() {
		lists = append(lists, flagList{restTitle, rest})
	}
	return lists
}

func init() {
	cobra.AddTemplateFunc("withoutBoolValues", withoutBoolValues)
	cobra.AddTemplateFunc("groupedFlagUsages", groupedFlagUsages)
}

// formatFlagLists makes the help list flags in their groups, and boolean ones as --json. The library pflag would print
// --json[=true|false]. On a terminal, the lists are wrapped.
func formatFlagLists(root *cobra.Command) {
	root.SetUsageTemplate(strings.NewReplacer(
		"Flags:\n{{.LocalFlags.FlagUsages", "{{groupedFlagUsages .",
		".InheritedFlags.FlagUsages", ".InheritedFlags.FlagUsages | withoutBoolValues",
	).Replace(root.UsageTemplate()))
	cmdutil.FitHelpToTerminal(root)
}

func groupedFlagUsages(cmd *cobra.Command) string {
	var parts []string
	for _, list := range groupFlags(cmd, cmd.LocalFlags()) {
		parts = append(parts, list.title+":\n"+withoutBoolValues(list.flags.FlagUsages()))
	}
	return strings.Join(parts, "\n")
}

// flagAndGap matches a flag at the start of a line, and the spaces before its description.
var flagAndGap = regexp.MustCompile(`(?m)^( +-.*?)(?:\[=true\|false\])?   +`)

// withoutBoolValues removes [=true|false] from a list of flags, and aligns the descriptions again.
func withoutBoolValues(list string) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 3, ' ', 0)
	fmt.Fprint(w, flagAndGap.ReplaceAllString(list, "$1\t"))
	_ = w.Flush() // writing to a strings.Builder does not fail
	return b.String()
}
