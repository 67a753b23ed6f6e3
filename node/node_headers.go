package node

import (
	"fmt"

	"cairn/chain"
)

// Headers accepts the headers in an answer to WantHeaders. They must have passed chain.CheckHeader.
func (n *Node) Headers(now chain.Time, from Peer, hs []chain.Header) (Outcome, error) {
	var out Outcome
	var err error
	if r := n.fetch.longBranches[from]; r != nil {
		err = n.acceptBranchHeaders(now, from, r, hs, &out)
	} else {
		err = n.acceptHeaders(now, from, hs, &out)
	}
	if err != nil {
		return out, err
	}
	if err := n.fetch.askSideBranchHeaders(now, &out); err != nil {
		return out, err
	}
	err = n.fetch.requestBodies(now, &out)
	return out, err
}

// acceptHeaders accepts an answer with headers from a peer that has no long branch.
func (n *Node) acceptHeaders(now chain.Time, from Peer, hs []chain.Header, out *Outcome) error {
	last, grew, err := n.addHeaders(now, from, hs, out)
	if err != nil {
		return err
	}
	n.updateInitialSync(now)
	more := len(hs) >= n.limits.fullAnswer && out.Disposition == Accept
	if err := n.fetch.recordHeadersAnswer(now, from, grew || n.fetch.updatePeerHighestHeader(from, last)); err != nil {
		return err
	}
	switch {
	case more && n.beginsLongBranch(from, hs[0], last):
		n.startLongBranch(from, hs[0], last)
		return n.continueLongBranch(now, from, out)
	case more && !grew && n.fetch.awaitsAnyHeaders(now):
		return nil // do not request more headers from this peer while another one is sending them
	}
	return n.maybeRequestMoreHeaders(now, from, last, more, out)
}

// addHeaders adds headers to the tree, up to the first one that the node does not accept, which determines the
// disposition. It returns the last accepted header, and whether the tree has grown.
func (n *Node) addHeaders(now chain.Time, from Peer, hs []chain.Header, out *Outcome) (last *entry, grew bool, err error) {
	if err := n.blockchain.makeRoomForHeaders(hs); err != nil {
		return nil, false, err
	}
	var refused *chain.Header
	had := len(n.blockchain.tree.m)
	for _, h := range hs {
		const allowWeak = true // the node has requested these headers, and later ones may add the missing work
		e, err := n.findOrAddHeader(now, from, h, h.ID(), allowWeak, out)
		if err != nil {
			if err := out.setDispositionFromError(err); err != nil {
				return nil, false, err
			}
			refused = new(h)
			break
		}
		last = e
	}
	n.fetch.recordRefusedHeader(from, refused)
	return last, len(n.blockchain.tree.m) > had, nil
}

// findOrAddHeader passes a header to blockchain.addHeader, and returns its entry, which is never a condemned one. If
// the header is new, the orphans that build on it follow.
func (n *Node) findOrAddHeader(now chain.Time, from Peer, h chain.Header, id chain.Hash, allowWeak bool, out *Outcome) (*entry, error) {
	e, isNew, err := n.blockchain.addHeader(now, h, id, allowWeak)
	if err != nil {
		return nil, err
	}
	if !isNew {
		return e, n.recordBlockSource(e, from)
	}
	e.source = from
	n.firstSeen.record(id, now, from)
	n.fetch.inheritCachedPath(e)
	if err := n.admitOrphans(now, e, out); err != nil {
		return nil, err
	}
	if n.blockchain.tree.m[id] != e { // the orphans extended another branch so far that e was removed from memory
		return nil, ErrWeak
	}
	return e, n.recordBlockSource(e, from) // with the orphans, e's branch may have turned out to be invalid
}

// recordBlockSource records which peer announced or sent the block last. It returns an error if it is condemned.
func (n *Node) recordBlockSource(e *entry, from Peer) error {
	if e.Status == Condemned {
		return fmt.Errorf("%w: it was condemned", ErrKnown)
	}
	if from != Self {
		e.source = from
	}
	return nil
}

