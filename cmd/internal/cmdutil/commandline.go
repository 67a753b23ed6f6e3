package cmdutil

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// argsKey is the key of the program's arguments in a command's context.
type argsKey struct{}

// RunLine runs the command that the arguments specify, and returns it. It keeps the arguments for typedLine, because
// parsed flags have lost their order.
func RunLine(ctx context.Context, root *cobra.Command, args []string) (*cobra.Command, error) {
	root.SetArgs(args)
	return root.ExecuteContextC(context.WithValue(ctx, argsKey{}, args))
}

// ParseLine is like RunLine, but only checks the flags and the number of arguments. It changes the tree.
func ParseLine(root *cobra.Command, args []string) (*cobra.Command, error) {
	root.InitDefaultHelpCmd()
	cmd, rest, err := root.Find(args)
	if err != nil {
		return cmd, err
	}
	cmd.InitDefaultHelpFlag()
	cmd.InitDefaultVersionFlag()
	if err := cmd.ParseFlags(rest); err != nil || cmd.Flags().Changed("help") {
		return cmd, err
	}
	cmd.SetContext(context.WithValue(context.Background(), argsKey{}, args))
	return cmd, cmd.ValidateArgs(cmd.Flags().Args())
}

// typedLine returns the program's arguments from a command's context, which is nil unless it is being executed.
func typedLine(ctx context.Context) []string {
	if ctx == nil {
		return nil
	}
	args, _ := ctx.Value(argsKey{}).([]string)
	return args
}

// SwitchBefore returns the boolean flag, such as --mine, that directly precedes a word on the command line, or "".
func (env *Env) SwitchBefore(word string) string {
	args := typedLine(env.ctx)
	for i := 1; i < len(args); i++ {
		name, isFlag := strings.CutPrefix(args[i-1], "--")
		if f := env.flags.Lookup(name); args[i] == word && isFlag && f != nil && f.Value.Type() == "bool" {
			return args[i-1]
		}
	}
	return ""
}

// AreAdjacent reports whether a command's arguments follow each other on the command line, with no flag between them.
func AreAdjacent(cmd *cobra.Command, args []string) bool {
	line := typedLine(cmd.Context())
	for ; len(line) >= len(args); line = line[1:] {
		if slices.Equal(line[:len(args)], args) {
			return true
		}
	}
	return false
}
