package node

import (
	"slices"

	"cairn/chain"
)

// requestBodies requests missing bodies, oldest first. Branches with more work than ours come before side branches.
// The node does not switch to side branches, but needs their bodies to determine which of their transactions conflict
// with the best chain.
func (f *fetcher) requestBodies(now chain.Time, out *Outcome) error {
	if len(f.requested) >= f.maxBodiesInFlight() {
		return nil
	}
	f.failOmittedRetries(now)
	for _, head := range f.wantedHeads() {
		path, err := f.incompletePath(head)
		if err != nil {
			return err
		}
		f.requestBodiesOnPath(now, path, out)
	}
	return nil
}

func (f *fetcher) requestBodiesOnPath(now chain.Time, path []*entry, out *Outcome) {
	if len(path) > 0 {
		markFirstMissingBody(path)
		f.cancelSlowPeerRequests(now, path[0])
	}
	var t requestBatch
	for i, e := range path[:min(len(path), f.branchRequestLimit(path))] {
		if len(f.requested) >= f.maxBodiesInFlight() || (i > 0 && !f.mayRequestAhead()) {
			return
		}
		e.wanted = true
		if !e.awaitsBody() || e.askedAt != 0 || e.retry > now {
			continue
		}
		if p := f.choosePeerForBody(e, &t); p != nil {
			f.markBodyRequested(now, e, p.name)
			out.Ask = askBody(out.Ask, p.name, e.id(), f.bodiesPerRequest())
		}
	}
}

// requestBodiesFromNewPeer requests missing bodies from a newly connected peer, without waiting for the next retry.
// These are the first missing bodies of branches, if other peers failed to send them.
func (f *fetcher) requestBodiesFromNewPeer(now chain.Time, p *peer, out *Outcome) error {
	for _, head := range f.wantedHeads() {
		path, err := f.incompletePath(head)
		if err != nil {
			return err
		}
		if len(path) > 0 && path[0].askedAt == 0 && p.canServeBody(path[0]) && len(f.requested) < f.maxBodiesInFlight() &&
			path[0].trySkipBackoff(now) {
			f.requestBodiesOnPath(now, path[:1], out)
		}
	}
	return nil
}

// requestBodyFromFollower requests the first missing body of a branch immediately, because a peer follows that branch
// and therefore must have the body. The request goes to that peer if it is connected: other peers with as much work may
// be on another branch.
func (f *fetcher) requestBodyFromFollower(now chain.Time, p *peer, tip *entry, out *Outcome) error {
	f.failOmittedRetries(now)
	first := tip
	if tip.head != 0 {
		path, err := f.incompletePath(tip)
		if err != nil {
			return err
		}
		first = path[0]
	}
	if !first.awaitsBody() || first.askedAt != 0 || !first.trySkipBackoff(now) {
		return nil
	}
	p, err := f.chooseFollower(p, first)
	if err != nil {
		return err
	}
	if f.branches.wantsBodies(tip) && p.canServeBody(first) && len(f.requested) < f.maxBodiesInFlight() {
		f.markBodyRequested(now, first, p.name)
		out.Ask = askBody(out.Ask, p.name, first.id(), f.bodiesPerRequest())
	}
	return f.requestBodies(now, out)
}

// chooseFollower returns the peer to ask for e's body after p has claimed a branch that contains e. Once several
// requests have failed, all peers on such branches take turns. Otherwise, a peer that cannot send the body could use up
// every early retry, and postpone the regular one forever.
func (f *fetcher) chooseFollower(p *peer, e *entry) (*peer, error) {
	if e.failures <= severalTries {
		return p, nil
	}
	followers := []*peer{p}
	for _, other := range f.peersByName() {
		tip := f.tree.m[other.tip] // descendants of a block without a body are in memory
		if other == p || tip == nil || tip.State.Height < e.State.Height || !other.canServeBody(e) {
			continue
		}
		at, err := f.tree.ancestor(tip, e.State.Height)
		if err != nil {
			return nil, err
		}
		if at.id() == e.id() {
			followers = append(followers, other)
		}
	}
	return e.nextPeerToAsk(followers), nil
}

// branchRequestLimit returns how many bodies of a branch may be requested at a time. If several requests for the first
// one failed, the result is 1, because later bodies are useless without it. Without this limit, a heavy branch whose
// bodies do not exist would cause requests for all of its blocks again and again.
func (f *fetcher) branchRequestLimit(path []*entry) int {
	if len(path) > 0 && path[0].failures > severalTries {
		return 1
	}
	return f.maxBodiesInFlight()
}

// askBody adds a body to the last request in the list if that request goes to the same peer and is not full.
// Otherwise, it appends a new request. The parameter run is the maximum number of bodies in a request.
func askBody(asks []Ask, from Peer, id chain.Hash, run int) []Ask {
	if k := len(asks) - 1; k >= 0 && asks[k].From == from && asks[k].Request.Want == WantBodies && len(asks[k].Request.IDs) < run {
		asks[k].Request.IDs = append(asks[k].Request.IDs, id)
		return asks
	}
	return append(asks, Ask{From: from, Request: Request{Want: WantBodies, IDs: []chain.Hash{id}}})
}

