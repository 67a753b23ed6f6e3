package query

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// PeersCommand returns the command `cairn peers`.
func PeersCommand() *cobra.Command {
	cmd := cmdutil.ClientCommand("peers", "List the node's peers, and manage its connections", cmdutil.NoArgs,
		cmdutil.WithAnswerTimeout(listPeers))
	cmd.AddCommand(
		changePeers("add {HOST:PORT | MULTIADDR}", "Connect to a peer, and reconnect when the connection is lost", cmdutil.ExactArgs("MULTIADDR"),
			func(env *cmdutil.Env, args []string) (string, []any, string) {
				return "addnode", []any{args[0], "add"},
					"added " + args[0] + env.WithSameNode(": the node dials it until it answers; `cairn peers` shows whether it is connected")
			}),
		changePeers("forget {HOST:PORT | MULTIADDR}", "Stop reconnecting to a peer", cmdutil.ExactArgs("MULTIADDR"),
			func(_ *cmdutil.Env, args []string) (string, []any, string) {
				return "addnode", []any{args[0], "remove"}, "forgot " + args[0]
			}),
		changePeers("drop {PEER-ID | MULTIADDR}", "Close the connection to a peer", cmdutil.ExactArgs("PEER-ID or MULTIADDR"),
			func(_ *cmdutil.Env, args []string) (string, []any, string) {
				return "disconnectnode", []any{args[0]}, "dropped " + args[0]
			}),
		dismissCommand(),
		banCommand(),
		changePeers("unban {PEER-ID | ADDRESS}", "Lift a ban", cmdutil.ExactArgs("PEER-ID or ADDRESS"),
			func(_ *cmdutil.Env, args []string) (string, []any, string) {
				return "setban", []any{args[0], "remove"}, "unbanned " + args[0]
			}),
		cmdutil.ClientCommand("banned", "List the bans and their remaining time", cmdutil.NoArgs, listBanned),
		changePeers("off", "Disconnect the node from all peers", cmdutil.ExactArgs(),
			func(env *cmdutil.Env, _ []string) (string, []any, string) {
				return "setnetworkactive", []any{false}, fmt.Sprintf("the node is disconnected: `%s` reconnects it", env.ToSameNode("cairn peers on"))
			}),
		changePeers("on", "Allow the node to connect again", cmdutil.ExactArgs(),
			func(*cmdutil.Env, []string) (string, []any, string) {
				return "setnetworkactive", []any{true}, "the network is on"
			}),
	)
	return cmd
}

func listPeers(env *cmdutil.Env, node *rpc.Client, _ []string) error {
	raw, peers, err := cmdutil.CallRaw[[]rpc.Peer](env.Context(), node, "getpeerinfo")
	if err != nil {
		return err
	}
	added, err := cmdutil.Call[[]rpc.AddedNode](env.Context(), node, "getaddednodeinfo")
	if err != nil {
		return err
	}
	var net rpc.NetworkInfo
	if len(peers) == 0 {
		if net, err = cmdutil.Call[rpc.NetworkInfo](env.Context(), node, "getnetworkinfo"); err != nil {
			return err
		}
	}
	known, _ := cmdutil.Call[rpc.ConvergenceInfo](env.Context(), node, "getconvergence") // without it, peers have no names
	names := cmdutil.NamesOf(&known.Agreement)
	return env.Show(raw, func(out io.Writer) {
		switch {
		case len(peers) > 0:
			sayPeers(out, peers)
		case net.Active:
			fmt.Fprintf(out, "no peers: `%s` connects to one\n", env.ToSameNode("cairn peers add HOST:PORT"))
		default:
			fmt.Fprintf(out, "no peers, because the node is disconnected: `%s` reconnects it\n", env.ToSameNode("cairn peers on"))
		}
		sayUnreached(out, added, names)
		sayVanished(out, &known.Agreement)
		PrintStall(env, node, out)
	})
}

// sayUnreached lists those peers that the user has added, but that are not connected.
func sayUnreached(out io.Writer, added []rpc.AddedNode, names cmdutil.PeerNames) {
	for _, a := range added {
		switch {
		case a.Connected:
		case a.Until != 0:
			left := time.Until(time.Unix(a.Until, 0))
			fmt.Fprintf(out, "not connected, banned for another %s because it broke the rules (%s): %s\n",
				cmdutil.FormatDuration(max(left, time.Second)), rpc.Clean(a.Reason), names.AddressLabel(a.Address))
		case a.Reason != "":
			fmt.Fprintf(out, "not connected, because %s: %s\n", rpc.Clean(a.Reason), names.AddressLabel(a.Address))
		default:
			fmt.Fprintf(out, "not connected, the node keeps trying: %s\n", names.AddressLabel(a.Address))
		}
	}
}

