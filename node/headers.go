package node

import "cairn/chain"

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
	if err := n.makeRoomForHeaders(hs); err != nil {
		return nil, false, err
	}
	var refused *chain.Header
	had := len(n.tree.m)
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
	return last, len(n.tree.m) > had, nil
}

// beginsLongBranch reports whether a full answer begins a long branch: it does not outweigh the best chain, but the
// node has a reason to look at the rest of the branch.
func (n *Node) beginsLongBranch(from Peer, first chain.Header, last *entry) bool {
	p := n.fetch.findPeer(from)
	if last.heavier(n.tip) || !n.needsHeadersOf(p) {
		return false
	}
	if id, _ := n.At(last.State.Height); id == last.id() && first.Prev == p.askedAfter {
		return false // the peer has not left our chain: another one has merely sent these blocks sooner
	}
	return p.claimsMoreWork(n.tip) || n.isFetchingFinalBlock() && !n.Holds(n.final.sought)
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
	case more && last.State.Height > n.tip.State.Height+n.limits.headersAhead && last.State.Beats(n.tip.State):
		return nil // the node requests the next headers once the bodies have caught up (askClaimedHeaders)
	case more && (last.heavier(n.tip) || n.fetch.findPeer(from).claimsMoreWork(n.tip)):
		return n.fetch.askHeaders(now, from, last, n.fetch.claimedTip(from), out)
	case more && n.isFetchingFinalBlock() && !n.Holds(n.final.sought):
		return n.fetch.askHeaders(now, from, last, n.final.sought, out)
	case n.tooFarBehind(last) && !n.leadsToPendingFinal(last):
		n.removeUnstoredBranch(last, chain.Hash{})
	}
	return nil
}
