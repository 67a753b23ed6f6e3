package query

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/nodename"
	"cairn/rpc"
)

// PeersCommand returns the command `cairn peers`.
func PeersCommand() *cobra.Command {
	cmd := cmdutil.ClientCommand("peers", "List the node's peers, and manage its connections", cmdutil.NoArgs,
		cmdutil.WithAnswerTimeout(listPeers))
	cmd.AddCommand(
		peerCommand("add {NAME | HOST:PORT | MULTIADDR}", "Connect to a peer, and reconnect when the connection is lost", peerChange.add),
		peerCommand("forget {NAME | HOST:PORT | MULTIADDR}", "Stop reconnecting to a peer", peerChange.forget),
		peerCommand("drop {NAME | PEER-ID | HOST:PORT | MULTIADDR}", "Close the connection to a peer", peerChange.drop),
		dismissCommand(),
		banCommand(),
		peerCommand("unban {NAME | PEER-ID | ADDRESS}", "Lift a ban", peerChange.unban),
		cmdutil.ClientCommand("banned", "List the bans and their remaining time", cmdutil.NoArgs, listBanned),
		switchCommand("off", "Disconnect the node from all peers", false, "the node is disconnected: `cairn peers on` reconnects it"),
		switchCommand("on", "Allow the node to connect again", true, "the network is on"),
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
	class, _ := cmdutil.Call[[]rpc.Classmate](env.Context(), node, "listclassmates") // earlier releases lack the method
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
		sayWhoCounts(out, &known.Agreement)
		sayClass(out, class)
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
		who := names.Prefixed(b.Address, b.Address)
		if name := nodename.Shown(b.Agent); name != "" {
			who = rpc.Clean(name + ", " + b.Address)
		}
		t.Row(who, cmdutil.FormatDuration(time.Duration(b.Duration)*time.Second),
			cmdutil.FormatDuration(time.Duration(b.Remaining)*time.Second), why)
	}
	t.Print(out, "")
}
