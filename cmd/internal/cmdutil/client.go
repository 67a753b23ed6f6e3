package cmdutil

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/internal/advice"
	"cairn/rpc"
)

// NodeTimeout is the maximum time to wait for the answer of a node that a command can do without. Tests change it.
var NodeTimeout = 3 * time.Second

// WithNodeFlags adds the flags that determine which node the command queries.
func WithNodeFlags(cmd *cobra.Command) *cobra.Command {
	f := cmd.Flags()
	f.String("rpc", "", "the node's RPC address `HOST:PORT` (default the address of the data directory's node)")
	PathVar(f, new(string), "cookie", "the node's cookie `FILE` (default .cookie in the data directory)")
	f.String("rpc-user", "", "log in with this user `NAME` instead of the cookie")
	f.String("rpc-password", "", "the password of --rpc-user; the environment variable CAIRN_RPC_PASSWORD is safer")
	return cmd
}

// FixedNode returns a function that always returns the given client. Use it to pass an existing client to code that
// expects a function like Target.Dial.
func FixedNode(node *rpc.Client) func() (*rpc.Client, error) {
	return func() (*rpc.Client, error) { return node, nil }
}

// Call calls an RPC method and decodes its result.
func Call[T any](ctx context.Context, node *rpc.Client, method string, params ...any) (out T, err error) {
	err = node.Call(ctx, method, &out, params...)
	return out, err
}

// CallRaw calls an RPC method. It returns the result twice: as raw JSON, which --json prints, and decoded.
func CallRaw[T any](ctx context.Context, node *rpc.Client, method string, params ...any) (raw json.RawMessage, out T, err error) {
	if err = node.Call(ctx, method, &raw, params...); err != nil {
		return nil, out, err
	}
	if err = json.Unmarshal(raw, &out); err != nil {
		err = fmt.Errorf("result of %s: %w", method, err)
	}
	return raw, out, err
}

// IsNotFound reports whether the node answered that the requested object does not exist.
func IsNotFound(err error) bool { return errors.Is(err, rpc.NotFound.Err()) }

// IsRefusal reports whether the node answered with an error. It returns false if the node could not be reached.
func IsRefusal(err error) bool { return errors.As(err, new(*rpc.Error)) }

// Refusals tells a command that polls a node when to give up. One refusal is not enough, because a node that is
// stopping fails its last calls with errors of no particular code.
type Refusals struct{ wasRefused bool }

// IsSecond records the result of a poll, and reports whether the node has refused both it and the previous one.
func (r *Refusals) IsSecond(err error) bool {
	isSecond := r.wasRefused && IsRefusal(err)
	r.wasRefused = IsRefusal(err)
	return isSecond
}

var errOldNode = errors.New("the node runs a version that is too old for this command: stop it, and start it with this version of cairn")

// isFromOldNode reports whether a node lacks a method or a parameter that a command has used. Too many parameters have
// no code of their own, but every release refuses them with the same words.
func isFromOldNode(refusal *rpc.Error) bool {
	return refusal.Code == rpc.UnknownMethod || (refusal.Code == rpc.Misc && strings.Contains(refusal.Message, " parameters, at most "))
}

// answerTimeout limits how long `cairn status` and similar commands wait for the node's answer.
const answerTimeout = 10 * time.Second

// WithAnswerTimeout limits the duration of a command to answerTimeout. Without a limit, the command could wait forever,
// because a node that is suspended or overloaded may accept a call, but never answer it.
func WithAnswerTimeout(run func(*Env, *rpc.Client, []string) error) func(*Env, *rpc.Client, []string) error {
	return func(env *Env, node *rpc.Client, args []string) error {
		ctx, cancel := context.WithTimeout(env.Context(), answerTimeout)
		defer cancel()
		err := run(env.WithContext(ctx), node, args)
		if errors.Is(ctx.Err(), context.DeadlineExceeded) && err != nil {
			return Unknown(fmt.Errorf("the node accepted the call but did not answer within %v: its process may be suspended, "+
				"or its machine overloaded%s", answerTimeout, advice.IfSuspended()))
		}
		return err
	}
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