// Foresee returns the reason why Announced would ignore or reject a block with this header, or nil if there is none.
// It considers only the header and the tree, and changes nothing.
func (n *Node) Foresee(now chain.Time, h chain.Header) error {
	id := h.ID()
	parent, e, err := n.blockchain.tree.findWithParent(h, id)
	switch {
	case err != nil:
		return err
	case e == nil:
		const allowWeak = false // as for any announcement from a peer
		_, err = n.blockchain.validateHeader(now, parent, h, id, allowWeak)
		return err
	case !n.shouldRelay(e):
		return ErrKnown
	}
	return nil
}

// beginsLongBranch reports whether a full answer begins a long branch: it does not outweigh the best chain, but the
// node has a reason to look at the rest of the branch.
func (n *Node) beginsLongBranch(from Peer, first chain.Header, last *entry) bool {
	p := n.fetch.findPeer(from)
	if last.heavier(n.blockchain.tip) || !n.needsHeadersOf(p) {
		return false
	}
	if id, _ := n.At(last.State.Height); id == last.id() && first.Prev == p.askedAfter {
		return false // the peer has not left our chain: another one has merely sent these blocks sooner
	}
	return p.claimsMoreWork(n.blockchain.tip) || n.blockchain.lacksFinalHeader()
}

// maybeRequestMoreHeaders decides how to continue after an answer that ends with the header last. If the peer probably
// has more headers (more is true), and if this branch or the peer's claimed tip has more work than our best chain, it
// requests them, as it does while the header of a final block is missing. Otherwise, it removes the branch from the
// tree if it is too far behind ours and lacks that block.
func (n *Node) maybeRequestMoreHeaders(now chain.Time, from Peer, last *entry, more bool, out *Outcome) error {
	if p := n.fetch.findPeer(from); p != nil && more {
		p.lastFull = last.id()
	}
	switch {
	case last == nil:
		return nil
	case more && n.isFarAheadOfBodies(last) && last.State.Beats(n.blockchain.tip.State):
		return nil // the node requests the next headers once the bodies have caught up (askClaimedHeaders)
	case more && (last.heavier(n.blockchain.tip) || n.fetch.findPeer(from).claimsMoreWork(n.blockchain.tip)):
		return n.fetch.askHeaders(now, from, last, n.fetch.claimedTip(from), out)
	case more && n.blockchain.lacksFinalHeader():
		return n.fetch.askHeaders(now, from, last, n.blockchain.pendingFinalBlock(), out)
	case n.blockchain.tooFarBehind(last) && !n.blockchain.leadsToPendingFinal(last):
		n.blockchain.removeUnstoredBranch(last, chain.Hash{})
	}
	return nil
}

// askClaimedHeaders requests the headers of a claimed tip that has more work than any known branch, from one
// connected peer at a time. Such a request is necessary if an earlier answer was lost, or if headers were not
// requested because the bodies had to catch up first.
func (n *Node) askClaimedHeaders(now chain.Time, out *Outcome) error {
	best := n.blockchain.heaviestHeader()
	if n.isFarAheadOfBodies(best) {
		return nil
	}
	if n.fetch.awaitsAnyHeaders(now) {
		return nil
	}
	for _, p := range n.fetch.peersByName() {
		if p.pausedUntil > now || p.claim.Work.Cmp(best.State.Work) <= 0 || n.fetch.longBranches[p.name] != nil {
			continue
		}
		e, err := n.blockchain.tree.get(p.tip)
		if err != nil {
			return err
		}
		if e == nil {
			return n.fetch.askHeaders(now, p.name, n.locatorStart(p.name), p.tip, out)
		}
	}
	return nil
}

// isFarAheadOfBodies reports whether a header is so far above the tip that the download of further headers must pause.
func (n *Node) isFarAheadOfBodies(e *entry) bool {
	return e.State.Height > n.blockchain.tip.State.Height+n.limits.headersAhead
}

// locatorStart returns the block from which to request a peer's headers. That is the heaviest header, unless the peer's
// last full answer has ended at a block that is heavier than the tip, and complete, but did not replace it. From any
// other block, the node could get that answer again, and never the next one.
func (n *Node) locatorStart(name Peer) *entry {
	if p := n.fetch.findPeer(name); p != nil && p.lastFull != (chain.Hash{}) {
		if e, _ := n.blockchain.tree.get(p.lastFull); e != nil && e.hasAllBodies() && e.valid() && e.heavier(n.blockchain.tip) {
			return e
		}
	}
	return n.blockchain.heaviestHeader()
}
