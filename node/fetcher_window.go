package node

import (
	"cmp"
	"slices"

	"cairn/chain"
)

// A peer's window is the maximum number of bodies requested from it at a time. It grows by one with each body
// received and shrinks with each failure, so faster peers get more requests.
const (
	firstWindow = minBatch
	// minimum time in milliseconds that a slow peer has for the first missing body, before its requests may move to other
	// peers
	slowPeerWait  = 2_000
	firstBodyTime = 2_500 // assumed time in milliseconds that a peer needs for a body if it has not sent any yet
)

// canServeBody reports whether e's body can be requested from the peer now: the peer should have the body, and its
// window must allow another request.
func (p *peer) canServeBody(e *entry) bool { return p.requested < p.window && p.shouldHaveBody(e) }

// shouldHaveBody reports whether the peer should have e's body, because it announced the block or claims at least as
// much work.
func (p *peer) shouldHaveBody(e *entry) bool {
	return p.connected && (p.name == e.source || p.claim.Work.Cmp(e.State.Work) >= 0)
}

// onlyPeerWindow is the minimum window if there is only one peer. It covers three answers: one that is being checked,
// one that is waiting to be checked, and one in transit.
const onlyPeerWindow = 3 * minBatch

// onlyPeer returns the only connected peer if e's body can be requested from it. The peer's usual window may be
// exceeded, up to onlyPeerWindow. If there are several peers, onlyPeer returns nil.
func onlyPeer(all []*peer, e *entry) *peer {
	if len(all) == 1 && all[0].requested < onlyPeerWindow && all[0].shouldHaveBody(e) {
		return all[0]
	}
	return nil
}

// lessLoaded compares two peers as if each had one more request. It reports whether p then uses a smaller share of
// its window than q.
func (p *peer) lessLoaded(q *peer) bool { return (p.requested+1)*q.window < (q.requested+1)*p.window }

// answerBytes is the intended size of an answer to WantBodies: large enough to justify a round trip and a write to
// disk, but small enough to have several in flight.
const answerBytes = 1 << 20

// bodiesPerRequest returns how many bodies to put into one request, so that the answer has about answerBytes. It is
// based on the size of recent bodies.
func (f *fetcher) bodiesPerRequest() int {
	return max(minBatch, min(answerBytes/f.typicalSize, MaxBodies))
}

// maxBodiesInFlight returns the maximum number of bodies that may be requested at a time, from all peers together.
func (f *fetcher) maxBodiesInFlight() int { return maxInFlight / MaxBodies * f.bodiesPerRequest() }

// mayRequestAhead reports whether the link and the memory have room for another body, besides the first missing one of
// each branch.
func (f *fetcher) mayRequestAhead() bool {
	inFlight := (len(f.requested) + 1) * f.typicalSize
	if f.slowLink && inFlight > answerBytes {
		return false
	}
	return f.tree.bytes+inFlight <= f.tree.maxBytes
}

func (f *fetcher) markLinkSlow() { f.slowLink = true }

// requestBatch collects consecutive bodies that are requested from the same peer in one request.
type requestBatch struct {
	p    *peer
	left int
}

// choosePeerForBody returns the peer from which to request a body, or nil. It continues the current batch if possible.
// Otherwise, it prefers the peer that uses the smallest share of its window, then the peer that announced the block.
// If an earlier request for the body failed, entry.nextPeerToAsk chooses the peer instead.
func (f *fetcher) choosePeerForBody(e *entry, t *requestBatch) *peer {
	if t.left > 0 && t.p.canServeBody(e) && e.failures == 0 {
		t.left--
		return t.p
	}
	all := f.peersByName()
	one := onlyPeer(all, e)
	list := slices.DeleteFunc(slices.Clone(all), func(p *peer) bool { return !p.canServeBody(e) })
	if len(list) == 0 {
		return one
	}
	if e.failures > 0 {
		return e.nextPeerToAsk(list)
	}
	best := list[0]
	for _, p := range list[1:] {
		if p.lessLoaded(best) || p.name == e.source && !best.lessLoaded(p) {
			best = p
		}
	}
	*t = requestBatch{best, f.bodiesPerRequest() - 1}
	return best
}

// measureBody records the size of a missing body that has arrived, and how quickly the peer has sent it.
func (f *fetcher) measureBody(now chain.Time, from Peer, e *entry, size int) {
	f.updatePeerWindowAndSpeed(now, from, e)
	f.typicalSize = max(1, (7*f.typicalSize+size)/8)
}

// updatePeerWindowAndSpeed updates a peer's window and speed after a requested body arrived.
func (f *fetcher) updatePeerWindowAndSpeed(now chain.Time, from Peer, e *entry) {
	p := f.peers[from]
	if p == nil || e.askedAt == 0 || e.askedPeer != from {
		return
	}
	p.window = min(p.window+1, maxPerPeer/MaxBodies*f.bodiesPerRequest())
	took := now - e.askedAt
	if took < slowPeerWait {
		f.slowLink = false
	}
	if p.bodyTime == 0 {
		p.bodyTime = max(took, 1)
	}
	p.bodyTime = max((3*p.bodyTime+took)/4, 1)
}

// shrinkPeerWindow reduces a peer's window after a failed request.
func (f *fetcher) shrinkPeerWindow(name Peer) {
	if p := f.peers[name]; p != nil {
		p.window = max(p.window*3/4, 1)
	}
}

// cancelSlowPeerRequests cancels all requests to a peer that delays the first missing body too long: for more than
// twice the time that another peer would need. Bodies from the slow peer are still accepted if they arrive.
func (f *fetcher) cancelSlowPeerRequests(now chain.Time, first *entry) {
	slow := f.peers[first.askedPeer]
	if first.askedAt == 0 || slow == nil || f.partial[first.id()] != nil {
		return
	}
	if !slices.ContainsFunc(f.peersByName(), func(p *peer) bool {
		return p != slow && p.canServeBody(first) && now-first.askedAt > max(slowPeerWait, 2*p.expectedBodyTime())
	}) {
		return
	}
	slow.window, slow.bodyTime = 1, max(slow.bodyTime, now-first.askedAt)
	for _, e := range f.requested {
		if e.askedPeer == slow.name && f.partial[e.id()] == nil {
			f.clearBodyRequest(e)
		}
	}
}

// expectedBodyTime returns how long the peer probably needs to send a body, in milliseconds.
func (p *peer) expectedBodyTime() chain.Time { return cmp.Or(p.bodyTime, firstBodyTime) }
