package p2p

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"cairn/node"
	"cairn/node/timeouts"
)

const (
	dialTimeout = time.Duration(timeouts.Connect+timeouts.Handshake) * time.Millisecond // for opening one connection
	dialsAtOnce = 16
)

// target is an address to dial. It belongs to a persistent peer or comes from the address book.
type target struct {
	addr      ma.Multiaddr // multiaddress without the peer's id
	id        peer.ID      // id of the peer at this address; empty until known
	claimedBy peer.ID      // peer that last answered at this address, or that claims to listen there; shown to users, but not trusted
	named     bool         // whether the id was given with the address; if so, no other peer is accepted there
	text      string       // cached result of key; set for a persistent peer
	bookEntry string       // key in the address book; empty for a persistent peer
	automatic bool         // whether it is one of Config.AutomaticPeers

	failures int       // number of failed dials and lost connections since the peer last settled
	due      time.Time // when to dial next
	dialing  bool
	failed   bool  // whether the last dial failed
	trouble  error // why the peer at this address is useless; nil if no reason is known

	unreached string    // likely reason why the last dial failed; may be empty
	fullAt    time.Time // when the peer refused us for lack of a slot; zero if the last dial or connection ended otherwise
}

func (t *target) key() string {
	if t.named {
		return fullAddr(t.addr, t.id)
	}
	return t.addr.String()
}

// overlaps reports whether two targets may be the same peer at the same address.
func (t *target) overlaps(o *target) bool {
	return t.addr.Equal(o.addr) && (t.id == "" || o.id == "" || t.id == o.id)
}

// parseTarget is like parseAddr, but returns a target.
func parseTarget(text string) (target, error) {
	addr, id, err := parseAddr(text)
	return target{addr: addr, id: id, named: id != ""}, err
}

// fullAddr appends /p2p/ID, which identifies the peer, to its address.
func fullAddr(addr ma.Multiaddr, id peer.ID) string { return addr.String() + "/p2p/" + id.String() }

// dialer keeps the node connected to persistent peers: it redials them with exponential backoff, which libp2p does
// not do. It also dials peers from the address book while there are free slots for outbound peers.
type dialer struct {
	pace      Pace
	gater     *connGater
	connected *connectedPeers
	addrBook  *addrBook
	slots     slots
	dial      func(target) (peer.ID, error) // dials the target and returns the id of the peer that answered
	drop      func(peer.ID, time.Time)      // closes the connections that we have dialled to a peer since the given time

	wakeSignal chan struct{}

	mu      sync.Mutex         // must not be locked while the gater's is held
	targets map[string]*target // persistent peers, by address; guarded by mu
}

// addPersistent adds the address of a persistent peer, unless it was already added.
func (d *dialer) addPersistent(t target) {
	t.claimedBy = d.addrBook.lastPeerAt(t.addr) // lets us recognise the peer if it connects from another address
	t.text = t.key()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.targets[t.text] == nil {
		d.targets[t.text] = &t
	}
	d.updateGater(t.id)
	d.wakeUp()
}

// removePersistent removes the matching addresses of persistent peers, and returns them.
func (d *dialer) removePersistent(match func(*target) bool) (gone []*target) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for k, t := range d.targets {
		if match(t) {
			delete(d.targets, k)
			gone = append(gone, t)
		}
	}
	return gone
}

func (d *dialer) wakeUp() { signal(d.wakeSignal) }

// signal wakes the goroutine waiting on c. Pending signals are coalesced.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// retryNow resets the backoff of all persistent peers, and dials those that are not connected.
func (d *dialer) retryNow() {
	d.forEachTarget(func(t *target) { t.failures, t.due = 0, time.Time{} })
	d.wakeUp()
}

// scheduleRedial schedules the next dial of p after its last connection has closed. If p had settled, scheduleRedial
// also resets the backoff.
func (d *dialer) scheduleRedial(p peer.ID, settled bool) {
	d.forEachTarget(func(t *target) {
		if t.id != p {
			return
		}
		if settled {
			t.failures = 0
		}
		if due := time.Now().Add(d.nextBackoff(t)); due.After(t.due) {
			t.due = due
		}
	})
	d.wakeUp()
}

