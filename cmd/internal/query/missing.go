package query

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/internal/english"
	"cairn/rpc"
)

// peerLabels returns the label of each peer. A peer that was never reached is known only by its address.
func peerLabels(names nodeclient.PeerNames, ids []string) []string {
	labels := make([]string, len(ids))
	for i, id := range ids {
		labels[i] = id
		if !strings.HasPrefix(id, "/") {
			labels[i] = names.Label(id)
		}
	}
	return labels
}

func dismissCommand() *cobra.Command {
	cmd := cmdutil.ClientCommand("dismiss [PEER…]", "Stop counting nodes that are missing or stuck", cmdutil.MinArgs(), dismissPeers)
	cmd.Long = "A node that is missing or stuck raises every risk by its hash rate, because its branch may\n" +
		"undo payments. If that rate is unknown or too large, or the network has validators, only\n" +
		"finality can end `cairn wait`. This command ignores such a node until it returns, or follows\n" +
		"the chain again. Use it only if the node neither mines nor votes for a branch that this node\n" +
		"would accept. PEER is a name, an id or a multiaddress, as `cairn peers` and `cairn wait`\n" +
		"print it. Without PEER, all missing nodes are dismissed."
	cmd.Example = "  cairn peers dismiss\n  cairn peers dismiss node3 node4"
	return cmd
}

func dismissPeers(env *cmdutil.Env, node *rpc.Client, args []string) error {
	names := nodeclient.FetchNames(env.Context(), node)
	ids, err := dismissEach(env, node, args)
	switch {
	case err != nil && len(ids) > 0:
		return fmt.Errorf("dismissed %s, but %w", english.List(peerLabels(names, ids)), err)
	case err != nil:
		return err
	case len(ids) == 0:
		return env.PrintDone("no peer is missing")
	}
	return env.PrintDone("dismissed " + english.List(peerLabels(names, ids)))
}

// dismissEach dismisses the given peers or, if there are none, all missing ones. It returns the ids of those that it
// dismissed. A peer that has returned in the meantime does not keep the others from being dismissed.
func dismissEach(env *cmdutil.Env, node *rpc.Client, args []string) (ids []string, refusal error) {
	if len(args) == 0 {
		return nodeclient.Call[[]string](env.Context(), node, "dismisspeer")
	}
	for _, arg := range args {
		peer, err := nodeclient.ResolvePeer(env, node, arg)
		if err != nil {
			refusal = err
			continue
		}
		dismissed, err := nodeclient.Call[[]string](env.Context(), node, "dismisspeer", peer)
		switch {
		case errors.Is(err, rpc.NotAdded.Err()):
			refusal = fmt.Errorf("%q is not a missing peer, and not behind: `cairn peers` names the missing ones", arg)
		case err != nil:
			return ids, err
		}
		ids = append(ids, dismissed...)
	}
	return ids, refusal
}
