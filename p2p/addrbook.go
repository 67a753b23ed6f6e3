package p2p

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"cairn/internal/atomicfile"
	"cairn/internal/smallfile"
)

// Storage persists the address book or the ban list between runs. The data is JSON.
type Storage interface {
	Load() ([]byte, error) // returns the saved data, or nil if nothing was saved yet
	Save([]byte) error     // replaces the saved data atomically: after a crash, either the old or the new data must be intact
}

// FileStorage is a Storage backed by the file at this path.
type FileStorage string

// Load implements Storage.
func (f FileStorage) Load() ([]byte, error) {
	raw, err := smallfile.Read(string(f))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return raw, err
}

// Save implements Storage.
func (f FileStorage) Save(raw []byte) error { return atomicfile.Write(string(f), raw) }

// addrBook stores the addresses of peers, with the number of failed dials to each. Addresses that we know only from
// other peers (hearsay) never displace those at which we have reached a peer.
type addrBook struct {
	pace Pace

	mu      sync.Mutex
	entries map[string]*addrEntry // entries by multiaddress, which includes the peer's id; guarded by mu
}

type addrEntry struct {
	Addr  string    `json:"addr"` // multiaddress, including the peer's id
	Seen  time.Time `json:"seen"` // when we were last connected to the peer at this address; zero if never
	Tried time.Time `json:"tried,omitzero"`
	Fails int       `json:"fails,omitempty"` // number of consecutive failed dials

	// Inbound is set if the peer has dialled us from this IP address, and has not said goodbye. We dial it back, because
	// it cannot find us if our own address has changed.
	Inbound bool `json:"inbound,omitempty"`

	addr     ma.Multiaddr // multiaddress without the peer's id
	id       peer.ID
	netGroup string // address range that one owner probably controls; empty for local addresses
	dialing  bool
}

func (e *addrEntry) wasNeverReached() bool { return e.Seen.IsZero() }

// recentlySeen is how long after the end of a connection its address is redialled as that of a lost peer.
const recentlySeen = 30 * time.Minute

// isExpectedBack reports whether the address belongs to a peer that we expect to return.
func (e *addrEntry) isExpectedBack() bool { return e.Inbound || time.Since(e.Seen) < recentlySeen }

// newAddrEntry parses a multiaddress, which must include the peer's id.
func newAddrEntry(text string) (*addrEntry, error) {
	addr, id, err := parseAddr(text)
	if err == nil && id == "" {
		err = fmt.Errorf("peer address %q has no /p2p/ID", text)
	}
	if err != nil {
		return nil, err
	}
	return &addrEntry{Addr: fullAddr(addr, id), addr: addr, id: id, netGroup: netGroup(addr)}, nil
}

func newAddrBook(pace Pace) *addrBook {
	return &addrBook{pace: pace, entries: map[string]*addrEntry{}}
}

// load reads a saved address book and skips damaged entries. If raw cannot be decoded at all, load returns an error
// and the address book stays empty.
func (ab *addrBook) load(raw []byte) error {
	var list []addrEntry
	if err := json.Unmarshal(raw, &list); err != nil {
		return fmt.Errorf("the address book is damaged: %w", err)
	}
	ab.mu.Lock()
	defer ab.mu.Unlock()
	now := time.Now()
	for _, old := range list[:min(len(list), maxRemembered)] {
		if p, err := newAddrEntry(old.Addr); err == nil {
			p.Seen, p.Tried, p.Fails = notInFuture(old.Seen, now), notInFuture(old.Tried, now), max(old.Fails, 0)
			p.Inbound = old.Inbound
			ab.entries[p.Addr] = p
		}
	}
	return nil
}

// notInFuture returns t, or now if t is later. A saved time can be in the future if the clock was set back after it
// was saved.
func notInFuture(t, now time.Time) time.Time {
	if t.After(now) {
		return now
	}
	return onClock(t, now)
}