// applyMaxBackoff delays the next dial of p by the maximum backoff, because p belongs to another network.
func (d *dialer) applyMaxBackoff(p peer.ID) {
	d.forEachTarget(func(t *target) {
		if t.id == p {
			t.due = time.Now().Add(d.pace.Far)
		}
	})
	d.addrBook.applyMaxBackoff(p)
}

// setUselessReason records why p is useless to us, or nil if it is not. If p is a persistent peer, PersistentPeers
// returns the reason.
func (d *dialer) setUselessReason(p peer.ID, why error) {
	d.forEachTarget(func(t *target) {
		if t.id == p {
			t.trouble = why
		}
	})
}

// recordClaimedAddrs records that p claims to listen at the given addresses.
func (d *dialer) recordClaimedAddrs(p peer.ID, listens []ma.Multiaddr) {
	d.forEachTarget(func(t *target) {
		if slices.ContainsFunc(listens, t.addr.Equal) {
			t.claimedBy = p
		}
	})
}

func (d *dialer) forEachTarget(f func(*target)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, t := range d.targets {
		f(t)
	}
}

// nextBackoff returns the delay before the next dial, and counts a failure. The delay is randomised, so that two
// nodes do not repeatedly dial each other at the same moment.
func (d *dialer) nextBackoff(t *target) time.Duration {
	most := steadyRedials
	if manet.IsIPLoopback(t.addr) {
		most = quickRedials
	}
	wait := d.pace.redialDelay(min(t.failures, most))
	t.failures++
	return time.Duration(float64(wait) * (0.75 + 0.5*rand.Float64()))
}

// run dials targets when they are due, until ctx ends. It starts the goroutine for each dial with the function spawn.
func (d *dialer) run(ctx context.Context, spawn func(func()) bool) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.wakeSignal:
		case <-timer.C:
		}
		for _, t := range d.takeDueTargets() {
			spawn(func() { d.dialTarget(t) })
		}
		timer.Reset(d.untilNextDial())
	}
}

// takeDueTargets returns the targets to dial now: persistent peers whose backoff has expired, and addresses from the
// address book if there are free slots for outbound peers.
func (d *dialer) takeDueTargets() (now []target) {
	d.mu.Lock()
	defer d.mu.Unlock()
	chosen := d.addrBook.dialingNetGroups()
	free := dialsAtOnce - len(chosen)
	for _, t := range d.targets {
		if t.dialing {
			free--
		}
	}
	for _, t := range d.targets {
		if free <= 0 || !d.shouldDial(t) || time.Now().Before(t.due) {
			continue
		}
		free--
		t.dialing = true
		now = append(now, *t)
	}
	return append(now, d.chooseOutbound(free, chosen)...)
}

// chooseOutbound chooses addresses from the address book to dial; free is their maximum number. The parameter groups
// lists the address ranges that are being dialled. The caller must hold mu.
func (d *dialer) chooseOutbound(free int, groups []string) (now []target) {
	connected := d.connected.countUsedSlots(d.gater.isPersistent)
	open := d.slots.countFreeOutbound(connected) - len(groups)
	groups = append(groups, connected.netGroups...)
	for range min(free, open) {
		p := d.addrBook.takeNextToDial(time.Now(), func(p *addrEntry) bool {
			return d.gater.checkMayConnect(p.id, p.addr) == nil && !d.connected.isConnected(p.id) && !d.isCoveredByPersistent(p) &&
				d.hasRoomInNetGroup(p.netGroup, groups)
		})
		if p == nil {
			break
		}
		groups = append(groups, p.netGroup)
		now = append(now, target{addr: p.addr, id: p.id, named: true, bookEntry: p.Addr})
	}
	return now
}

// hasRoomInNetGroup reports whether another outbound peer may be in an address range, given the ranges of the current
// ones. Each range gets one peer, so that its owner cannot fill all slots. The range of a persistent peer gets several:
// the user has chosen it, and a class on campus addresses has no other. The caller must hold mu.
func (d *dialer) hasRoomInNetGroup(group string, taken []string) bool {
	if group == "" {
		return true
	}
	room := 1
	for _, t := range d.targets {
		if netGroup(t.addr) == group {
			room = maxOutboundNamedRange
		}
	}
	for _, other := range taken {
		if other == group {
			room--
		}
	}
	return room > 0
}