func sayPeers(out io.Writer, peers []rpc.Peer) {
	var t cmdutil.Table
	t.Row("PEER", "WAY", "HEIGHT", "TIP", "HEARD", "PING", "AGENT", "ADDRESS")
	for _, p := range peers {
		way, height, heard := "out", "?", "never"
		if p.Inbound {
			way = "in"
		}
		if p.Tip != nil {
			height, heard = fmt.Sprint(p.Height), cmdutil.FormatDuration(time.Duration(p.Age))+" ago"
		}
		ping := fmt.Sprintf("%d ms", time.Duration(p.Ping).Milliseconds())
		t.Row(rpc.Clean(p.ID), way, height, cmdutil.ShortOr(p.Tip, "?"), heard, ping, rpc.Clean(p.Agent), rpc.Clean(p.Address))
	}
	t.Print(out, "")
	for _, p := range peers {
		if p.Note != "" {
			fmt.Fprintf(out, "%s %s\n", rpc.Clean(p.ID), rpc.Clean(p.Note))
		}
	}
}

// changePeers returns a command that changes the node's peers and prints a confirmation. The given function returns
// the RPC method to call, its parameters, and the text of the confirmation.
func changePeers(
	use, short string, args cobra.PositionalArgs, change func(env *cmdutil.Env, args []string) (method string, params []any, said string),
) *cobra.Command {
	return cmdutil.ClientCommand(use, short, args, func(env *cmdutil.Env, node *rpc.Client, args []string) error {
		typed := slices.Clone(args)
		for i := range args {
			var err error
			if args[i], err = env.ResolvePeer(node, typed[i]); err != nil {
				return err
			}
		}
		method, params, said := change(env, args)
		err := node.Call(env.Context(), method, nil, params...)
		switch {
		case method == "disconnectnode" && errors.Is(err, rpc.NotConnected.Err()):
			return fmt.Errorf("no peer has the id or address %q: `cairn peers` lists them", typed[0])
		case err != nil:
			return err
		}
		for i := range args {
			said = strings.ReplaceAll(said, args[i], typed[i])
		}
		return env.PrintDone(said)
	})
}

func banCommand() *cobra.Command {
	var lasts time.Duration
	cmd := changePeers("ban {PEER-ID | ADDRESS}", "Disconnect and ban a peer, an IP address or a subnet",
		cmdutil.ExactArgs("PEER-ID or ADDRESS"),
		func(_ *cmdutil.Env, args []string) (string, []any, string) {
			lasts = max(lasts, time.Second) // setban counts in seconds, and treats 0 as its default
			return "setban", []any{args[0], "add", int64(lasts.Seconds())}, "banned " + args[0] + " for " + cmdutil.FormatDuration(lasts)
		})
	cmd.Example = "  cairn peers ban 12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA --for 10m\n  cairn peers ban 192.0.2.0/24"
	cmd.Flags().DurationVar(&lasts, "for", 24*time.Hour, "the duration of the ban")
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
		if lasts <= 0 {
			return cmdutil.Usagef("--for %v: give a positive duration, such as 10m", lasts)
		}
		return nil
	}
	return cmd
}

func listBanned(env *cmdutil.Env, node *rpc.Client, _ []string) error {
	raw, bans, err := cmdutil.CallRaw[[]rpc.Ban](env.Context(), node, "listbanned")
	if err != nil {
		return err
	}
	names := cmdutil.FetchNames(env.Context(), node)
	return env.Show(raw, func(out io.Writer) { sayBans(out, bans, names) })
}

func sayBans(out io.Writer, bans []rpc.Ban, names cmdutil.PeerNames) {
	if len(bans) == 0 {
		fmt.Fprintln(out, "no bans")
		return
	}
	var t cmdutil.Table
	t.Row("BANNED", "FOR", "LEFT", "WHY")
	for _, b := range bans {
		why := cmp.Or(rpc.Clean(b.Reason), "manual")
		t.Row(names.Prefixed(b.Address, b.Address), cmdutil.FormatDuration(time.Duration(b.Duration)*time.Second),
			cmdutil.FormatDuration(time.Duration(b.Remaining)*time.Second), why)
	}
	t.Print(out, "")
}