// addReached records that we have just reached a peer at an address, unless that is "". It reports whether this is the
// first time.
func (ab *addrBook) addReached(addr string) (fresh bool) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	if p := ab.findOrAdd(addr, false); p != nil {
		fresh = p.wasNeverReached()
		p.Seen, p.Fails = time.Now(), 0
	}
	return fresh
}

// markSeen updates when the peer at an address was last seen, because it is still connected. It does nothing if the
// address is not in the address book.
func (ab *addrBook) markSeen(addr string) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	if p := ab.entries[addr]; p != nil && !p.wasNeverReached() {
		p.Seen = time.Now()
	}
}

// addReportedAddr adds an address that another peer reported or mDNS found, if there is room for it. It reports whether
// it added the address. It accepts only IP addresses: one attacker can have any number of DNS names, and we would have
// to resolve each of them. The parameter teller is the address of the peer that reported the address, or nil for
// mDNS.
func (ab *addrBook) addReportedAddr(text string, teller ma.Multiaddr) (fresh bool) {
	p, err := newAddrEntry(text)
	if err != nil {
		return false
	}
	if ip, ok := ipOf(p.addr); !ok || !credible(ip, teller) {
		return false
	}
	ab.mu.Lock()
	defer ab.mu.Unlock()
	if ab.entries[p.Addr] != nil || !ab.makeRoom(true) {
		return false
	}
	ab.entries[p.Addr] = p
	return true
}

// setDialBackAddrs replaces the addresses at which we dial back a peer that has dialled us. They are hearsay until we
// have reached the peer there. It reports whether one of them is new.
func (ab *addrBook) setDialBackAddrs(id peer.ID, addrs []string) (fresh bool) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	for a, p := range ab.entries {
		if p.id != id || !p.Inbound || slices.Contains(addrs, a) {
			continue
		}
		p.Inbound = false
		if p.wasNeverReached() {
			delete(ab.entries, a)
		}
	}
	for _, a := range addrs {
		if p := ab.findOrAdd(a, true); p != nil {
			fresh = fresh || !p.Inbound
			p.Inbound, p.Fails = true, 0
		}
	}
	return fresh
}

// findOrAdd returns the entry of an address, which it adds if necessary. It returns nil if the address is invalid, or
// if there is no room. The caller must hold mu.
func (ab *addrBook) findOrAdd(addr string, hearsay bool) *addrEntry {
	if p := ab.entries[addr]; p != nil {
		return p
	}
	p, err := newAddrEntry(addr)
	if err != nil || !ab.makeRoom(hearsay) {
		return nil
	}
	ab.entries[addr] = p
	return p
}

// makeRoom reports whether another entry can be added. If the address book is full, it deletes the worst entry first.
// Hearsay addresses and others have separate limits. The caller must hold mu.
func (ab *addrBook) makeRoom(hearsay bool) bool {
	same := func(p *addrEntry) bool { return p.wasNeverReached() == hearsay }
	n, most := 0, maxRemembered-maxHearsay
	if hearsay {
		most = maxHearsay
	}
	for _, p := range ab.entries {
		if same(p) {
			n++
		}
	}
	return n < most || ab.dropWorst(same)
}

// dropWorst deletes the matching entry with the most consecutive failures or, among equals, the one seen longest ago.
// It reports whether it deleted an entry.
func (ab *addrBook) dropWorst(match func(*addrEntry) bool) bool {
	var worst *addrEntry
	for _, p := range ab.entries {
		if match(p) && !p.dialing && (worst == nil || byQuality(worst, p) < 0) {
			worst = p
		}
	}
	if worst != nil {
		delete(ab.entries, worst.Addr)
	}
	return worst != nil
}

// byQuality compares two entries for sorting: those with the fewest failures come first, then those seen most
// recently.
func byQuality(a, b *addrEntry) int {
	return cmp.Or(cmp.Compare(a.Fails, b.Fails), b.Seen.Compare(a.Seen), cmp.Compare(a.Addr, b.Addr))
}

