package query

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge"
	"cairn/internal/nodename"
	"cairn/rpc"
)

// PeersCommand returns the command `cairn peers`. guard may be nil.
func PeersCommand(guard ReturnGuard) *cobra.Command {
	cmd := cmdutil.ClientCommand("peers", "List the node's peers, and manage its connections", cmdutil.NoArgs,
		nodeclient.WithAnswerTimeout(listPeers))
	cmd.AddCommand(
		peerCommand("add {NAME | HOST:PORT | MULTIADDR}", "Connect to a peer, and reconnect when the connection is lost", peerChange.add),
		peerCommand("forget {NAME | HOST:PORT | MULTIADDR}", "Stop reconnecting to a peer", peerChange.forget),
		peerCommand("drop {NAME | PEER-ID | HOST:PORT | MULTIADDR}", "Close the connection to a peer", peerChange.drop),
		dismissCommand(),
		banCommand(),
		cmdutil.ClientCommand("unban {NAME | PEER-ID | ADDRESS}", "Lift a ban", cmdutil.ExactArgs("PEER"), unbanPeer),
		cmdutil.ClientCommand("banned", "List the bans and their remaining time", cmdutil.NoArgs, listBanned),
		cmdutil.ClientCommand("off", "Disconnect the node from all peers", cmdutil.ExactArgs(), switchOff),
		onCommand(guard),
	)
	return cmd
}

func listPeers(env *cmdutil.Env, node *rpc.Client, _ []string) error {
	raw, peers, err := nodeclient.CallRaw[[]rpc.Peer](env.Context(), node, "getpeerinfo")
	if err != nil {
		return err
	}
	added, err := nodeclient.Call[[]rpc.AddedNode](env.Context(), node, "getaddednodeinfo")
	if err != nil {
		return err
	}
	var net rpc.NetworkInfo
	if len(peers) == 0 {
		if net, err = nodeclient.Call[rpc.NetworkInfo](env.Context(), node, "getnetworkinfo"); err != nil {
			return err
		}
	}
	known, _ := nodeclient.Call[rpc.ConvergenceInfo](env.Context(), node, "getconvergence") // without it, peers have no names
	names := nodeclient.NamesOf(&known.Agreement)
	class, _ := nodeclient.Call[[]rpc.Classmate](env.Context(), node, "listclassmates") // the list is useful without it
	return env.Show(raw, func(out io.Writer) {
		sayClass(env, out, class)
		switch {
		case len(peers) > 0:
			sayPeers(out, peers, names, forkedPeers(&known.Agreement))
		case net.Active:
			terminal.Wrap(out, "", env.WithSameNode("no peers: `cairn peers add HOST:PORT` connects to one"))
		default:
			terminal.Wrap(out, "", env.WithSameNode("no peers, because the node is disconnected: `cairn peers on` reconnects it"))
		}
		sayUnreached(out, added, names)
		sayWhoCounts(out, &known.Agreement)
		terminal.WrapNote(out, "", new(statustext.KilledPeers).Note(&known.Agreement, known.StallOfNode()))
		statustext.PrintStall(env, node, out)
	})
}

// sayUnreached lists those peers that the user has added, but that are not connected.
func sayUnreached(out io.Writer, added []rpc.AddedNode, names nodeclient.PeerNames) {
	for _, a := range added {
		if a.Connected {
			continue
		}
		state := "not connected, " + whyUnreached(a) + ": "
		peer := names.AddressLabel(a.Address)
		if !terminal.Fits(out, state+peer) {
			_, id, _ := strings.Cut(a.Address, "/p2p/")
			peer = names.Prefixed(id, shortAddress(a.Address))
		}
		terminal.Wrap(out, "", state+peer)
	}
}

func whyUnreached(a rpc.AddedNode) string {
	switch {
	case a.Until != 0:
		left := max(time.Until(time.Unix(a.Until, 0)), time.Second)
		return fmt.Sprintf("banned for another %s because it broke the rules (%s)", valuetext.FormatDuration(left), rpc.Clean(a.Reason))
	case a.Reason != "":
		return "because " + rpc.Clean(a.Reason)
	}
	return "the node keeps trying"
}

// forkedPeers returns the ids of the peers whose tip neither is on the node's chain nor extends it. The agreement must
// be that about the node's own tip.
func forkedPeers(a *rpc.Agreement) map[string]bool {
	forked := map[string]bool{}
	for _, o := range a.Peers {
		if o.Depth != nil {
			forked[o.Peer] = *o.Depth == converge.Off
		} else { // the node lacks the header, which it would have if that were on its chain
			forked[o.Peer] = o.Tip != nil && o.Height <= a.Self.Height
		}
	}
	return forked
}

func sayPeers(out io.Writer, peers []rpc.Peer, names nodeclient.PeerNames, forked map[string]bool) {
	var full, short terminal.Table
	full.Row("PEER", "WAY", "HEIGHT", "TIP", "HEARD", "PING", "AGENT", "ADDRESS", "")
	short.Row("PEER", "WAY", "HEIGHT", "TIP", "HEARD", "PING", "AGENT", "ADDRESS", "")
	for _, p := range peers {
		way, height, heard := "out", "?", "never"
		if p.Inbound {
			way = "in"
		}
		if p.Tip != nil {
			height, heard = fmt.Sprint(p.Height), valuetext.FormatDuration(time.Duration(p.Age))+" ago"
		}
		tip, ping := idOr(out, p.Tip, "?"), fmt.Sprintf("%d ms", time.Duration(p.Ping).Milliseconds())
		program, _, _ := strings.Cut(p.Agent, "(")
		remark := valuetext.Unless(!forked[p.ID], "on a fork")
		full.Row(rpc.Clean(p.ID), way, height, tip, heard, ping, rpc.Clean(p.Agent), rpc.Clean(p.Address), remark)
		short.Row(names.Label(p.ID), way, height, tip, heard, ping, rpc.Clean(program), rpc.Clean(shortAddress(p.Address)), remark)
	}
	fitted(out, full, short, "AGENT", "PING", "HEARD", "ADDRESS", "TIP").Print(out, "")
	for _, p := range peers {
		if p.Note != "" {
			terminal.Wrap(out, "", rpc.Clean(p.ID)+" "+rpc.Clean(p.Note))
		}
	}
}

func listBanned(env *cmdutil.Env, node *rpc.Client, _ []string) error {
	raw, bans, err := nodeclient.CallRaw[[]rpc.Ban](env.Context(), node, "listbanned")
	if err != nil {
		return err
	}
	names := nodeclient.FetchNames(env.Context(), node)
	return env.Show(raw, func(out io.Writer) { sayBans(out, bans, names) })
}

func sayBans(out io.Writer, bans []rpc.Ban, names nodeclient.PeerNames) {
	if len(bans) == 0 {
		fmt.Fprintln(out, "no bans")
		return
	}
	var t terminal.Table
	t.Row("BANNED", "FOR", "LEFT", "WHY")
	for _, b := range bans {
		why := cmp.Or(rpc.Clean(b.Reason), "manual")
		who := names.Prefixed(b.Address, b.Address)
		if name := nodename.Shown(b.Agent); name != "" {
			who = rpc.Clean(name + ", " + b.Address)
		}
		t.Row(who, valuetext.FormatDuration(time.Duration(b.Duration)*time.Second),
			valuetext.FormatDuration(time.Duration(b.Remaining)*time.Second), why)
	}
	t.Print(out, "")
}
