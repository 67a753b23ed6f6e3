package node

import (
	"errors"
	"maps"
	"slices"

	"cairn/chain"
)

// startLongBranch starts the first pass, after a full answer from a peer has entered the tree. last is its last header.
func (n *Node) startLongBranch(from Peer, first chain.Header, last *entry) {
	n.fetch.updatePeerHighestHeader(from, last) // if the branch is given up, the same answer must not count as progress
	set(&n.fetch.longBranches, from, &longBranch{checkpoints: []chain.Hash{first.Prev, last.id()}, end: last.State, known: 1})
}

// Proved reports whether a peer has shown that its long branch is worth downloading, although the first headers of
// that branch have less work than the best chain.
func (n *Node) Proved(name Peer) bool {
	b := n.fetch.longBranches[name]
	return b != nil && n.fetch.isProven(b)
}

// acceptBranchHeaders accepts an answer with headers from a peer that has a long branch.
func (n *Node) acceptBranchHeaders(now chain.Time, from Peer, b *longBranch, hs []chain.Header, out *Outcome) error {
	at, err := n.fetch.seekCheckpoint(b)
	if err != nil {
		return err
	}
	b.misses++
	var advanced bool
	switch {
	case at == nil || len(hs) == 0:
	case !at.valid():
		_, err = n.addBranchHeaders(now, from, b, childOf(at, hs), out)
	case n.fetch.isProven(b):
		var reached uint64
		reached, err = n.addBranchHeaders(now, from, b, b.provenPart(hs), out)
		advanced = reached > at.State.Height && out.Disposition == Accept
	default:
		advanced, err = n.weighHeaders(now, b, hs, out)
	}
	if err != nil {
		return err
	}
	if err := n.fetch.recordHeadersAnswer(now, from, advanced); err != nil {
		return err
	}
	return n.continueLongBranch(now, from, out)
}

// weighHeaders checks an answer in the first pass, and makes its last header a checkpoint.
func (n *Node) weighHeaders(now chain.Time, b *longBranch, hs []chain.Header, out *Outcome) (advanced bool, err error) {
	if future := slices.IndexFunc(hs, func(h chain.Header) bool { return !n.blockchain.isHeaderTimeAllowed(now, h) }); future >= 0 {
		hs = hs[:future] // the branch ends here for now, and may be heavier already
	}
	if len(hs) == 0 || hs[0].Prev != b.end.ID {
		return false, nil
	}
	state, hasFinal := b.end, false
	for _, h := range hs {
		if state, err = chain.ConnectHeader(n.p, state, h); err != nil {
			return false, out.setDispositionFromError(err)
		}
		hasFinal = hasFinal || state.ID == n.blockchain.pendingFinalBlock()
	}
	b.end, b.hasFinal, b.misses = state, hasFinal, 0
	b.checkpoints = append(b.checkpoints, state.ID)
	if len(hs) < n.limits.fullAnswer && !n.fetch.isProven(b) { // the peer has no more headers, so its claim was false
		b.misses = maxMisses
		return false, nil
	}
	return true, nil
}

// childOf returns the first header of an answer if it builds on e, and otherwise nil.
func childOf(e *entry, hs []chain.Header) []chain.Header {
	if hs[0].Prev != e.id() {
		return nil
	}
	return hs[:1]
}

// addBranchHeaders adds headers that continue a long branch to the tree, and returns the height of the last accepted
// one, or 0. If they are invalid, the longBranch stays, so that the node does not repeat the first pass for as long as
// the peer follows that branch.
func (n *Node) addBranchHeaders(now chain.Time, from Peer, b *longBranch, hs []chain.Header, out *Outcome) (height uint64, err error) {
	if len(hs) == 0 {
		return 0, nil
	}
	last, _, err := n.addHeaders(now, from, hs, out)
	b.misses = 0
	b.refused = errors.Is(out.Why, ErrKnown) || chain.KindOf(out.Why) == chain.BadParent
	if last != nil {
		height = last.State.Height
	}
	return height, err
}

// continueLongBranches calls continueLongBranch for all long branches.
func (n *Node) continueLongBranches(now chain.Time, out *Outcome) error {
	if len(n.fetch.longBranches) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(n.fetch.longBranches)) {
		if err := n.continueLongBranch(now, name, out); err != nil {
			return err
		}
	}
	return nil
}

// continueLongBranch requests the next headers of a peer's long branch when they are needed, or deletes the longBranch.
func (n *Node) continueLongBranch(now chain.Time, name Peer, out *Outcome) error {
	b, p := n.fetch.longBranches[name], n.fetch.findPeer(name)
	at, err := n.fetch.seekCheckpoint(b)
	switch {
	case err != nil:
		return err
	case at == nil || b.misses >= maxMisses || !n.needsHeadersOf(p):
		delete(n.fetch.longBranches, name)
	case !at.valid(): // the answer shows whether the peer still follows the branch
		n.askBranchHeaders(now, p, at.id(), out)
	case !n.fetch.isProven(b):
		n.askBranchHeaders(now, p, b.end.ID, out)
	case at.id() == b.end.ID:
		delete(n.fetch.longBranches, name)
		return n.maybeRequestMoreHeaders(now, name, at, true, out)
	case at.State.Height-n.fetch.completeHeight(at) < n.limits.headersAhead:
		n.askBranchHeaders(now, p, at.id(), out)
	}
	return nil
}

// needsHeadersOf reports whether a peer claims an unknown tip whose branch the node might follow. p may be nil.
func (n *Node) needsHeadersOf(p *peer) bool {
	if p == nil {
		return false
	}
	if _, known := n.Entry(p.tip); known {
		return false
	}
	return n.blockchain.isBranchWorthFetching(p.claim.Work) || n.blockchain.isFetchingFinalBlock()
}

// askBranchHeaders requests the headers that follow a checkpoint on the peer's best chain.
func (n *Node) askBranchHeaders(now chain.Time, p *peer, after chain.Hash, out *Outcome) {
	if p.connected && p.canAskHeaders(now) {
		p.askHeaders(now, []chain.Hash{after}, p.tip, out)
	}
}

// mayFollow reports whether nothing is known so far that would keep the fork choice from following a long branch.
func (n *Node) mayFollow(b *longBranch) bool {
	if b.refused {
		return false
	}
	e, err := n.blockchain.tree.get(b.checkpoints[b.known])
	return err == nil && (e == nil || e.valid() && n.blockchain.containsFinalBlock(e))
}

// beatsTip reports whether the first pass has shown that a long branch wins, provided that its blocks are valid.
func (n *Node) beatsTip(b *longBranch) bool {
	return b.end.Beats(n.blockchain.tip.State) && n.mayFollow(b)
}

// Rivals returns a block of each long branch that is proven to beat the tip, but whose last headers are not in the tree
// yet. Leaves does not show that these branches are heavier. The block is the newest one that is known to be on it.
func (n *Node) Rivals() (ids []chain.Hash) {
	for _, b := range n.fetch.longBranches {
		if n.beatsTip(b) {
			ids = append(ids, b.checkpoints[b.known])
		}
	}
	slices.SortFunc(ids, chain.Hash.Compare)
	return slices.Compact(ids)
}