// removeBySuffix deletes all addresses that end in the given text, which is either a full address, or /p2p/ID for all
// addresses of one peer.
func (ab *addrBook) removeBySuffix(ending string) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	maps.DeleteFunc(ab.entries, func(a string, _ *addrEntry) bool { return strings.HasSuffix(a, ending) })
}

// lastPeerAt returns the peer that we last reached at an address, or "" if there is none.
func (ab *addrBook) lastPeerAt(addr ma.Multiaddr) (id peer.ID) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	var seen time.Time
	for _, p := range ab.entries {
		if p.addr.Equal(addr) && p.Seen.After(seen) {
			id, seen = p.id, p.Seen
		}
	}
	return id
}

// takeNextToDial returns the matching address to dial next, and marks it as being dialled. It returns nil if no address
// is due. Addresses with the fewest failures come first, then those at which we have reached a peer. Ties are broken at
// random, so that an attacker who fills the address book cannot predict which peers we dial.
func (ab *addrBook) takeNextToDial(now time.Time, match func(*addrEntry) bool) (best *addrEntry) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	least, ties := math.MaxInt, 0
	for _, p := range ab.entries {
		if p.dialing || now.Before(ab.nextDialTime(p)) || !match(p) {
			continue
		}
		rank := 2 * p.Fails
		if p.wasNeverReached() {
			rank++
		}
		if rank < least {
			least, ties = rank, 0
		}
		if rank > least {
			continue
		}
		if ties++; rand.IntN(ties) == 0 {
			best = p
		}
	}
	if best == nil {
		return nil
	}
	best.dialing, best.Tried = true, now
	return new(*best)
}

// nextDialTime returns the earliest time at which an address may be dialled again. The caller must hold mu.
func (ab *addrBook) nextDialTime(p *addrEntry) time.Time {
	switch {
	case p.Fails == 0:
		return time.Time{}
	case p.isExpectedBack():
		return p.Tried.Add(ab.pace.redialDelay(p.Fails))
	}
	return p.Tried.Add(min(ab.pace.Far, ab.pace.Retry<<min(p.Fails, 16)))
}

// recordDialResult records the result of a dial. A hearsay address is deleted after maxHearsayFails failures, unless it
// belongs to a lost peer.
func (ab *addrBook) recordDialResult(addr string, worked bool) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	p := ab.entries[addr]
	if p == nil {
		return
	}
	p.dialing = false
	if worked {
		p.Seen, p.Fails = time.Now(), 0
		return
	}
	p.Tried, p.Fails = time.Now(), p.Fails+1
	p.Inbound = p.Inbound && p.Fails <= steadyRedials
	if p.wasNeverReached() && !p.Inbound && p.Fails >= maxHearsayFails {
		delete(ab.entries, addr)
	}
}

// yieldFailures is the number of failures at which the addresses of a peer start when its connection is lost. The
// resulting delay lets a node that has named the other dial first. Otherwise, the two would open two connections.
const yieldFailures = 2

func (ab *addrBook) scheduleRedial(id peer.ID) { ab.backOffPeer(id, yieldFailures) }

// applyMaxBackoff delays the next dial of a peer's addresses as long as possible, because the peer belongs to another
// network.
func (ab *addrBook) applyMaxBackoff(id peer.ID) { ab.backOffPeer(id, steadyRedials+1) }

// backOffPeer treats the addresses of a peer as if at least the given number of dials had failed, the last one just
// now.
func (ab *addrBook) backOffPeer(id peer.ID, failures int) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	for _, p := range ab.entries {
		if p.id == id {
			p.Tried, p.Fails = time.Now(), max(p.Fails, failures)
		}
	}
}

// dialingNetGroups returns the address range of each address that is being dialled.
func (ab *addrBook) dialingNetGroups() (groups []string) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	for _, p := range ab.entries {
		if p.dialing {
			groups = append(groups, p.netGroup)
		}
	}
	return groups
}

