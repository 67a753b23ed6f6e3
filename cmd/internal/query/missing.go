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

// MissingNote names the missing peers, and says how long they count. Only if they prevent a risk from being known does
// it suggest the given command line, which dismisses them. If no peer is missing, it returns "".
func MissingNote(a *rpc.Agreement, dismiss string) string {
	ids := MissingPeers(a)
	if len(ids) == 0 {
		return ""
	}
	who := english.List(peerLabels(cmdutil.NamesOf(a), ids))
	if share, ok := a.MissingShare(); ok {
		return fmt.Sprintf("not connected: %s. Risks allow for the missing %.0f %% of the hash rate%s", who, 100*share, timeLeft(a))
	}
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
	cmd := cmdutil.ClientCommand("dismiss [PEER]", "Stop counting nodes that are missing or stuck", cmdutil.RangeArgs(0, "PEER"), dismissPeers)
	cmd.Long = "A node that is missing or stuck raises every risk by its hash rate, because its branch may\n" +
		"undo payments. If that rate is unknown or too large, `cairn wait` cannot end. This command\n" +
		"ignores such a node until it returns, or follows the chain again. Use it only if the node\n" +
		"does not mine. PEER is a name, an id or a multiaddress, as `cairn peers` and `cairn wait`\n" +
		"print it. Without PEER, all missing nodes are dismissed."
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
		return fmt.Errorf("%q is not a missing peer, and not behind: `%s` names the missing ones", args[0], env.ToSameNode("cairn peers"))
	case err != nil:
		return err
	case len(ids) == 0:
		return env.PrintDone("no peer is missing")
	}
	return env.PrintDone("dismissed " + english.List(peerLabels(names, ids)))
}
