package cmdutil

import (
	"context"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/terminal"
)

// Env is the environment in which a command runs: its context, its streams, and its target, the node that it
// means. A command's own flags are in its options struct.
type Env struct {
	In      io.Reader
	Out     io.Writer // for results, which may be data; text should pass through terminal.Printable
	Err     io.Writer // for progress, warnings and prompts
	JSON    bool      // whether results are printed as JSON
	Quiet   bool      // whether the user has given --quiet
	Version string    // version of the program

	ctx   context.Context
	cmd   *cobra.Command
	flags *pflag.FlagSet
}

// NewEnv returns the environment of a command whose flags have been parsed.
func NewEnv(cmd *cobra.Command) *Env {
	env := &Env{
		In: cmd.InOrStdin(), Out: terminal.Verbatim(cmd.OutOrStdout()), Err: cmd.ErrOrStderr(),
		Version: cmd.Root().Version, ctx: cmd.Context(), cmd: cmd, flags: cmd.Flags(),
	}
	// Each is false if the command has no such flag.
	env.JSON, _ = env.flags.GetBool("json")
	env.Quiet, _ = env.flags.GetBool("quiet")
	return env
}

// RunE adapts a command's run function to the field RunE of cobra.Command.
func RunE(run func(env *Env, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error { return run(NewEnv(cmd), args) }
}

// Context returns the command's context, which is cancelled when the user interrupts the program.
func (env *Env) Context() context.Context { return env.ctx }

// WithContext returns a copy of env with another context.
func (env *Env) WithContext(ctx context.Context) *Env {
	derived := *env
	derived.ctx = ctx
	return &derived
}

// IsSet reports whether the user has set a flag, on the command line, in the environment or in the config file.
func (env *Env) IsSet(flag string) bool { return env.Origin(flag) != FromDefault }

// IsTyped reports whether a flag is on the command line. A command refuses such a flag if it cannot follow it, but
// ignores a setting, which may be meant for other command lines.
func (env *Env) IsTyped(flag string) bool { return env.Origin(flag) == FromCommandLine }
