package nodecmd

import (
	"fmt"
	"net/netip"
	"path/filepath"

	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
)

// movedNotes returns a sentence for each server that has not got its own port.
func (m startMessage) movedNotes() (notes []string) {
	if port := m.Network.Port; port.HasMoved(m.started.PeerPort) {
		at, _ := netip.ParseAddrPort(m.peerAddresses()[0])
		notes = append(notes, fmt.Sprintf("this node's port %d is in use, so peers must dial port %d instead; "+
			"to move back, stop the program on port %[1]d, and restart this node", port.Own, at.Port()))
	}
	if port := m.RPC.Port; port.HasMoved(m.started.RPCPort) {
		notes = append(notes, fmt.Sprintf("this node's RPC port %d is in use; cairn commands find the new one", port.Own))
	}
	return notes
}

// portNote returns a sentence about a choice of ports that will surprise the user later, or "". others are the user's
// other nodes on the network.
func (m startMessage) portNote(others localnode.Nodes) string {
	usual, taken, last := m.Params.Ports, m.started.PeerPort, int(m.Before.Last.PeerPort)
	if len(m.Network.Listen) > 0 || usual.P2P == 0 || m.Network.Port.HasMoved(taken) {
		return ""
	}
	owners := others.Where(func(n localnode.Node) bool { return int(n.Last.PeerPort) == taken })
	switch {
	case taken == 0:
		return "the usual ports are all taken, so this node's change at each start: choose some with --listen and --rpc"
	case m.Before.Kind == localnode.Usual && taken != usual.P2P:
		return fmt.Sprintf("these are not the usual ports, so --peer %d does not find this node; to return to them, stop it, "+
			"and set peer_port to %[1]d and rpc_port to %d in %s", usual.P2P, usual.RPC, filepath.Join(m.Before.Dir, datadir.LastStart))
	case m.Network.Port.Own == 0 && last != 0 && last != taken:
		return fmt.Sprintf("this node has given up port %d, because a --peer has it, or the network's ports have changed", last)
	case len(owners) > 0:
		return fmt.Sprintf("the stopped node in %s has the same ports, and takes others while this one runs", owners[0].Dir)
	}
	return ""
}
