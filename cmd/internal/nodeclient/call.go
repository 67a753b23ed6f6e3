package nodeclient

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/advice"
	"cairn/rpc"
)

// NodeTimeout is the maximum time to wait for the answer of a node that a command can do without. Tests change it.
var NodeTimeout = 3 * time.Second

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

// answerTimeout limits how long `cairn status` and similar commands wait for the node's answer.
const answerTimeout = 10 * time.Second

// WithAnswerTimeout limits the duration of a command to answerTimeout. Without a limit, the command could wait forever,
// because a node that is suspended or overloaded may accept a call, but never answer it.
func WithAnswerTimeout(run func(*cmdutil.Env, *rpc.Client, []string) error) func(*cmdutil.Env, *rpc.Client, []string) error {
	return func(env *cmdutil.Env, node *rpc.Client, args []string) error {
		ctx, cancel := context.WithTimeout(env.Context(), answerTimeout)
		defer cancel()
		err := run(env.WithContext(ctx), node, args)
		if errors.Is(ctx.Err(), context.DeadlineExceeded) && err != nil {
			return cmdutil.Unknown(fmt.Errorf("the node accepted the call but did not answer within %v: its process may be suspended, "+
				"or its machine overloaded%s", answerTimeout, advice.IfSuspended()))
		}
		return err
	}
}

// CallAll sends several calls to the node in one batch. If any call fails, it returns the first error.
func CallAll(ctx context.Context, node *rpc.Client, calls []rpc.BatchCall) error {
	err := node.CallBatch(ctx, calls)
	for _, c := range calls {
		err = cmp.Or(err, c.Err)
	}
	return err
}

// FetchMiningInfo asks the command's node about its mining, and waits no longer than NodeTimeout.
func FetchMiningInfo(env *cmdutil.Env) (rpc.MiningInfo, error) {
	node, err := env.Target().Dial()
	if err != nil {
		return rpc.MiningInfo{}, err
	}
	ctx, cancel := context.WithTimeout(env.Context(), NodeTimeout)
	defer cancel()
	return Call[rpc.MiningInfo](ctx, node, "getmininginfo")
}
