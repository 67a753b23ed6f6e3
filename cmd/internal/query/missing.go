package query

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/english"
	"cairn/rpc"
)

// DismissCommandLine returns the command line that dismisses the missing peers of the queried node.
func DismissCommandLine(env *cmdutil.Env) string { return env.ToSameNode("cairn peers dismiss") }

// MissingPeers returns the ids of the peers that count although they are not connected.
func MissingPeers(a *rpc.Agreement) (ids []string) {
	for _, o := range cmdutil.PeersByName(a) {
		if o.Missing() {
			ids = append(ids, rpc.Clean(o.Peer))
		}
	}
	return ids
}

// MissingNote names the missing peers, and says how long they count. It suggests the given command line, which
// dismisses them. If no peer is missing, it returns "".
func MissingNote(a *rpc.Agreement, dismiss string) string {
	ids := MissingPeers(a)
	if len(ids) == 0 {
		return ""
	}
	who := english.List(peerLabels(cmdutil.NamesOf(a), ids))
	if len(ids) == 1 {
		return fmt.Sprintf("%s is not connected, but still counts%s, because it may be on another branch. If it is switched off, run `%s`",
			who, timeLeft(a), dismiss)
	}
	return fmt.Sprintf("%s are not connected, but still count%s, because they may be on another branch. "+
		"If they are switched off, run `%s`", who, timeLeft(a), dismiss)
}

// timeLeft says how long it takes until no missing peer counts any more. It returns "" if one of them is a persistent
// peer, which counts without a time limit.
func timeLeft(a *rpc.Agreement) string {
	var longest time.Duration
	for _, o := range a.Peers {
		if !o.Missing() {
			continue
		}
		if o.Expires == 0 {
			return ""
		}
		longest = max(longest, time.Duration(o.Expires))
	}
	return fmt.Sprintf(" for up to %d min", (longest+time.Minute-1)/time.Minute)
}

// peerLabels returns the label of each peer. A peer that was never reached is known only by its address.
func peerLabels(names cmdutil.PeerNames, ids []string) []string {
	labels := make([]string, len(ids))
	for i, id := range ids {
		labels[i] = id
		if !strings.HasPrefix(id, "/") {
			labels[i] = names.Label(id)
		}
	}
	return labels
}

// PrintMissing prints the MissingNote of a node and its note about finality, if there are any. It prints nothing if the
// node does not answer.
func PrintMissing(env *cmdutil.Env, node *rpc.Client, out io.Writer) {
	if info, err := cmdutil.Call[rpc.ConvergenceInfo](env.Context(), node, "getconvergence"); err == nil {
		cmdutil.WrapNote(out, "", MissingNote(&info.Agreement, DismissCommandLine(env)))
		cmdutil.WrapNote(out, "", info.FinalityNote)
	}
}

func dismissCommand() *cobra.Command {
	cmd := cmdutil.ClientCommand("dismiss [PEER]", "Stop counting peers that are not connected", cmdutil.RangeArgs(0, "PEER"), dismissPeers)
	cmd.Long = "A peer whose connection was lost still counts in `cairn wait` and in every risk, because\n" +
		"its branch may undo payments. It counts for 30 minutes, or without a limit if it was added\n" +
		"with --peer, --join or `cairn peers add`. This command stops counting it until it returns.\n" +
		"Use it only if the peer is switched off. PEER is a name, an id or a multiaddress, as\n" +
		"`cairn peers` prints it. Without PEER, all such peers are dismissed."
	cmd.Example = "  cairn peers dismiss\n  cairn peers dismiss node3"
	return cmd
}

func dismissPeers(env *cmdutil.Env, node *rpc.Client, args []string) error {
	var params []any
	for _, arg := range args {
		peer, err := env.ResolvePeer(node, arg)
		if err != nil {
			return err
		}
		params = append(params, peer)
	}
	names := cmdutil.FetchNames(env.Context(), node)
	ids, err := cmdutil.Call[[]string](env.Context(), node, "dismisspeer", params...)
	switch {
	case errors.Is(err, rpc.NotAdded.Err()):
		return fmt.Errorf("%q is not a missing peer: `%s` names the missing ones", args[0], env.ToSameNode("cairn peers"))
	case err != nil:
		return err
	case len(ids) == 0:
		return env.PrintDone("no peer is missing")
	}
	return env.PrintDone("dismissed " + english.List(peerLabels(names, ids)))
}
