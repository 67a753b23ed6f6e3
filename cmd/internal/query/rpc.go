package query

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// RPCCommand returns the command `cairn rpc`.
func RPCCommand() *cobra.Command {
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "rpc METHOD [ARGUMENT…]", Short: "Call an RPC method of the node",
		Long: "Calls a JSON-RPC method and prints its result. The names are those of Bitcoin Core where\n" +
			"it has the same method. Write text arguments without quotes, and all others as JSON;\n" +
			"name=value passes an argument by name. `cairn rpc help` lists the methods, and `cairn rpc\n" +
			"help METHOD` describes one. Put -- before arguments that begin with -. An id may be\n" +
			"shortened to eight digits, as lists show it.\n\n" +
			"Programs can subscribe to blocks, reorganisations, payments and tips with the\n" +
			"server-sent events at /events, and resume with a Last-Event-ID. /healthz returns 200\n" +
			"while the node accepts blocks and payments, and otherwise 503. It needs no password;\n" +
			"with one, it also returns the reason.",
		Example: "  cairn rpc getblockhash 0\n  cairn rpc getblock verbosity=2 blockhash=ID\n  cairn rpc getconvergence TXID\n" +
			"  cairn rpc help getconvergence\n" +
			"  curl -N -u \"$(cat ~/.cairn/dev/.cookie)\" http://127.0.0.1:29422/events",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("METHOD is missing: `cairn rpc help` lists the methods")
			}
			return nil
		},
		RunE: cmdutil.RunE(func(env *cmdutil.Env, args []string) error {
			params, err := rpc.Arguments(args[0], args[1:])
			if err != nil {
				return cmdutil.Usagef("%w", err)
			}
			node, err := env.Target().Dial()
			if err != nil {
				return err
			}
			params, err = rpc.ReplaceIDs(args[0], params, func(s string) (string, error) { return wholeID(env, s) })
			if err != nil {
				return err
			}
			var raw json.RawMessage
			call := func() error { return node.CallRaw(env.Context(), args[0], &raw, params) }
			if args[0] == "stop" {
				err = env.AwaitStop(call)
			} else {
				err = call()
			}
			if err != nil {
				return explainBrokenJSON(err, args[1:])
			}
			return env.Show(raw, func(out io.Writer) { sayRaw(terminal.Verbatim(out), raw) })
		}),
	})
	return cmdutil.RefuseNegative(cmd, "%q looks like a flag: put -- before arguments that begin with -")
}

// wholeID returns the id that a text abbreviates, or else the text. It needs as many digits as lists show, because
// fewer may be meant as a height, and could by chance match the block that a method then invalidates.
func wholeID(env *cmdutil.Env, s string) (string, error) {
	if short, ok := rpc.ParseShortID(valuetext.Sanitize(s)); !ok || short.Digits() < nodeclient.ShownDigits {
		return s, nil
	}
	id, err := nodeclient.ResolveID(env, s)
	return id.String(), err
}

// explainBrokenJSON extends a node's complaint about a type if an argument only begins like a list or an object, and so
// was sent as text.
func explainBrokenJSON(err error, words []string) error {
	for _, word := range words {
		start := strings.IndexAny(word, "[{")
		if errors.Is(err, rpc.WrongType.Err()) && start >= 0 && !json.Valid([]byte(word[start:])) {
			return fmt.Errorf(`%w; %s is not valid JSON: strings need double quotes, which Windows PowerShell 5.1 passes only as \"`, err, word)
		}
	}
	return err
}

// sayRaw prints the result of an RPC method. It prints a string without quotes, and any other value as JSON.
func sayRaw(out io.Writer, raw json.RawMessage) {
	var s string
	if json.Unmarshal(raw, &s) == nil && string(raw) != "null" {
		fmt.Fprintln(out, s)
		return
	}
	_ = terminal.WriteJSON(out, raw, "  ") // cannot fail, because out is a buffer and raw is valid JSON
}
