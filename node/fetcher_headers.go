package node

import (
	"slices"

	"cairn/chain"
)

// askHeaders requests the headers that lead from e's branch to the block with the given id. It does nothing if the
// peer has not answered an earlier request for headers yet, if requests to the peer are paused after useless
// answers, or if the peer has a long branch, whose headers continueLongBranch requests.
func (f *fetcher) askHeaders(now chain.Time, from Peer, e *entry, toward chain.Hash, out *Outcome) error {
	p := f.peers[from]
	if p == nil || !p.canAskHeaders(now) || f.longBranches[from] != nil {
		return nil
	}
	ids, err := f.branches.locator(e)
	if err != nil {
		return err
	}
	p.askHeaders(now, ids, toward, out)
	return nil
}

func (p *peer) canAskHeaders(now chain.Time) bool {
	return !p.hasHeaderRequest(now) && p.pausedUntil <= now
}

func (p *peer) askHeaders(now chain.Time, locator []chain.Hash, toward chain.Hash, out *Outcome) {
	p.headersAskedAt, p.askedAfter = max(now, 1), locator[0]
	out.Ask = append(out.Ask, Ask{From: p.name, Request: Request{Want: WantHeaders, Locator: locator, Toward: toward}})
}

func (p *peer) hasHeaderRequest(now chain.Time) bool {
	return p.headersAskedAt != 0 && now-p.headersAskedAt < headerWait
}

// askSideBranchHeaders requests the headers of unknown side branches whose tips connected peers have listed in their
// hellos. Each branch is requested only once, and each peer gets one request at a time.
func (f *fetcher) askSideBranchHeaders(now chain.Time, out *Outcome) error {
	for _, p := range f.peersByName() {
		for len(p.branchEnds) > 0 && p.canAskHeaders(now) && f.longBranches[p.name] == nil {
			end := p.branchEnds[0]
			p.branchEnds = p.branchEnds[1:]
			e, err := f.tree.get(end)
			if err != nil {
				return err
			}
			if e != nil {
				continue
			}
			if err := f.askHeaders(now, p.name, f.branches.heaviestHeader(), end, out); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitsAnyHeaders reports whether a request for headers to any peer is pending.
func (f *fetcher) awaitsAnyHeaders(now chain.Time) bool {
	return slices.ContainsFunc(f.peersByName(), func(p *peer) bool { return p.hasHeaderRequest(now) })
}

// updatePeerHighestHeader reports whether a header is the highest that the peer has sent so far, and records its
// height. It makes no difference whether we knew the header already.
func (f *fetcher) updatePeerHighestHeader(from Peer, last *entry) bool {
	p := f.peers[from]
	if p == nil || last == nil || last.State.Height <= p.highestHeader {
		return false
	}
	p.highestHeader = last.State.Height
	return true
}

// recordHeadersAnswer records the end of a request for headers. The parameter fruitful says whether the answer brought
// progress. If it did not, and the tip that the peer claims is still unknown, the node stops requesting headers from
// the peer for a while, longer each time. Headers that arrive while no request is pending, such as those of gossiped
// blocks, do not count against the peer.
func (f *fetcher) recordHeadersAnswer(now chain.Time, from Peer, fruitful bool) error {
	p := f.peers[from]
	if p == nil {
		return nil
	}
	requested := p.headersAskedAt != 0
	p.headersAskedAt = 0
	e, err := f.tree.get(p.tip)
	if err != nil {
		return err
	}
	switch {
	case fruitful || e != nil:
		p.fruitless, p.pausedUntil = 0, 0
	case requested:
		p.fruitless++
		p.pausedUntil = now + backoff(p.fruitless)
	}
	return nil
}

// recordHeadersFailure records that a request for headers got no answer. A long pause would let other peers take over,
// so the pause stays short if there are none.
func (f *fetcher) recordHeadersFailure(now chain.Time, from Peer) error {
	if p := f.peers[from]; p != nil && len(f.peersByName()) == 1 {
		p.fruitless = min(p.fruitless, 1)
	}
	return f.recordHeadersAnswer(now, from, false)
}

// recordRefusedHeader records at which header the node stopped reading a peer's last answer; nil if it read all.
func (f *fetcher) recordRefusedHeader(from Peer, h *chain.Header) {
	if p := f.findPeer(from); p != nil {
		p.refusedHeader = h
	}
}

// resumeHeaderRequests ends the pauses after useless answers, because the node may now accept their headers.
func (f *fetcher) resumeHeaderRequests() {
	for _, p := range f.peers {
		p.fruitless, p.pausedUntil = 0, 0
	}
	f.recheckPeers()
}
