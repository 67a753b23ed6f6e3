package cmdutil

import (
	"context"
	"strings"

	"github.com/spf13/cobra"
)

// argsKey is the key of the program's arguments in a command's context.
type argsKey struct{}

// RunLine runs the command that the arguments specify, and returns it. It keeps the arguments for SwitchBefore, because
// parsed flags have lost their order.
func RunLine(ctx context.Context, root *cobra.Command, args []string) (*cobra.Command, error) {
	root.SetArgs(args)
	return root.ExecuteContextC(context.WithValue(ctx, argsKey{}, args))
}

// SwitchBefore returns the boolean flag, such as --mine, that directly precedes a word on the command line, or "".
func (env *Env) SwitchBefore(word string) string {
	if env.ctx == nil { // the command is not being executed
		return ""
	}
	args, _ := env.ctx.Value(argsKey{}).([]string)
	for i := 1; i < len(args); i++ {
		name, isFlag := strings.CutPrefix(args[i-1], "--")
		if f := env.flags.Lookup(name); args[i] == word && isFlag && f != nil && f.Value.Type() == "bool" {
			return args[i-1]
		}
	}
	return ""
}
