package nodecmd

import (
	"fmt"
	"log/slog"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"syscall"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/oserr"
)

// portChoice chooses the port of one of the node's servers, unless the user has chosen an address.
type portChoice struct {
	candidates []int // ports to try, in order; 0 stands for any free one
	own        int   // the port that the data directory had before; 0 if there is none among the candidates
	taken      int   // the candidate on which the server listens
}

// newPortChoice returns a choice that tries the previous port first. It ignores one that is no longer a candidate,
// because it now belongs to a --peer, or the network's ports have changed.
func newPortChoice(candidates []int, previous int) *portChoice {
	if previous == 0 || !slices.Contains(candidates, previous) {
		return &portChoice{candidates: candidates}
	}
	others := slices.DeleteFunc(candidates, func(port int) bool { return port == previous })
	return &portChoice{candidates: append([]int{previous}, others...), own: previous}
}

// listen calls open with each candidate in turn, until it no longer fails because a port is in use.
func (c *portChoice) listen(open func(port int) error) (err error) {
	for _, port := range c.candidates {
		if err = open(port); !oserr.Is(err, syscall.EADDRINUSE) {
			c.taken = port
			break
		}
	}
	return err
}

// moved reports whether the server could not get the data directory's own port.
func (c *portChoice) moved() bool { return c.own != 0 && c.taken != c.own }

// toRemember returns the port that the next start tries first. A node that had to move keeps its own port, because
// other nodes and programs still look for it there.
func (c *portChoice) toRemember() int {
	if c.own != 0 {
		return c.own
	}
	return c.taken
}

// nodePorts has the choices for a node's servers. A choice is nil if a flag sets the server's address.
type nodePorts struct{ peer, rpc *portChoice }

// choosePorts prepares the choices of a node whose data directory has the given record.
func (o nodeOptions) choosePorts(p *chain.Params, last cmdutil.LastStart) (ports nodePorts) {
	var peer, rpc []int
	for _, at := range o.defaultPorts(p) {
		peer = append(peer, at.P2P)
		rpc = append(rpc, at.RPC)
	}
	if len(o.listen) == 0 {
		ports.peer = newPortChoice(peer, last.PeerPort)
	}
	if o.rpc == "" {
		ports.rpc = newPortChoice(rpc, last.RPCPort)
	}
	return ports
}

// defaultPorts returns the ports that the node may use if the user has chosen none. On dev and regtest, the network's
// ports are followed by those 10, 20, … 90 higher, and then by any free ones. Ports of a peer on this machine are left
// to that peer, which may start later.
func (o nodeOptions) defaultPorts(p *chain.Params) (list []chain.Ports) {
	if !forTesting(p) {
		return []chain.Ports{p.Ports}
	}
	for shift := 0; shift < 100; shift += 10 {
		at := p.Ports
		at.P2P += shift
		at.RPC += shift
		if !slices.ContainsFunc(o.peers, func(peer string) bool { return isLocalPort(peer, at.P2P) }) {
			list = append(list, at)
		}
	}
	return append(list, chain.Ports{})
}

// isLocalPort reports whether a peer's address is the given port on loopback.
func isLocalPort(peer string, port int) bool {
	peer, _, _ = strings.Cut(peer, "/p2p/")
	addr, _ := cmdutil.HostPort("peer", peer)
	return addr == fmt.Sprint("127.0.0.1:", port) || addr == fmt.Sprint("localhost:", port)
}

// recordStart writes the node's ports and flags to its data directory. A failure, such as a full disk, does not stop
// the node.
func (o nodeOptions) recordStart(dir string, log *slog.Logger) {
	if o.faults != nil { // a lab chooses the ports and flags of its nodes
		return
	}
	last := cmdutil.ReadLastStart(dir)
	now := cmdutil.LastStart{PeerPort: last.PeerPort, RPCPort: last.RPCPort}
	if len(o.startFlags) > 0 {
		now.Flags = o.startFlags
	}
	if o.ports.peer != nil {
		now.PeerPort = o.ports.peer.toRemember()
	}
	if o.ports.rpc != nil {
		now.RPCPort = o.ports.rpc.toRemember()
	}
	if reflect.DeepEqual(now, last) {
		return
	}
	if err := now.Write(dir); err != nil {
		log.Warn("the node's ports were not recorded, so they may change at its next start", "err", err)
	}
}

// movedNotes returns a sentence for each server that has not got its own port. The argument lists where the node now
// accepts peers, as HOST:PORT.
func (p nodePorts) movedNotes(peerAddrs []string) (notes []string) {
	if p.peer != nil && p.peer.moved() {
		at, _ := netip.ParseAddrPort(peerAddrs[0])
		notes = append(notes, fmt.Sprintf("this node's port %d is in use, so peers must dial port %d instead; "+
			"to move back, stop the program on port %[1]d, and restart this node", p.peer.own, at.Port()))
	}
	if p.rpc != nil && p.rpc.moved() {
		notes = append(notes, fmt.Sprintf("this node's RPC port %d is in use; cairn commands find the new one", p.rpc.own))
	}
	return notes
}