// isCoveredByPersistent reports whether an entry of the address book need not be dialled, because it belongs to a
// persistent peer. Other addresses of such a peer are dialled, because it may have moved, unless they are on the
// loopback interface. The caller must hold mu.
func (d *dialer) isCoveredByPersistent(p *addrEntry) bool {
	for _, t := range d.targets {
		if t.id == p.id && (t.addr.Equal(p.addr) || manet.IsIPLoopback(p.addr)) {
			return true
		}
	}
	return false
}

// updateGater makes p a persistent peer if it has a target, and otherwise an ordinary one. It reports whether p is
// persistent. The caller must hold mu, so that the targets cannot change before the gater has the result.
func (d *dialer) updateGater(p peer.ID) (persistent bool) {
	for _, t := range d.targets {
		persistent = persistent || p != "" && t.id == p
	}
	d.gater.setPersistent(p, persistent)
	return persistent
}

// demoteIfNotPersistent makes p an ordinary peer unless it has a target.
func (d *dialer) demoteIfNotPersistent(p peer.ID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.updateGater(p)
}

// shouldDial reports whether to dial a persistent peer. It returns false if the peer is already connected or being
// dialled, or if we would refuse its connection. The caller must hold mu.
func (d *dialer) shouldDial(t *target) bool {
	return !t.dialing && d.gater.checkMayConnectAs(t.id, t.addr, true) == nil && (t.id == "" || !d.connected.isConnected(t.id))
}

// untilNextDial returns the time until the next dial. This is at most a second, because the dialer is not notified when
// a slot becomes free.
func (d *dialer) untilNextDial() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	pause := time.Second
	for _, t := range d.targets {
		if d.shouldDial(t) {
			pause = min(pause, time.Until(t.due))
		}
	}
	return max(pause, 10*time.Millisecond)
}

// dialTarget dials a target and records the result. If the user has removed the peer in the meantime, dialTarget
// closes the new connection.
func (d *dialer) dialTarget(t target) {
	began := time.Now()
	id, err := d.dial(t)
	// While a dial to another address of the peer hangs, libp2p answers at once with its last connection, even if that
	// has closed. Without a backoff, we would dial in a busy loop.
	isUp := err == nil && d.connected.isConnected(id)
	if t.bookEntry != "" {
		d.addrBook.recordDialResult(t.bookEntry, isUp)
		d.wakeUp()
		return
	}
	d.mu.Lock()
	if now := d.targets[t.key()]; now != nil {
		switch {
		case isClockError(err):
			now.trouble = ErrClock
		case now.id != id || errors.Is(now.trouble, ErrClock) && err == nil:
			now.trouble = nil
		}
		now.dialing = false
		now.failed = err != nil
		now.unreached = LikelyCause(err)
		if err != nil && now.fullAt.Before(began) {
			now.fullAt = time.Time{}
		}
		now.id = id
		if err == nil {
			now.claimedBy = id
		}
		if isDue := !now.due.After(time.Now()); err != nil || (!isUp && isDue) {
			now.due = time.Now().Add(d.nextBackoff(now))
		}
	}
	wanted := err == nil && d.updateGater(id)
	d.mu.Unlock()
	if err == nil && !wanted {
		d.drop(id, began)
	}
	d.wakeUp()
}

// ErrUnreached is returned when a peer cannot be dialled. The node redials persistent peers automatically.
var ErrUnreached = errors.New("cannot be reached now")

