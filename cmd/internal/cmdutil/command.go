package cmdutil

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
)

// NewRoot returns the root of a command tree. It has the flags that all commands share, and fills flags from the
// environment and the config file before a command runs.
func NewRoot(version string) *cobra.Command {
	root := Group("cairn", "A proof-of-work blockchain whose nodes you can watch reach agreement")
	root.Version, root.SilenceUsage, root.SilenceErrors = version, true, true
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		err := Configure(cmd)
		if !errors.Is(err, errUsage) && answersByCode(cmd) {
			err = BadInput(err)
		}
		return err
	}
	f := root.PersistentFlags()
	f.Bool("json", false, "print JSON")
	f.String("network", target.DefaultNetwork, "the network: "+strings.Join(chain.Networks(), ", ")+", or one of your own")
	PathVar(f, new(string), "network-file", "read the network's rules and genesis from this `FILE`")
	PathVar(f, new(string), "data-dir", "the node's data `DIRECTORY` (default ~/.cairn/NETWORK)")
	PathVar(f, new(string), "config", "the config `FILE` (default cairn.toml in the data directory)")
	f.String("node", "", "use this `NODE` of yours or of the running lab, like ben, instead of the one in --data-dir")
	PathVar(f, new(string), "dir", "the `DIRECTORY` of the lab for --node (default ~/.cairn/lab)")
	root.SetFlagErrorFunc(FlagError)
	checkUsage(root)
	return root
}

// AddCommands adds commands to a root from NewRoot. Their errors about invalid arguments become usage errors.
func AddCommands(root *cobra.Command, commands ...*cobra.Command) {
	for _, cmd := range commands {
		EachCommand(cmd, checkUsage)
		root.AddCommand(cmd)
	}
}

// Execute runs the command that the arguments specify, with the streams and signals of the process. It returns the
// code with which the process must then exit. If the command fails with a known outcome, hint returns the words to
// append to its error.
func Execute(root *cobra.Command, args []string, hint func(*Env) string) int {
	ctx := endOnSignal()
	brokenPipe := survivePipes()
	out := terminal.NewPrinter(ctx)
	defer out.Flush()
	root.SetOut(out.ResultWriter(os.Stdout))
	root.SetErr(out.MessageWriter(os.Stderr))
	cmd, err := RunLine(ctx, root, args)
	// Keep an error that says that a payment may have been sent.
	if ctx.Err() != nil && errors.Is(err, context.Canceled) && !errors.Is(err, errUnknown) {
		err = Unknown(errors.New("interrupted before it was done"))
	}
	if errors.Is(err, terminal.ErrPipe) && !errors.Is(err, errUnknown) {
		brokenPipe() // exit without an error message, because the reader of the output has exited, as in `cairn wallet history | head`
	}
	if _, isSilent := errors.AsType[*exitError](err); err != nil && !isSilent && !errors.Is(err, errUnknown) {
		env := NewEnv(cmd)
		env.resolveForAdvice()
		err = &hintedError{err, hint(env)}
	}
	return PrintError(cmd, err)
}

// Group returns a command that has subcommands, and only prints its help when it is run itself.
func Group(use, short string, cmds ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: use, Short: short, Args: NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(cmds...)
	return cmd
}

// EachCommand calls do for a command and all commands below it, in alphabetical order.
func EachCommand(cmd *cobra.Command, do func(*cobra.Command)) {
	do(cmd)
	for _, c := range SortedCommands(cmd) {
		EachCommand(c, do)
	}
}

// AllCommands returns the commands that EachCommand visits.
func AllCommands(root *cobra.Command) (commands []*cobra.Command) {
	EachCommand(root, func(cmd *cobra.Command) { commands = append(commands, cmd) })
	return commands
}

// SortedCommands returns the subcommands of a command in alphabetical order. The help lists the usual ones first.
func SortedCommands(parent *cobra.Command) []*cobra.Command {
	return slices.SortedFunc(slices.Values(parent.Commands()), func(a, b *cobra.Command) int { return strings.Compare(a.Name(), b.Name()) })
}

// checkUsage makes a command refuse flags without a value, and marks its errors about invalid arguments with errUsage.
func checkUsage(cmd *cobra.Command) {
	check := cmd.Args
	if check == nil {
		check = cobra.ArbitraryArgs
	}
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		return marked(cmp.Or(checkFlagsAsValues(cmd, args), checkEmptyFlags(cmd), check(cmd, args)), errUsage)
	}
}

// NoArgs is for commands that accept no arguments. An argument is probably a mistyped subcommand.
func NoArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return fmt.Errorf("%s has no command %q", cmd.CommandPath(), args[0])
}

// MissingArgsError names the arguments that a command line lacks.
type MissingArgsError struct{ Names []string }

func (e *MissingArgsError) Error() string {
	if len(e.Names) == 1 {
		return e.Names[0] + " is missing"
	}
	return strings.Join(e.Names, " and ") + " are missing"
}

// ExactArgs returns a function that checks the number of arguments. It accepts exactly one argument for each of the
// names.
func ExactArgs(names ...string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		switch missing := names[min(len(args), len(names)):]; {
		case len(missing) > 0:
			return &MissingArgsError{missing}
		case len(args) == len(names):
			return nil
		case len(names) == 0:
			return fmt.Errorf("unexpected argument %q: expected no argument", args[0])
		}
		return fmt.Errorf("unexpected argument %q: expected %s alone", args[len(names)], strings.Join(names, " "))
	}
}

// RangeArgs is like ExactArgs, but only the first arguments are required. The caller passes their number.
func RangeArgs(required int, names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		return ExactArgs(names[:max(required, min(len(args), len(names)))]...)(cmd, args)
	}
}

// MinArgs is like ExactArgs, but accepts any number of further arguments.
func MinArgs(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		return ExactArgs(names...)(cmd, args[:min(len(args), len(names))])
	}
}

// IsBuiltIn reports whether a command was added by the library cobra, like help.
func IsBuiltIn(cmd *cobra.Command) bool {
	name := strings.Split(configfile.Section(cmd), "-")[0]
	return name == "completion" || name == "help"
}
