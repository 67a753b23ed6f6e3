package nodecmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
)

// A run in the foreground replaces the flags that its node remembers. The guards in this file keep a user from losing
// them by accident. They never stop a script, a service or a container.

// isAttended reports whether a user has typed the command, and waits for it. A container can have a terminal too, but
// its program is process 1.
func isAttended(env *cmdutil.Env) bool {
	input, isTerminal := env.Terminal()
	return isTerminal && !terminal.InBackground(input) && os.Getpid() != 1
}

// isRequestForHelp reports whether a user has typed `cairn node` without any setting, as for the help of other groups.
func isRequestForHelp(env *cmdutil.Env) bool { return len(env.Settings()) == 0 && isAttended(env) }

// showHelpInstead prints the help, and the command that runs the default node in the foreground. It always returns an
// error, because no node has run.
func showHelpInstead(env *cmdutil.Env, cmd *cobra.Command) error {
	n, err := env.Target().Node()
	if err := cmp.Or(err, cmd.Help()); err != nil {
		return err
	}
	flags := cmp.Or(flagWords(n.Last.Flags), "--network "+target.DefaultNetwork)
	fmt.Fprintf(env.Out, "\nNo node was started. To run one in the foreground, give its flags:\n  cairn node %s\n", terminal.Printable(flags))
	return cmdutil.Exit(cmdutil.ExitFailure)
}

// confirmLostFlags returns an error if the given flags lack some of the node's last start in the background, and the
// user wants to keep them. If the user cannot be asked, the start message warns instead.
func confirmLostFlags(env *cmdutil.Env, given localnode.Flags) error {
	n, err := env.Target().Node()
	if err != nil {
		return err
	}
	lost := flagsOnlyIn(n.Last.Flags, given)
	switch {
	case len(lost) == 0, !n.Last.Background:
		return nil
	case n.IsRunning(): // the start fails, and changes nothing
		return nil
	case !isAttended(env), !env.CanAsk():
		return nil
	}
	effect := fmt.Sprintf("In the foreground, %v uses only the flags that you give, and forgets these:", n)
	terminal.Wrap(env.Err, "", terminal.Printable(effect))
	terminal.Wrap(env.Err, "  ", terminal.Printable(flagWords(lost)))
	if !env.Confirm("Run it without them?") {
		return errors.New("nothing has changed: add these flags, or run it in the background with `" + target.StartCommand(n) + "`")
	}
	return nil
}
