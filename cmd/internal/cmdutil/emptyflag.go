package cmdutil

import (
	"fmt"
	"slices"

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

// EmptyFlagError is the error for an empty value that would select a default.
type EmptyFlagError struct{ Flag string }

func (e *EmptyFlagError) Error() string {
	return fmt.Sprintf("--%s is empty: give it a value, or omit it", e.Flag)
}

// checkEmptyFlags returns an *EmptyFlagError if the command line has an empty value for a flag that selects something.
func checkEmptyFlags(cmd *cobra.Command) (wrong error) {
	if cmd.Flags().Changed("background") { // the flags of such a node come from its start.json, where empty means unset
		return nil
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if wrong == nil && f.Changed && f.Value.String() == "" && selects(cmd, f.Name) {
			wrong = &EmptyFlagError{f.Name}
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