// connect connects to a target and returns the peer's id. After a failure, the id is empty unless it was given with
// the address, because another peer may listen there by now.
func (n *Network) connect(ctx context.Context, t target) (id peer.ID, err error) {
	if err := n.gater.checkMayConnectAs(t.id, t.addr, t.bookEntry == ""); err != nil {
		return t.id, err
	}
	ctx, cancel := n.withTimeout(ctx, 2*dialTimeout) // for fetchPeerID, and for the connection itself
	defer cancel()
	id = t.id
	if id == "" || id == n.host.ID() && !t.named {
		if id, err = fetchPeerID(ctx, t.addr); err != nil {
			return "", explainDial(t.addr, err)
		}
	}
	if id == n.host.ID() {
		return id, fmt.Errorf("%s is this node itself", t.addr)
	}
	defer n.gater.allowDial(allowedDial{id, t.addr, t.bookEntry == ""})()
	err = connectNow(ctx, n.host, peer.AddrInfo{ID: id, Addrs: []ma.Multiaddr{t.addr}})
	if err != nil && !t.named {
		id = ""
	}
	if errors.Is(err, swarm.ErrNoGoodAddresses) && len(withIPAddresses(ctx, t.addr)) == 0 { // libp2p drops the resolver's error
		return id, &dialError{addr: t.addr, cause: causeNoHost, err: err}
	}
	if err != nil {
		return id, explainDial(t.addr, err)
	}
	if t.bookEntry == "" {
		n.gater.setPersistent(id, true) // make the peer persistent before allowDial's deferred end, because the peer could be evicted in between
	}
	return id, nil
}

// dialAndLog connects to a target and logs failures. If the target comes from the address book, and its peer belongs
// to another network, dialAndLog disconnects the peer.
func (n *Network) dialAndLog(t target) (peer.ID, error) {
	if n.mustAvoid(t) {
		n.dialer.removePersistent(func(o *target) bool { return o.key() == t.key() })
		n.dialer.demoteIfNotPersistent(t.id)
		n.addrBook.removeBySuffix(t.key())
		return t.id, errAvoided
	}
	id, err := n.connect(n.ctx, t)
	if err == nil && t.bookEntry != "" && n.lacksSyncProtocol(id) {
		n.disconnect(id)
		err = fmt.Errorf("reach %s: %w", t.addr, errStranger)
	}
	_, isIP := ipOf(t.addr)
	switch {
	case id == n.host.ID() && !isIP:
		// The nodes of a cluster can share a list of DNS names, so a name may lead to this node itself. We continue
		// to dial it, because the name server may later return the address of another node.
		if !t.failed {
			n.log.Info("this name leads to this node, or to a node with a copy of its node.key", "addr", t.addr)
		}
	case id == n.host.ID():
		n.dialer.removePersistent(func(o *target) bool { return o.key() == t.key() })
		n.addrBook.removeBySuffix(t.key())
		n.logDuplicateOwnID(t.addr)
	case err == nil || errors.Is(err, ErrInactive):
	case isClockError(err) && !t.failed:
		n.log.Warn(ErrClock.Error(), "addr", t.addr)
	case t.failed || t.bookEntry != "":
		n.log.Debug("still cannot reach a peer", "addr", t.addr, "error", err)
	default:
		n.log.Info("cannot reach a peer, trying again", "addr", t.addr, "error", err)
	}
	return id, err
}

// mustAvoid reports whether Config.Avoid forbids a dial. It never forbids one that the user has asked for.
func (n *Network) mustAvoid(t target) bool {
	chosenByUser := t.bookEntry == "" && !t.automatic
	return !chosenByUser && n.cfg.Avoid != nil && n.cfg.Avoid(node.Peer(t.id))
}

// logDuplicateOwnID logs that the peer at an address has the same id as this node. Unless the address leads back to
// this node, another node uses a copy of our data directory, and the two can never connect.
func (n *Network) logDuplicateOwnID(addr ma.Multiaddr) {
	if slices.ContainsFunc(n.host.Addrs(), addr.Equal) {
		n.log.Debug("a peer address is our own", "addr", addr)
		return
	}
	n.log.Warn("a peer has the id of this node: either the address leads back here, "+
		"or one data folder is a copy of the other; then delete node.key in one of them and start it again", "addr", addr)
}

var (
	errStranger = errors.New("the peer is of another network")
	errAvoided  = errors.New("the peer must not be dialled automatically")
)

// isClockError reports whether a connection failed because, according to one of the two clocks, a TLS certificate is
// not valid yet or has expired. libp2p's certificates are valid from an hour before their creation. libp2p returns
// the error only as text.
func isClockError(err error) bool {
	if err == nil {
		return false
	}
	expired := x509.CertificateInvalidError{Reason: x509.Expired}
	return strings.Contains(err.Error(), expired.Error())
}
