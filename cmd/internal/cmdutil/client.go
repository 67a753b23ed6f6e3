package cmdutil

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"cairn/rpc"
)

// WithNodeFlags adds the flags that determine which node the command queries.
func WithNodeFlags(cmd *cobra.Command) *cobra.Command {
	f := cmd.Flags()
	f.String("rpc", "", "the node's RPC address `HOST:PORT` (default the address of the data directory's node)")
	PathVar(f, new(string), "cookie", "the node's cookie `FILE` (default .cookie in the data directory)")
	f.String("rpc-user", "", "log in with this user `NAME` instead of the cookie")
	f.String("rpc-password", "", "the password of --rpc-user; the environment variable CAIRN_RPC_PASSWORD is safer")
	return cmd
}

// ErrOldNode is the error for a node that lacks something that a command needs.
var ErrOldNode = errors.New("the node runs a version that is too old for this command: stop it, and start it with this version of cairn")

// isFromOldNode reports whether a node lacks a method or a parameter that a command has used. Too many parameters have
// no code of their own, but every release refuses them with the same words.
func isFromOldNode(refusal *rpc.Error) bool {
	return refusal.Code == rpc.UnknownMethod || (refusal.Code == rpc.Misc && strings.Contains(refusal.Message, " parameters, at most "))
}

// ClientCommand returns a command that queries a node. The command calls the given function with a client for the node
// that the flags select.
func ClientCommand(use, short string, args cobra.PositionalArgs, run func(*Env, *rpc.Client, []string) error) *cobra.Command {
	return WithNodeFlags(&cobra.Command{
		Use: use, Short: short, Args: args,
		RunE: RunE(func(env *Env, args []string) error {
			node, err := env.Target().Dial()
			if err != nil {
				return err
			}
			return run(env, node, args)
		}),
	})
}
