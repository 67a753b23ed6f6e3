package statustext

import (
	"slices"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/internal/english"
	"cairn/rpc"
)

// KilledPeers finds the user's killed nodes among the missing peers of a node. The zero value is ready to use.
type KilledPeers struct {
	nodes    localnode.Nodes
	listedAt time.Time
}

// relistEvery is the minimum time between two searches for the user's nodes.
const relistEvery = 2 * time.Second

// Note returns a sentence with the commands that start the killed peers, or "" if there are none. It leaves out the
// peers of the cause, which may be nil, because its own advice also says what a start would undo.
func (k *KilledPeers) Note(a *rpc.Agreement, cause *rpc.Stall) string {
	var killed localnode.Nodes
	var commands []string
	for _, id := range nodeclient.MissingPeers(a) {
		if cause != nil && slices.Contains(cause.Peers, id) {
			continue
		}
		if n, isKilled := k.find(id); isKilled {
			killed = append(killed, n)
			commands = append(commands, "`"+target.StartCommand(n)+"`")
		}
	}
	switch len(killed) {
	case 0:
		return ""
	case 1:
		return killed.String() + " was killed: run " + commands[0]
	}
	return killed.String() + " were killed: run " + english.List(commands)
}

// find returns the killed node with a peer id. It finds none if several folders have that id, because a copy of a
// running node looks killed too.
func (k *KilledPeers) find(id string) (_ localnode.Node, isKilled bool) {
	if time.Since(k.listedAt) >= relistEvery {
		k.nodes = localnode.List()
		k.listedAt = time.Now()
	}
	found := k.nodes.Where(func(n localnode.Node) bool { return n.Last.PeerID == id })
	if len(found) != 1 {
		return localnode.Node{}, false
	}
	return found[0], found[0].WasKilledHere()
}
