package stall

import (
	"cmp"
	"slices"
	"strings"

	"cairn/internal/hostport"
)

// wrongAddress returns the cause if the user has named an address at which there is no peer. The right one is added
// before the wrong one is forgotten, because a node without peers would confirm payments alone.
func (f Facts) wrongAddress(away group) *Cause {
	for _, p := range away {
		t := f.Trouble[p.ID]
		wrong, right := hostPort(t.Address), f.rightAddress(t)
		cure := steps{command("cairn peers forget " + wrong)}
		if right != "" {
			cure = slices.Insert(cure, 0, addPeer(right))
		}
		_, isNeighbour := f.neighbourOf(p)
		switch {
		case isNeighbour, f.dials(right): // the address is right, or the user has already corrected it
		case t.NoPeer:
			return newCause(WrongPort, "%s answers, but not as a peer, so it may be an RPC port: run %s", wrong, cure).about(p)
		case t.Refused && p.ID == t.Address && right != "": // no peer has ever answered there
			return newCause(WrongPort, "no node listens at %s, but one does at %s: run %s", wrong, right, cure).about(p)
		}
	}
	return nil
}

// rightAddress returns the address that the user probably meant. It is "" if that is unknown, or the node has a peer.
func (f Facts) rightAddress(t Trouble) string {
	stem, isLikeRPCPort := strings.CutSuffix(hostPort(t.Address), "2") // the usual ports are 29421 and 29422, and so on
	_, isKnown := f.findNeighbour(func(n Neighbour) bool { return isLikeRPCPort && n.Address == stem+"1" })
	switch n, found := f.strayNeighbour(); {
	case f.hasConnection():
		return ""
	case found && hostport.IsLoopback(t.Address) && !isKnown:
		return n.Address
	case t.NoPeer && isLikeRPCPort:
		return stem + "1"
	}
	return ""
}

// neighbourOf returns the node on this computer that is the given peer.
func (f Facts) neighbourOf(p Peer) (Neighbour, bool) {
	return f.findNeighbour(func(n Neighbour) bool { return n.ID == p.ID || n.Address == hostPort(p.ID) })
}

// strayNeighbour returns a running node on this computer that this node could connect to, but does not try to reach.
func (f Facts) strayNeighbour() (Neighbour, bool) {
	return f.findNeighbour(func(n Neighbour) bool { return n.Running && !n.KeptApart && !f.dials(n.Address) })
}

// stoppedMiner returns a node on this computer that is not running, and whose start would add blocks to this node's
// chain.
func (f Facts) stoppedMiner() (Neighbour, bool) {
	return f.findNeighbour(func(n Neighbour) bool {
		if n.Running || n.KeptApart || !n.Mines {
			return false
		}
		_, hasMet := f.formerPeers().find(n.ID)
		return n.Linked || hasMet
	})
}

func (f Facts) findNeighbour(match func(Neighbour) bool) (Neighbour, bool) {
	i := slices.IndexFunc(f.Neighbours, match)
	if i < 0 {
		return Neighbour{}, false
	}
	return f.Neighbours[i], true
}

func (n Neighbour) label() string { return cmp.Or(n.Name, "another node") }

// dials reports whether the node is already trying to reach HOST:PORT.
func (f Facts) dials(address string) bool {
	for _, t := range f.Trouble {
		if t.Address != "" && hostPort(t.Address) == address {
			return true
		}
	}
	return false
}

func addPeer(address string) command { return command("cairn peers add " + address) }

// hostPort returns a multiaddress as HOST:PORT, or unchanged if it has no such form that a shell leaves alone.
func hostPort(address string) string {
	if m, _ := hostport.Parse(address); m.IsPlainTCP() && (m.Kind == "ip4" || m.Kind == "dns") {
		return m.HostPort()
	}
	return address
}
