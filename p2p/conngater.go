package p2p

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/control"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
)

// Reasons to refuse a connection.
var (
	ErrInactive = errors.New("the network is switched off here")
	ErrBanned   = errors.New("the peer is banned")
	ErrCooldown = errors.New("the peer broke the rules and is refused for a while")
	ErrFull     = errors.New("the node has as many peers as allowed")
)

// connGater decides which peers may connect, and which peers and addresses libp2p may dial. It implements
// connmgr.ConnectionGater. A host passed to NewOn does not use it, so connections are then checked only after they
// have opened.
type connGater struct {
	dialBack func(peer.ID) bool // reports whether AutoNAT may dial the peer at any address
	bans     *banList

	mu           sync.Mutex
	inactive     bool             // whether all connections are refused (see SetActive); guarded by mu
	named        map[peer.ID]bool // persistent peers, which always get a slot; guarded by mu
	cooldowns    map[peer.ID]Ban  // periods in which we refuse persistent peers that violated the protocol; guarded by mu
	allowedDials []allowedDial    // addresses that we are dialling; guarded by mu
}

// allowedDial is an address that we are dialling, and the peer expected there.
type allowedDial struct {
	id    peer.ID
	addr  ma.Multiaddr
	named bool // whether the peer is persistent; persistent peers always get a slot
}

func newConnGater() *connGater {
	return &connGater{
		dialBack:  func(peer.ID) bool { return false },
		named:     map[peer.ID]bool{},
		cooldowns: map[peer.ID]Ban{},
		bans:      newBanList(),
	}
}

// checkMayConnect returns an error if p may not connect. The address may be nil.
func (g *connGater) checkMayConnect(p peer.ID, at ma.Multiaddr) error {
	return g.checkMayConnectAs(p, at, g.isPersistent(p))
}

// checkMayConnectAs is like checkMayConnect, but the parameter named says whether the peer is persistent. Automatic
// bans do not apply to persistent peers.
func (g *connGater) checkMayConnectAs(p peer.ID, at ma.Multiaddr, named bool) error {
	g.mu.Lock()
	off := g.inactive
	_, resting := g.cooldownLocked(p)
	g.mu.Unlock()
	switch {
	case off:
		return ErrInactive
	case resting:
		return ErrCooldown
	}
	if g.bans.isBanned(p, at, named) {
		return ErrBanned
	}
	return nil
}

func (g *connGater) banned(p peer.ID, at ma.Multiaddr) bool {
	return g.bans.isBanned(p, at, g.isPersistent(p))
}

// cooldownLocked returns the cooldown of p, if there is one. The caller must hold mu.
func (g *connGater) cooldownLocked(p peer.ID) (r Ban, yes bool) {
	if r, yes = g.cooldowns[p]; yes && !time.Now().Before(r.Until) {
		delete(g.cooldowns, p)
		return Ban{}, false
	}
	return r, yes
}

// cooldownOf returns the cooldown of p, or a zero value if there is none.
func (g *connGater) cooldownOf(p peer.ID) Ban {
	g.mu.Lock()
	defer g.mu.Unlock()
	r, _ := g.cooldownLocked(p)
	return r
}

// startCooldown starts the cooldown of p, and reports whether p had none before.
func (g *connGater) startCooldown(p peer.ID, r Ban) (fresh bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, yet := g.cooldownLocked(p)
	g.cooldowns[p] = r
	return !yet
}

// allowDial allows libp2p to dial an address until done is called. Other dials are refused, because libp2p would
// otherwise dial any address that a peer reports.
func (g *connGater) allowDial(one allowedDial) (done func()) {
	g.withLock(func() { g.allowedDials = append(g.allowedDials, one) })
	same := func(c allowedDial) bool { return c.id == one.id && c.named == one.named && c.addr.Equal(one.addr) }
	return func() {
		g.withLock(func() {
			i := slices.IndexFunc(g.allowedDials, same)
			g.allowedDials = slices.Delete(g.allowedDials, i, i+1)
		})
	}
}

// isDialing reports whether we are dialling p at the given address or, if that is nil, at any address. A dial of a
// DNS name covers all addresses to which the name resolves.
func (g *connGater) isDialing(p peer.ID, at ma.Multiaddr) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	ours := func(c allowedDial) bool {
		_, ip := ipOf(c.addr)
		return c.id == p && (at == nil || !ip || c.addr.Equal(at))
	}
	return slices.ContainsFunc(g.allowedDials, ours)
}

// isPersistent reports whether p is a persistent peer, or is being dialled as one.
func (g *connGater) isPersistent(p peer.ID) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.named[p] || slices.ContainsFunc(g.allowedDials, func(c allowedDial) bool { return c.named && c.id == p })
}

func (g *connGater) setNetworkActive(on bool) { g.withLock(func() { g.inactive = !on }) }

func (g *connGater) setPersistent(p peer.ID, yes bool) {
	g.withLock(func() {
		if yes {
			g.named[p] = true
		} else {
			delete(g.named, p)
			delete(g.cooldowns, p)
		}
	})
}

func (g *connGater) listCooldowns() (list []Ban) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for p := range g.cooldowns {
		if r, yes := g.cooldownLocked(p); yes {
			list = append(list, r)
		}
	}
	return list
}

// endCooldown ends the cooldown of p, and reports whether there was one.
func (g *connGater) endCooldown(p peer.ID) (had bool) {
	g.withLock(func() {
		_, had = g.cooldownLocked(p)
		delete(g.cooldowns, p)
	})
	return had
}

func (g *connGater) withLock(f func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	f()
}

// InterceptPeerDial implements connmgr.ConnectionGater.
func (g *connGater) InterceptPeerDial(p peer.ID) bool { return g.mayDial(p, nil) }

// InterceptAddrDial implements connmgr.ConnectionGater.
func (g *connGater) InterceptAddrDial(p peer.ID, at ma.Multiaddr) bool { return g.mayDial(p, at) }

func (g *connGater) mayDial(p peer.ID, at ma.Multiaddr) bool {
	return (g.isDialing(p, at) || g.dialBack(p)) && g.checkMayConnect(p, at) == nil
}

// InterceptAccept implements connmgr.ConnectionGater.
func (g *connGater) InterceptAccept(c network.ConnMultiaddrs) bool {
	return g.checkMayConnect("", c.RemoteMultiaddr()) == nil
}

// InterceptSecured implements connmgr.ConnectionGater.
func (g *connGater) InterceptSecured(_ network.Direction, p peer.ID, c network.ConnMultiaddrs) bool {
	return g.checkMayConnect(p, c.RemoteMultiaddr()) == nil
}

// InterceptUpgraded implements connmgr.ConnectionGater.
func (g *connGater) InterceptUpgraded(c network.Conn) (bool, control.DisconnectReason) {
	return g.checkMayConnect(c.RemotePeer(), c.RemoteMultiaddr()) == nil, 0
}
