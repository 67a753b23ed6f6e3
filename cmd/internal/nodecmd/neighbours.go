package nodecmd

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/rpc"
)

const (
	maxNeighbours  = 16
	neighboursLast = 2 * time.Second        // time for which a list is reused
	probeTimeout   = 500 * time.Millisecond // a paused neighbour must not hold up this node's status
)

// A neighbourhood lists the user's other nodes, so that a stall can name the command that reaches or starts
// one. It affects only advice. It is safe for concurrent use.
type neighbourhood struct {
	params *chain.Params
	dir    string // this node's data directory

	mu     sync.Mutex // guards the fields below
	last   []rpc.Neighbour
	at     time.Time
	probed bool
}

// list implements daemon.Config.Neighbours.
func (h *neighbourhood) list(probe bool) []rpc.Neighbour {
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.at) >= neighboursLast || probe != h.probed {
		h.last = h.find(probe)
		h.at, h.probed = time.Now(), probe
	}
	return h.last
}

func (h *neighbourhood) find(probe bool) []rpc.Neighbour {
	hasAddress := func(n localnode.Node) bool { return n.Last.PeerAddr != "" || n.Last.PeerPort != 0 }
	nodes := localnode.List().On(h.params).Except(h.dir).Where(hasAddress)
	list := make([]rpc.Neighbour, min(len(nodes), maxNeighbours))
	own, _ := localnode.ReadStart(h.dir) // without it, a ban of this node's id goes unnoticed
	var probes sync.WaitGroup
	for i, n := range nodes[:len(list)] {
		list[i] = rpc.Neighbour{
			ID: n.Last.PeerID, Name: n.Name, Address: cmp.Or(n.Last.PeerAddr, fmt.Sprint("127.0.0.1:", n.Last.PeerPort)),
			Start: cmdutil.NodeCommand("start", n), Selector: cmdutil.NodeFlags(n), Running: n.IsRunning(),
		}
		if probe && list[i].Running {
			probes.Go(func() { list[i].Off, list[i].Ban = askNeighbour(n, own.PeerID) })
		}
	}
	probes.Wait()
	return list
}

// askNeighbour returns whether a node is switched off, and the user's ban there that applies to the given peer on this
// computer. A node that does not answer has neither.
func askNeighbour(n localnode.Node, peer string) (off bool, ban string) {
	client, _, err := cmdutil.DialNode(n)
	if err != nil {
		return false, ""
	}
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	info, err := cmdutil.Call[rpc.NetworkInfo](ctx, client, "getnetworkinfo")
	if err != nil {
		return false, ""
	}
	bans, _ := cmdutil.Call[[]rpc.Ban](ctx, client, "listbanned")
	for _, b := range bans {
		subnet, _ := netip.ParsePrefix(b.Address) // the zero prefix contains nothing
		if b.Reason == "" && (b.Address == peer || subnet.Contains(netip.MustParseAddr("127.0.0.1"))) {
			ban = b.Address
		}
	}
	return !info.Active, ban
}
