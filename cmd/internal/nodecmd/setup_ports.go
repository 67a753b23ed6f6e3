package nodecmd

import (
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/internal/hostport"
)

// Further nodes on a computer try the network's ports plus portStep, plus twice portStep, and so on.
const portStep, portSteps = 10, 32

// portChooser chooses the ports of a node's servers, for a user who has chosen no addresses.
type portChooser struct {
	self       localnode.Node  // as its last start has left it
	name       string          // the value of --name
	others     localnode.Nodes // the user's other nodes on the network
	peers      []string        // the addresses among the node's peers
	background bool
}

func (c portChooser) choose(p *chain.Params) (peer, rpc noderun.Port) {
	var forPeers, forRPC []int
	for _, at := range c.defaultPorts(p) {
		forPeers = append(forPeers, at.P2P)
		forRPC = append(forRPC, at.RPC)
	}
	own := c.ownPorts(p)
	return noderun.NewPort(forPeers, own.P2P), noderun.NewPort(forRPC, own.RPC)
}

// ownPorts returns the ports that the data directory has recorded. It gives them up if they now belong to a --peer, or
// if the network's ports have changed.
func (c portChooser) ownPorts(p *chain.Params) chain.Ports {
	own := chain.Ports{P2P: int(c.self.Last.PeerPort), RPC: int(c.self.Last.RPCPort)}
	if c.isPeersPort(own.P2P) && !c.listsItself() || c.self.Params != nil && c.self.Params.Ports != p.Ports {
		return chain.Ports{}
	}
	return own
}

// listsItself reports whether a --peer at the node's recorded port means the node itself, as in a list that all nodes
// share. The only peer of a node that has never run in the background is another node, which may start later.
func (c portChooser) listsItself() bool {
	if slices.ContainsFunc(c.others, func(n localnode.Node) bool { return n.Last.PeerPort == c.self.Last.PeerPort }) {
		return false
	}
	return c.self.Last.Reserved || len(c.peers) > 1
}

// defaultPorts returns the ports that the node may use if the user has chosen none: the network's and, where nodes
// share a computer, higher ones and then any free ones. It omits those of other nodes, which may start later.
func (c portChooser) defaultPorts(p *chain.Params) (list []chain.Ports) {
	isNamed := c.self.Kind == localnode.Named
	if !localnode.IsDevLike(p) && !isNamed {
		return []chain.Ports{p.Ports}
	}
	reserved := c.reservedPorts()
	if localnode.IsDevLike(p) && isNamed {
		reserved[p.Ports.P2P] = true // for the usual node, which may not exist yet
	}
	for step := range portSteps {
		at := chain.Ports{P2P: p.Ports.P2P + step*portStep, RPC: p.Ports.RPC + step*portStep}
		if !reserved[at.P2P] && !reserved[at.RPC] && !c.isPeersPort(at.P2P) {
			list = append(list, at)
		}
	}
	return append(list, chain.Ports{})
}

// reservedPorts returns the ports that the node leaves to the user's other nodes. Scripts that start nodes in new
// directories expect the same ports in every run. So in the foreground, a node leaves only those of nodes that have run
// in the background, unless it runs alone, or succeeds a node with the same name.
func (c portChooser) reservedPorts() map[int]bool {
	reserved := map[int]bool{}
	if !c.background && !slices.ContainsFunc(c.others, localnode.Node.IsRunning) {
		return reserved
	}
	for _, other := range c.others {
		if c.background || other.Last.Reserved && other.Name != c.self.NameWith(c.name) {
			reserved[int(other.Last.PeerPort)] = true
			reserved[int(other.Last.RPCPort)] = true
		}
	}
	delete(reserved, 0)
	return reserved
}

// isPeersPort reports whether a --peer is at the given port on loopback.
func (c portChooser) isPeersPort(port int) bool {
	return slices.ContainsFunc(c.peers, func(peer string) bool { return isLocalPort(peer, port) })
}

// isLocalPort reports whether a peer's address is the given port on loopback.
func isLocalPort(peer string, port int) bool {
	peer, _, _ = strings.Cut(peer, "/p2p/")
	addr, _ := cmdutil.HostPort("peer", peer)
	return hostport.IsLocalhost(addr) && strings.HasSuffix(addr, fmt.Sprint(":", port))
}