// list returns a copy of the entries, best first.
func (ab *addrBook) list() []addrEntry {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	list, now := make([]addrEntry, 0, len(ab.entries)), time.Now()
	for _, p := range ab.entries {
		kept := *p
		kept.Seen, kept.Tried = onClock(p.Seen, now).UTC().Truncate(time.Second), onClock(p.Tried, now).UTC().Truncate(time.Second)
		list = append(list, kept)
	}
	slices.SortFunc(list, func(a, b addrEntry) int { return byQuality(&a, &b) })
	return list
}

// loadOrWarn reads saved data from a Storage and passes it to the given function. If either of these fails, loadOrWarn
// logs a warning. If nothing was saved, it does nothing.
func (n *Network) loadOrWarn(from Storage, read func([]byte) error, warning string) {
	if from == nil {
		return
	}
	raw, err := from.Load()
	if err == nil && len(raw) > 0 {
		err = read(raw)
	}
	if err != nil {
		n.log.Warn(warning, "error", err)
	}
}

// saveOrWarn replaces the data in a Storage. If that fails, it logs a warning.
func (n *Network) saveOrWarn(to Storage, list any, warning string) {
	if to == nil {
		return
	}
	raw, err := json.MarshalIndent(list, "", "  ")
	if err == nil {
		err = to.Save(raw)
	}
	if err != nil {
		n.log.Warn(warning, "error", err)
	}
}

// rememberPeer adds the addresses of a connected peer to the address book.
func (n *Network) rememberPeer(p peer.ID) {
	s, ok := n.connected.joinedPeers()[p]
	if !ok || s.conn.IsClosed() {
		return
	}
	n.bans.recordIP(p, s.conn.RemoteMultiaddr())
	reached := n.addrBook.addReached(outboundAddr(s.conn))
	if n.addrBook.setDialBackAddrs(p, inboundAddrs(s.conn, n.host.Peerstore().Addrs(p))) || reached {
		n.saveAddrBook()
	}
}

// updateDialBackAddrs replaces the addresses at which we dial back a peer that rememberPeer has already seen.
func (n *Network) updateDialBackAddrs(p peer.ID) {
	c := n.connected.settledConn(p)
	if c != nil && n.addrBook.setDialBackAddrs(p, inboundAddrs(c, n.host.Peerstore().Addrs(p))) {
		n.saveAddrBook()
	}
}

// saveState saves the address book, in which the connected peers were seen just now, and the bans.
func (n *Network) saveState() {
	for _, s := range n.connected.joinedPeers() {
		n.addrBook.markSeen(outboundAddr(s.conn))
	}
	n.saveAddrBook()
	if len(n.bans.list()) > 0 { // their expiry times change if the system clock was set
		n.saveBans()
	}
}

// outboundAddr returns the address at which we dialled a connection, or "" if the peer dialled us.
func outboundAddr(c network.Conn) string {
	if c.Stat().Direction != network.DirOutbound {
		return ""
	}
	return fullAddr(c.RemoteMultiaddr(), c.RemotePeer())
}

// inboundAddrs returns the addresses at which we can dial back a peer that has dialled us: its listening ports, at the
// IP address of the connection. The IP addresses that the peer reports may be a minute old, or belong to other
// computers. Loopback addresses never change, and dialling them would bypass the links of a lab.
func inboundAddrs(c network.Conn, listens []ma.Multiaddr) (addrs []string) {
	from := c.RemoteMultiaddr()
	if _, ok := ipOf(from); !ok || manet.IsIPLoopback(from) || c.Stat().Direction != network.DirInbound {
		return nil
	}
	for _, a := range listens {
		if len(a) < 2 || a[0].Code() != from[0].Code() || manet.IsIPLoopback(a) {
			continue
		}
		addr := fullAddr(slices.Concat(from[:1], a[1:]), c.RemotePeer())
		if len(addrs) < maxAddrsEach && !slices.Contains(addrs, addr) {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

func (n *Network) saveAddrBook() {
	n.saveOrWarn(n.cfg.AddrBook, n.addrBook.list(), "cannot save the address book")
}
