package tui

import (
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/rpc"
)

// ownNodes finds the user's running nodes, which are the only ones that the screen can query directly.
type ownNodes struct {
	list     func() map[string]*rpc.Client // by peer id
	clients  map[string]*rpc.Client
	listedAt time.Time
}

// relistEvery is the minimum time between two searches for the user's running nodes.
const relistEvery = 2 * time.Second

// client returns nil unless the peer is one of these nodes.
func (o *ownNodes) client(peer string, now time.Time) *rpc.Client {
	if now.Sub(o.listedAt) >= relistEvery {
		o.clients, o.listedAt = o.list(), now
	}
	return o.clients[peer]
}

// dialRunning returns the clients of the running nodes, by peer id.
func dialRunning(nodes localnode.Nodes) map[string]*rpc.Client {
	clients := map[string]*rpc.Client{}
	for _, n := range nodes.Where(localnode.Node.IsRunning) {
		clients[n.Last.PeerID], _, _ = target.DialNode(n) // a node that is still starting has no client
	}
	return clients
}
