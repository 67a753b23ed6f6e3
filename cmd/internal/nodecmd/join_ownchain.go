package nodecmd

import (
	"context"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/converge/census"
	"cairn/rpc"
	"cairn/store"
)

// ownChain is the best chain of one of the user's nodes.
type ownChain struct {
	tip chain.State
	at  blockAt
	// holdersOf returns the peers whose last known chains have the block at a height. Only their ids and agents are
	// certain to be set. They serve only for advice, so an error leaves them out.
	holdersOf func(height uint64) []rpc.Opinion
}

// readStoppedChain passes the best chain of a stopped node to use.
func readStoppedChain(env *cmdutil.Env, n localnode.Node, use func(ownChain) error) error {
	return withStore(storeConfig(env, n.Params, n.Dir), func(s *store.Badger) error {
		tip, err := s.Tip()
		if err != nil {
			return err
		}
		return use(ownChain{tip.State, s.At, func(height uint64) []rpc.Opinion { return readHolders(s, height) }})
	})
}

func readHolders(s *store.Badger, height uint64) (holders []rpc.Opinion) {
	raw, _, _ := s.Get(census.StoreKey)
	records, _ := census.SavedRecords(raw)
	for peer, r := range records {
		if id, err := s.At(r.Height); err == nil && id == r.Tip && r.Height >= height {
			holders = append(holders, rpc.Opinion{Peer: peer, Agent: r.Agent})
		}
	}
	return holders
}

// readRunningChain is like readStoppedChain for a running node. The tip has only its height, work and bits.
func readRunningChain(env *cmdutil.Env, n localnode.Node, use func(ownChain) error) error {
	client, _, err := target.DialNode(n)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(env.Context(), nodeclient.NodeTimeout+inviterPatience)
	defer cancel()
	status, err := nodeclient.Call[rpc.Status](ctx, client, "getstatus")
	if err != nil {
		return err
	}
	return use(ownChain{
		tip: chain.State{Height: status.Height, Work: status.Work, Bits: status.Bits},
		at: func(height uint64) (chain.Hash, error) {
			return nodeclient.Call[chain.Hash](ctx, client, "getblockhash", height)
		},
		holdersOf: func(height uint64) []rpc.Opinion { return fetchHolders(ctx, client, height) },
	})
}

func fetchHolders(ctx context.Context, client *rpc.Client, height uint64) []rpc.Opinion {
	id, err := nodeclient.Call[chain.Hash](ctx, client, "getblockhash", height)
	if err != nil {
		return nil
	}
	info, err := nodeclient.Call[rpc.ConvergenceInfo](ctx, client, "getconvergence", id)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(info.Peers, func(o rpc.Opinion) bool { return o.Depth == nil || *o.Depth < 1 })
}

// exchangesBlocksWith reports whether a node is connected to the peer with an id, directly or through another of the
// user's nodes.
func exchangesBlocksWith(env *cmdutil.Env, n localnode.Node, id string) bool {
	peers := fetchPeerIDs(env, n)
	return peers[id] || slices.ContainsFunc(env.Target().Nodes(), func(relay localnode.Node) bool {
		return peers[relay.Last.PeerID] && fetchPeerIDs(env, relay)[id]
	})
}

// fetchPeerIDs returns the set of a node's connected peers. It is empty if the node is stopped or does not answer.
func fetchPeerIDs(env *cmdutil.Env, n localnode.Node) map[string]bool {
	client, _, err := target.DialNode(n)
	if err != nil || !n.IsRunning() {
		return nil
	}
	ctx, cancel := context.WithTimeout(env.Context(), nodeclient.NodeTimeout)
	defer cancel()
	peers, err := nodeclient.Call[[]rpc.Peer](ctx, client, "getpeerinfo")
	if err != nil {
		return nil
	}
	ids := map[string]bool{}
	for _, p := range peers {
		ids[p.ID] = true
	}
	return ids
}

// namesExcept returns the sorted names of the peers, without the one that has an id.
func namesExcept(peers []rpc.Opinion, id string) (names []string) {
	known := nodeclient.NamesOf(&rpc.Agreement{Peers: peers})
	for _, o := range peers {
		if o.Peer != id {
			names = append(names, known.Label(o.Peer))
		}
	}
	slices.Sort(names)
	return names
}
