package p2p

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"cairn/node"
)

// PersistentPeer is a peer that the user added with Config.Peers or AddPersistent. The node redials it whenever the
// connection is lost.
type PersistentPeer struct {
	Addr        string    // multiaddress, including the peer's id if the user gave it
	Peer        node.Peer // peer that answered at this address, or that claims to listen there; empty if unknown
	Connected   bool      // whether the peer is connected and speaks our protocol
	CooldownEnd time.Time // end of the period in which we refuse the peer because it violated the protocol; zero if we do not refuse it
	Why         string    // how the peer violated the protocol; empty if CooldownEnd is zero
	Trouble     error     // why the peer at this address is useless: ErrOtherNetwork, ErrNoSync or ErrClock; nil if no reason is known
	Unreached   string    // likely reason why the last dial failed; empty if it succeeded or the reason is unknown
	Refused     bool      // whether that reason is a closed port
	NoPeer      bool      // whether that reason is a program that answers in another protocol
	Failed      bool      // whether it is not connected, although the node has already dialled it, or because it has banned it
}

// IsAt reports whether the peer was added under an address, which is written as in Config.Peers.
func (w PersistentPeer) IsAt(addr string) bool {
	t, err := parseTarget(addr)
	return err == nil && t.key() == w.Addr
}

// Reasons why a peer is useless to us although it answers.
var (
	ErrOtherNetwork = errors.New("it belongs to another network")
	ErrNoSync       = errors.New("it takes part in our gossip but does not answer requests: it lacks this network's protocol " + syncForm)
	ErrClock        = errors.New("your clock and this peer's differ by more than an hour: set yours")
)

// PersistentPeers returns the persistent peers, sorted by address. A peer with several addresses appears once for
// each. DNS names that lead to this node are omitted.
func (n *Network) PersistentPeers() []PersistentPeer {
	here := n.connected.joinedPeers()
	var all []PersistentPeer
	n.dialer.forEachTarget(func(t *target) {
		id := cmp.Or(t.id, t.claimedBy)
		if id == n.host.ID() {
			return
		}
		_, connected := here[id]
		away := n.gater.cooldownOf(id)
		w := PersistentPeer{Addr: t.text, Peer: node.Peer(id), Connected: connected, CooldownEnd: onClock(away.Until, time.Now()), Why: away.Why}
		if !connected {
			w.Trouble, w.Unreached = t.trouble, t.unreached
			if !t.fullAt.IsZero() {
				w.Unreached = causeFull
			}
			w.Refused, w.NoPeer = t.unreached == causeRefused, t.unreached == causeNoPeer
			w.Failed = t.failures > 0 || n.gater.banned(t.id, t.addr)
		}
		if n.connected.isIdentifyOverdue(id) {
			w.Unreached = causeSlowLink
		}
		all = append(all, w)
	})
	slices.SortFunc(all, func(a, b PersistentPeer) int { return cmp.Compare(a.Addr, b.Addr) })
	return all
}

// ErrPersistent is returned by AddPersistent if the address was already added.
var ErrPersistent = errors.New("it is a persistent peer already")

// AddPersistent adds the multiaddress of a persistent peer, and returns immediately. Until RemovePersistent is
// called, the node dials the address until a peer answers, and again whenever the connection is lost.
func (n *Network) AddPersistent(text string) error { return n.addPersistent(text, false) }

// AddAutomatic is like AddPersistent for one more of Config.AutomaticPeers.
func (n *Network) AddAutomatic(text string) error { return n.addPersistent(text, true) }

func (n *Network) addPersistent(text string, isAutomatic bool) error {
	t, err := parseTarget(text)
	t.automatic = isAutomatic
	switch {
	case err != nil:
		return err
	case t.id == n.host.ID():
		return fmt.Errorf("%s is this node itself", text)
	}
	if !n.tasks.enter() {
		return ErrClosed
	}
	defer n.tasks.leave()
	if n.dialer.hasTarget(t.overlaps) {
		return fmt.Errorf("%s: %w", text, ErrPersistent)
	}
	n.dialer.addPersistent(t)
	return nil
}

func (d *dialer) hasTarget(match func(*target) bool) (found bool) {
	d.forEachTarget(func(t *target) { found = found || match(t) })
	return found
}

// Known is an address in the address book.
type Known struct {
	Addr string    // multiaddress, including the peer's id
	Seen time.Time // when we were last connected to the peer at this address; zero if never
}

// Known returns the addresses in the address book, most recently seen first.
func (n *Network) Known() []Known {
	list := n.addrBook.list()
	known := make([]Known, len(list))
	for i, r := range list {
		known[i] = Known{Addr: r.Addr, Seen: r.Seen}
	}
	slices.SortStableFunc(known, func(a, b Known) int { return b.Seen.Compare(a.Seen) })
	return known
}

// RemovePersistent stops dialling the address of a persistent peer. An existing connection stays open, but the peer
// can now be evicted.
func (n *Network) RemovePersistent(text string) error {
	t, err := parseTarget(text)
	if err != nil {
		return err
	}
	gone := n.dialer.removePersistent(t.overlaps)
	if len(gone) == 0 {
		return fmt.Errorf("%s: %w", text, ErrGone)
	}
	for _, t := range gone {
		n.dialer.demoteIfNotPersistent(t.id)
		n.addrBook.removeBySuffix(fullAddr(t.addr, t.id))
	}
	return nil
}
