package p2p

import (
	"cmp"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/time/rate"

	"cairn/internal/nodename"
	"cairn/node"
)

// Limits on the lines about peers that join and leave. Each peer has a limit of its own, so that it cannot use up that
// of all peers. The latter has room for a class that joins at once, but allows less than 1 MB of text a day.
const (
	peerLineBurst = 20
	peerLineEvery = 2 * time.Minute

	allLinesBurst = 256
	allLinesEvery = 10 * time.Second

	omittedEvery = time.Minute // how long the count of the lines above the limit of all peers waits
)

// peerLog logs when peers join and leave. Each such change gets a line, or is in the count of one. It is safe for
// concurrent use.
type peerLog struct {
	log *slog.Logger

	mu           sync.Mutex // guards the fields below
	all          *rate.Limiter
	recent       map[peer.ID]*peerLines // the peers that have used part of their limit; at most maxFaulty
	omitted      int                    // changes above the limit of all peers that no line has counted yet
	omittedSince time.Time              // when the first of them happened
}

// peerLines holds back the changes of a peer that has exceeded its limit. Only the last one gets its line later.
type peerLines struct {
	limit *rate.Limiter
	held  int
	last  peerChange // valid if held > 0
}

// A peerChange is the line about a peer that has joined or left.
type peerChange struct {
	message string
	who     []any // attributes that identify the peer
	address []any // further attributes, for which a late line has no room
}

func newPeerLog(log *slog.Logger) *peerLog {
	return &peerLog{log: log, all: rate.NewLimiter(rate.Every(allLinesEvery), allLinesBurst), recent: map[peer.ID]*peerLines{}}
}

func (l *peerLog) add(now time.Time, p peer.ID, c peerChange) {
	l.mu.Lock()
	defer l.mu.Unlock()
	own := l.recent[p]
	if own == nil {
		own = &peerLines{limit: rate.NewLimiter(rate.Every(peerLineEvery), peerLineBurst)}
		if len(l.recent) < maxFaulty {
			l.recent[p] = own
		}
	}
	if own.held > 0 || !own.limit.AllowN(now, 1) {
		own.held++
		own.last = c
		return
	}
	l.write(now, 1, c.message, slices.Concat(c.who, c.address))
}

// write logs a line that stands for some changes, unless that would exceed the limit of all peers.
func (l *peerLog) write(now time.Time, changes int, message string, attrs []any) {
	if l.all.AllowN(now, 1) {
		l.log.Info(message, attrs...)
		return
	}
	if l.omitted == 0 {
		l.omittedSince = now
	}
	l.omitted += changes
}

// writeDue logs the held lines and the counts that are due. It must be called every few seconds.
func (l *peerLog) writeDue(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for p, own := range l.recent {
		switch {
		case own.held > 0 && own.limit.AllowN(now, 1):
			l.writeHeld(now, own)
		case own.limit.TokensAt(now) >= peerLineBurst:
			delete(l.recent, p)
		}
	}
	if now.Sub(l.omittedSince) >= omittedEvery {
		l.writeOmitted()
	}
}

// writeAll is like writeDue, but does not wait for anything to be due.
func (l *peerLog) writeAll(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, own := range l.recent {
		if own.held > 0 {
			l.writeHeld(now, own)
		}
	}
	l.writeOmitted()
}

func (l *peerLog) writeHeld(now time.Time, own *peerLines) {
	l.write(now, own.held, own.last.message, slices.Concat(own.last.who, []any{"omitted", own.held - 1}))
	own.held = 0
}

func (l *peerLog) writeOmitted() {
	if l.omitted > 0 {
		l.log.Info("more peers came and went", "omitted", l.omitted)
	}
	l.omitted = 0
}

// logPeerChange logs that a peer has joined or left.
func (n *Network) logPeerChange(message string, what notification) {
	p := what.peer
	who := []any{"peer", p, "agent", what.agent}
	n.peerLog.add(time.Now(), p, peerChange{message: message, who: who, address: n.ipAttrs(p, what.ip)})
}

// LogAttrs returns the attributes that identify a peer in a log record: its id, its user agent and, unless that has a
// name, its IP address. Config.HideIPs applies.
func (n *Network) LogAttrs(p node.Peer) []any {
	return n.logAttrs(peer.ID(p), n.connected.remoteIP(peer.ID(p)))
}

// logAttrs is like LogAttrs, given the IP address, which may be the zero value.
func (n *Network) logAttrs(p peer.ID, ip netip.Addr) []any {
	agent := n.peerUserAgent(p)
	attrs := []any{"peer", p, "agent", agent}
	if nodename.Full(agent) == "" {
		attrs = append(attrs, n.ipAttrs(p, ip)...)
	}
	return attrs
}

// ipAttrs returns the attribute for a peer's IP address, or nil if that is unknown or must be hidden. It has no port,
// because that of an inbound connection means nothing.
func (n *Network) ipAttrs(p peer.ID, ip netip.Addr) []any {
	isNamed := func(t *target) bool { return cmp.Or(t.id, t.claimedBy) == p }
	if !ip.IsValid() || (n.cfg.HideIPs && !n.dialer.hasTarget(isNamed)) {
		return nil
	}
	return []any{"ip", ip.String()}
}