// markBodyRequested records that e's body, or its missing transactions, were requested from a peer.
func (f *fetcher) markBodyRequested(now chain.Time, e *entry, from Peer) {
	f.clearBodyRequest(e)
	set(&f.requested, e.id(), e)
	r := e.mutableBodyRequests()
	r.askedAt, r.askedPeer = max(now, 1), from
	if p := f.peers[from]; p != nil {
		p.requested++
	}
}

// clearBodyRequest records that no request for e's body or transactions is pending.
func (f *fetcher) clearBodyRequest(e *entry) {
	if e.askedAt == 0 {
		return
	}
	delete(f.requested, e.id())
	if p := f.peers[e.askedPeer]; p != nil {
		p.requested = max(p.requested-1, 0) // the count may already be 0, because it restarts when the peer's record is deleted and created again
	}
	r := e.mutableBodyRequests()
	r.askedAt, r.askedPeer = 0, Self
}

// abandonBodyRequest is like clearBodyRequest, but also discards the transactions that were collected for the block.
func (f *fetcher) abandonBodyRequest(e *entry) {
	f.clearBodyRequest(e)
	delete(f.partial, e.id())
}

// forget removes all state about an entry that leaves the tree.
func (f *fetcher) forget(e *entry) {
	f.abandonBodyRequest(e)
	delete(f.paths, e.id())
}

// handleFailure implements Node.Failed.
func (f *fetcher) handleFailure(now chain.Time, from Peer, q Request, out *Outcome) error {
	switch q.Want {
	case WantHeaders:
		return f.recordHeadersFailure(now, from)
	case WantTxs, WantBodies:
		f.failBodyRequests(now, from, q, out)
		return f.requestBodies(now, out)
	}
	return nil
}

// failBodyRequests ends the requests for those blocks in q that are still missing.
func (f *fetcher) failBodyRequests(now chain.Time, from Peer, q Request, out *Outcome) {
	received, failed := f.lastReceivedBodyIndex(q), false
	for i, id := range q.IDs {
		switch e := f.tree.m[id]; {
		// the body has arrived, or has since been requested from another peer
		case !e.awaitsBody() || (e.askedAt != 0 && e.askedPeer != from && e.askedPeer != Self):
		case i > received && received >= 0:
			f.clearBodyRequest(e) // the peer sent as many bodies as fit into one answer, so request the rest immediately
		default:
			failed = true
			f.handleBodyRequestFailure(now, from, e, q.Want, out)
		}
	}
	if failed {
		f.shrinkPeerWindow(from) // once for the whole request, because a lost message is a single failure
	}
}

// handleBodyRequestFailure handles a failed request. If the request was only for the missing transactions of a block,
// it requests the whole block from the same peer, which must have the block because it announced it.
func (f *fetcher) handleBodyRequestFailure(now chain.Time, from Peer, e *entry, w Want, out *Outcome) {
	f.abandonBodyRequest(e)
	if w == WantTxs && from != Self {
		f.markBodyRequested(now, e, from)
		out.Ask = askBody(out.Ask, from, e.id(), f.bodiesPerRequest())
		return
	}
	e.backOff(now, from)
}

// lastReceivedBodyIndex returns the index in q.IDs of the last block whose body has arrived. It returns −1 if there is
// none, or if the request was for transactions.
func (f *fetcher) lastReceivedBodyIndex(q Request) int {
	if q.Want != WantBodies {
		return -1
	}
	for i, id := range slices.Backward(q.IDs) {
		if e := f.tree.m[id]; e != nil && !e.awaitsBody() {
			return i
		}
	}
	return -1
}

// failOverdueRequests treats a request as failed if the driver has neither passed on the answer nor called Failed in
// time.
func (f *fetcher) failOverdueRequests(now chain.Time) {
	var late map[Peer]bool
	for _, e := range f.requested {
		if now-e.askedAt > bodyWait {
			set(&late, e.askedPeer, true)
			e.recordPeerFailure(now, e.askedPeer)
			f.abandonBodyRequest(e)
		}
	}
	for peer := range late {
		f.shrinkPeerWindow(peer)
	}
}

// markFirstMissingBody records that path[0] is the first missing body of its branch. If it has a backoff already, then
// its requests were for many bodies, of which the first has arrived after all. The backoffs of the whole branch then
// end. Otherwise, its bodies would be fetched one at a time.
func markFirstMissingBody(path []*entry) {
	first := path[0]
	if first.failures == 0 || first.first {
		return
	}
	first.mutableBodyRequests().first = true
	if first.failures == 1 {
		return
	}
	for _, e := range path {
		if e.failures > 1 {
			r := e.mutableBodyRequests()
			r.failures, r.retry = 1, 0
		}
	}
}
