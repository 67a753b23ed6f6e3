package cmdutil

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/configfile"
)

// selectingFlags are the flags that select a node, a network, a file or a payee, and have a default. An empty value on
// the command line, usually from a script's unset variable, must not select that default. A name with a dot applies
// only to the command before the dot.
var selectingFlags = []string{
	"node", "data-dir", "dir", "from", "via",
	"network", "network-file", "join",
	"config", "cookie", "wallet", "language", "strategy", "lab-judge.report", "lab-mark.csv", "verify-proof.headers",
	"mine-to", "to",
}

// NoValueError is the error for a flag whose value seems to be a script's unset variable.
type NoValueError struct {
	Flag string
	Next string // the flag that would become its value; "" if the value is empty
}

func (e *NoValueError) Error() string {
	if e.Next == "" {
		return fmt.Sprintf("--%s is empty: give it a value, or omit it", e.Flag)
	}
	return fmt.Sprintf("--%s has no value before %s: give it one, or omit it; for a value that looks like a flag, write --%[1]s=VALUE",
		e.Flag, e.Next)
}

// checkEmptyFlags returns a *NoValueError if the command line has an empty value for a flag that selects something.
func checkEmptyFlags(cmd *cobra.Command) (wrong error) {
	if cmd.Flags().Changed("background") { // the flags of such a node come from its start.json, where empty means unset
		return nil
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if wrong == nil && f.Changed && f.Value.String() == "" && selects(cmd, f.Name) {
			wrong = &NoValueError{Flag: f.Name}
		}
	})
	return wrong
}

func selects(cmd *cobra.Command, flag string) bool {
	if flag == "rpc" { // that of a server selects no node
		return NewEnv(cmd).Request().IsClient
	}
	return slices.Contains(selectingFlags, flag) || slices.Contains(selectingFlags, configfile.Section(cmd)+"."+flag)
}

// checkFlagsAsValues returns a *NoValueError if a flag has taken the next flag as its value, as in --memo --dry-run.
// args are the command's arguments.
func checkFlagsAsValues(cmd *cobra.Command, args []string) error {
	words := typedLine(cmd.Context())
	if end := len(words) - len(args); end >= 0 && slices.Equal(words[end:], args) { // they may be another program's
		words = words[:end]
	}
	for i := 0; i+1 < len(words) && words[i] != "--"; i++ {
		name, isFlag := strings.CutPrefix(words[i], "--")
		if f := cmd.Flags().Lookup(name); !isFlag || f == nil || f.NoOptDefVal != "" {
			continue
		}
		i++
		next := withoutValue(words[i])
		if namesFlag(cmd.Flags(), next) && name != "without" { // its value is meant to be a flag
			return &NoValueError{Flag: name, Next: next}
		}
	}
	return nil
}

// namesFlag reports whether a word such as --yes or -y names one of the flags.
func namesFlag(flags *pflag.FlagSet, word string) bool {
	if name, isLong := strings.CutPrefix(word, "--"); isLong {
		return flags.Lookup(name) != nil
	}
	letter, isShort := strings.CutPrefix(word, "-")
	return isShort && len(letter) == 1 && flags.ShorthandLookup(letter) != nil
}
