package daemon

import (
	"errors"
	"slices"
	"strings"

	"cairn/converge/census"
	"cairn/converge/neighbour"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/node/timeouts"
	"cairn/p2p"
)

// Class configures a node that belongs to a class. Blocks that it made on its own could later undo the payments that
// the class has confirmed. So it makes none without its class, unless its user has switched the network off.
type Class struct {
	Inviter string // the inviter's address in Network.Peers; empty if the node does not dial it

	// whether the class began on another computer, so that none of the user's nodes stands for it, not even as Inviter
	Remote bool

	// called with true before the node adds an own block with its network off, and with false once the network is on
	// again; never called concurrently
	SetMinedApart func(apart bool) error
}

var errNoClass = errors.New("no node of its network is connected")

// checkHasClass returns errNoClass if a class's node has no connection to its class, although its network is on.
func (d *Daemon) checkHasClass() error {
	if d.cfg.Class == nil || d.census.IsOff() || d.classLinks().reachClass() {
		return nil
	}
	return errNoClass
}

// classLinks describes the connections of a class's node. A classmate is a Cairn node of another computer. The user's
// own nodes are cut off together with this one, and so are programs such as smallnode, whose owner is unknown.
type classLinks struct {
	isRemote       bool // as Class.Remote
	inviter        inviterLink
	hasClassmate   bool // whether a classmate is connected
	hearsClassmate bool // whether a peer has recently relayed a classmate's tip claim; only set without hasClassmate
}

type inviterLink uint8

const (
	inviterNotDialled inviterLink = iota
	inviterAbsent
	inviterOwn   // it is connected, and is one of the user's nodes
	inviterOther // it is connected, and belongs to somebody else
)

// reachClass reports whether the node's blocks would reach its class.
func (l classLinks) reachClass() bool {
	switch {
	case l.hasClassmate, l.inviter == inviterOther:
		return true
	case l.inviter == inviterOwn && !l.isRemote: // the user is the teacher
		return true
	case l.inviter == inviterAbsent:
		return false
	}
	return l.hearsClassmate // a student's second node hears the class through her first
}

func (d *Daemon) classLinks() classLinks {
	l := classLinks{isRemote: d.cfg.Class.Remote}
	if !d.networkReady() {
		return l
	}
	isOwn := d.ownNodes()
	l.inviter = d.inviterLink(isOwn)
	for p, agent := range d.net.Agents() {
		if isCairn(agent) && !isOwn(p) {
			l.hasClassmate = true
			return l
		}
	}
	l.hearsClassmate = d.hearsClassmate()
	return l
}

// ownNodes returns a function that reports whether a peer is one of the user's nodes.
func (d *Daemon) ownNodes() (isOwn func(node.Peer) bool) {
	var own []neighbour.Folder
	if d.cfg.Folders != nil {
		own = slices.Collect(d.cfg.Folders().All())
	}
	return func(p node.Peer) bool {
		id := p2p.Name(p)
		return slices.ContainsFunc(own, func(f neighbour.Folder) bool { return f.PeerID == id })
	}
}

func (d *Daemon) inviterLink(isOwn func(node.Peer) bool) inviterLink {
	at := d.cfg.Class.Inviter
	if at == "" {
		return inviterNotDialled
	}
	peers := d.net.PersistentPeers()
	switch i := slices.IndexFunc(peers, func(w p2p.PersistentPeer) bool { return w.IsAt(at) }); {
	case i < 0 || !peers[i].Connected:
		return inviterAbsent
	case isOwn(peers[i].Peer):
		return inviterOwn
	}
	return inviterOther
}

func (d *Daemon) hearsClassmate() (hears bool) {
	_ = d.census.Look(func(v eventloop.View) { // it fails only if the node is stopping
		hears = slices.ContainsFunc(d.census.In(v).Members(v.Now()), func(m census.Member) bool {
			isFresh := !m.Hearsay && v.Now()-m.Heard < timeouts.ClaimPoll
			return m.Relayed && isFresh && !m.Local && isCairn(m.Agent)
		})
	})
	return hears
}

func isCairn(agent string) bool { return strings.HasPrefix(agent, "cairn/") }

// markIfMiningApart must be called before the node adds an own block. A crash then leaves a mark too many, but
// none too few.
func (d *Daemon) markIfMiningApart() error {
	d.mining.marking.Lock()
	defer d.mining.marking.Unlock()
	if d.cfg.Class == nil || !d.census.IsOff() {
		return nil
	}
	return d.cfg.Class.SetMinedApart(true)
}

// switchNetwork switches the network on or off. Switching it on removes the mark of markIfMiningApart.
func (d *Daemon) switchNetwork(on bool) error {
	d.census.SwitchNetwork(on)
	d.recheckGate()
	d.mining.marking.Lock()
	defer d.mining.marking.Unlock()
	if d.cfg.Class == nil || d.census.IsOff() {
		return nil
	}
	return d.cfg.Class.SetMinedApart(false)
}
