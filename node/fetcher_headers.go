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

// screenHeaders decides which headers of an answer may enter the tree: all of them, unless the peer has a long branch.
// The caller must add them, and then call continueAfterHeaders.
func (f *fetcher) screenHeaders(now chain.Time, from Peer, hs []chain.Header, out *Outcome) (headersAnswer, error) {
	if b := f.longBranches[from]; b != nil {
		return f.screenBranchHeaders(now, from, b, hs, out)
	}
	return headersAnswer{from: from, admitted: hs}, nil
}

// continueAfterHeaders records what an answer has added to the tree, and requests the next headers and bodies.
func (f *fetcher) continueAfterHeaders(now chain.Time, a headersAnswer, added addedHeaders, out *Outcome) (err error) {
	if a.branch == nil {
		err = f.continueAfterPlainHeaders(now, a, added, out)
	} else {
		err = f.continueAfterBranchHeaders(now, a, added, out)
	}
	if err != nil {
		return err
	}
	if err := f.askSideBranchHeaders(now, out); err != nil {
		return err
	}
	return f.requestBodies(now, out)
}

// continueAfterPlainHeaders continues after an answer from a peer that has no long branch.
func (f *fetcher) continueAfterPlainHeaders(now chain.Time, a headersAnswer, added addedHeaders, out *Outcome) error {
	f.recordRefusedHeader(a.from, added.refused)
	f.updateInitialSync(now)
	if err := f.recordHeadersAnswer(now, a.from, added.grew || f.updatePeerHighestHeader(a.from, added.last)); err != nil {
		return err
	}
	more := len(a.admitted) >= f.limits.fullAnswer && out.Disposition == Accept
	switch {
	case more && f.beginsLongBranch(a.from, a.admitted[0], added.last):
		f.startLongBranch(a.from, a.admitted[0], added.last)
		return f.continueLongBranch(now, a.from, out)
	case more && !added.grew && f.awaitsAnyHeaders(now):
		return nil // do not request more headers from this peer while another one is sending them
	}
	return f.maybeRequestMoreHeaders(now, a.from, added.last, more, out)
}

// maybeRequestMoreHeaders decides how to continue after an answer that ends with the header last. If the peer probably
// has more headers (more is true), and if this branch or the peer's claimed tip has more work than our best chain, it
// requests them, as it does while the header of a final block is missing. Otherwise, it removes the branch from the
// tree if it is too far behind ours and lacks that block.
func (f *fetcher) maybeRequestMoreHeaders(now chain.Time, from Peer, last *entry, more bool, out *Outcome) error {
	if p := f.peers[from]; p != nil && more {
		p.lastFull = last.id()
	}
	tip := f.branches.tipEntry()
	switch {
	case last == nil:
		return nil
	case more && f.isFarAheadOfBodies(last) && last.State.Beats(tip.State):
		return nil // the node requests the next headers once the bodies have caught up (askClaimedHeaders)
	case more && (last.heavier(tip) || f.peers[from].claimsMoreWork(tip)):
		return f.askHeaders(now, from, last, f.claimedTip(from), out)
	case more && f.branches.lacksFinalHeader():
		return f.askHeaders(now, from, last, f.branches.pendingFinalBlock(), out)
	}
	f.branches.discardIfTooFarBehind(last)
	return nil
}

// askClaimedHeaders requests the headers of a claimed tip that has more work than any known branch, from one
// connected peer at a time. Such a request is necessary if an earlier answer was lost, or if headers were not
// requested because the bodies had to catch up first.
func (f *fetcher) askClaimedHeaders(now chain.Time, out *Outcome) error {
	best := f.branches.heaviestHeader()
	if f.isFarAheadOfBodies(best) {
		return nil
	}
	if f.awaitsAnyHeaders(now) {
		return nil
	}
	for _, p := range f.peersByName() {
		if p.pausedUntil > now || p.claim.Work.Cmp(best.State.Work) <= 0 || f.longBranches[p.name] != nil {
			continue
		}
		e, err := f.tree.get(p.tip)
		if err != nil {
			return err
		}
		if e == nil {
			return f.askHeaders(now, p.name, f.locatorStart(p.name), p.tip, out)
		}
	}
	return nil
}

// isFarAheadOfBodies reports whether a header is so far above the tip that the download of further headers must pause.
func (f *fetcher) isFarAheadOfBodies(e *entry) bool {
	return e.State.Height > f.branches.tipEntry().State.Height+f.limits.headersAhead
}

// locatorStart returns the block from which to request a peer's headers. That is the heaviest header, unless the peer's
// last full answer has ended at a block that is heavier than the tip, and complete, but did not replace it. From any
// other block, the node could get that answer again, and never the next one.
func (f *fetcher) locatorStart(name Peer) *entry {
	if p := f.peers[name]; p != nil && p.lastFull != (chain.Hash{}) {
		if e := f.tree.lookUp(p.lastFull); e != nil && e.hasAllBodies() && e.valid() && e.heavier(f.branches.tipEntry()) {
			return e
		}
	}
	return f.branches.heaviestHeader()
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
	if p := f.peers[from]; p != nil {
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

// requestAncestors requests the headers that lead to an orphan block, which has just joined the other orphans.
func (f *fetcher) requestAncestors(now chain.Time, orphan incomingBlock, orphans []incomingBlock, out *Outcome) error {
	if orphan.from == Self {
		f.scheduleParentRequests(now, orphans) // the block came from our own user or miner, so any peer may have the parent
		return f.askSideBranchHeaders(now, out)
	}
	return f.askHeaders(now, orphan.from, f.locatorStart(orphan.from), orphan.header().Prev, out)
}

// scheduleParentRequests schedules requests to all connected peers for the missing parents of blocks from our own users
// and miner.
func (f *fetcher) scheduleParentRequests(now chain.Time, orphans []incomingBlock) {
	f.parentsAskedAt = now
	f.recheckPeers()
	waiting := map[chain.Hash]bool{}
	for _, a := range orphans {
		waiting[a.id()] = true
	}
	for _, a := range orphans {
		parent := a.header().Prev
		if a.from != Self || waiting[parent] {
			continue
		}
		for _, p := range f.peersByName() {
			if !slices.Contains(p.branchEnds, parent) {
				p.branchEnds = append(p.branchEnds, parent)
			}
		}
	}
}

// requestFinalBlock requests the headers that lead to a final block, or else the missing bodies.
func (f *fetcher) requestFinalBlock(now chain.Time, from Peer, id chain.Hash, out *Outcome) error {
	if f.tree.m[id] != nil {
		return f.requestBodies(now, out)
	}
	best := f.branches.heaviestHeader()
	if f.awaitsAnyHeaders(now) || f.isFarAheadOfBodies(best) {
		return nil
	}
	return f.askHeaders(now, from, best, id, out)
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
