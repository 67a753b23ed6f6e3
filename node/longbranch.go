package node

import (
	"errors"
	"maps"
	"slices"

	"cairn/chain"
)

// A longBranch is a long branch of one peer, whose first headers have less work than the best chain. Such headers may
// be cheap, so the node must not keep them, but only all of them together show whether the branch is heavier. The node
// therefore downloads them twice, like Bitcoin Core's headers presync:
//
//  1. It checks the headers and sums their work, and keeps only the id at the end of each answer, a checkpoint.
//  2. Once the sum exceeds the work of the best chain, it requests the headers again. An answer enters the tree only if
//     it leads from one checkpoint to the next. The headers stay a bounded distance ahead of their bodies, which are
//     stored as a side branch.
//
// When the last checkpoint is in the tree, the branch is an ordinary heavier one, and the longBranch is deleted.
type longBranch struct {
	checkpoints []chain.Hash // oldest first; the first is the block after which the peer's first answer began
	end         chain.State  // state at the last checkpoint
	known       int          // index of the last checkpoint that is in the tree; see seekCheckpoint
	hasFinal    bool         // whether the branch contains a final block that the node was downloading
	refused     bool         // whether the last answer contained an invalid block, or built on one
	misses      int          // number of consecutive answers that did not continue the branch
}

// maxMisses is the number of useless answers after which a peer has evidently left its long branch. One is not
// enough, because the answer to a request that timed out may still arrive.
const maxMisses = 3

// startLongBranch starts the first pass, after a full answer from a peer has entered the tree. last is its last header.
func (n *Node) startLongBranch(from Peer, first chain.Header, last *entry) {
	n.fetch.updatePeerHighestHeader(from, last) // if the branch is given up, the same answer must not count as progress
	set(&n.fetch.longBranches, from, &longBranch{checkpoints: []chain.Hash{first.Prev, last.id()}, end: last.State, known: 1})
}

// isProven reports whether the first pass has shown that the branch is worth its download. The result changes back if
// the best chain grows beyond the last checkpoint, and the first pass then continues.
func (n *Node) isProven(b *longBranch) bool {
	return b.end.Work.Cmp(n.tip.State.Work) > 0 || b.hasFinal && n.isFetchingFinalBlock()
}

// Proved reports whether a peer has shown that its long branch is worth downloading, although the first headers of
// that branch have less work than the best chain.
func (n *Node) Proved(name Peer) bool {
	b := n.fetch.longBranches[name]
	return b != nil && n.isProven(b)
}

// seekCheckpoint returns the entry of the last checkpoint that is in the tree, or nil if there is none. That checkpoint
// also changes when other peers send the same headers, and when headers are evicted.
func (t *tree) seekCheckpoint(b *longBranch) (*entry, error) {
	e, err := t.get(b.checkpoints[b.known])
	for err == nil && e == nil && b.known > 0 {
		b.known--
		e, err = t.get(b.checkpoints[b.known])
	}
	for err == nil && e != nil && b.known+1 < len(b.checkpoints) {
		next, err := t.get(b.checkpoints[b.known+1])
		if err != nil || next == nil {
			return e, err
		}
		e = next
		b.known++
	}
	return e, err
}

// acceptBranchHeaders accepts an answer with headers from a peer that has a long branch.
func (n *Node) acceptBranchHeaders(now chain.Time, from Peer, b *longBranch, hs []chain.Header, out *Outcome) error {
	at, err := n.tree.seekCheckpoint(b)
	if err != nil {
		return err
	}
	b.misses++
	var advanced bool
	switch {
	case at == nil || len(hs) == 0:
	case !at.valid():
		_, err = n.addBranchHeaders(now, from, b, childOf(at, hs), out)
	case n.isProven(b):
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
	if future := slices.IndexFunc(hs, func(h chain.Header) bool { return !n.isHeaderTimeAllowed(now, h) }); future >= 0 {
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
		hasFinal = hasFinal || n.isFetchingFinalBlock() && state.ID == n.final.sought
	}
	b.end, b.hasFinal, b.misses = state, hasFinal, 0
	b.checkpoints = append(b.checkpoints, state.ID)
	if len(hs) < n.limits.fullAnswer && !n.isProven(b) { // the peer has no more headers, so its claim was false
		b.misses = maxMisses
		return false, nil
	}
	return true, nil
}

// provenPart returns the first headers of an answer if they lead from one checkpoint to the next that the tree lacks,
// and otherwise nil. Each id commits to all earlier headers, so these are the headers that the first pass has checked.
func (b *longBranch) provenPart(hs []chain.Header) []chain.Header {
	start := slices.Index(b.checkpoints[:len(b.checkpoints)-1], hs[0].Prev)
	if start < b.known { // a peer that has left the branch answers from the genesis, which may be a checkpoint too
		return nil
	}
	id := hs[0].Prev
	for i, h := range hs {
		if h.Prev != id {
			return nil
		}
		if id = h.ID(); id == b.checkpoints[start+1] {
			return hs[:i+1]
		}
	}
	return nil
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
	at, err := n.tree.seekCheckpoint(b)
	switch {
	case err != nil:
		return err
	case at == nil || b.misses >= maxMisses || !n.needsHeadersOf(p):
		delete(n.fetch.longBranches, name)
	case !at.valid(): // the answer shows whether the peer still follows the branch
		n.askBranchHeaders(now, p, at.id(), out)
	case !n.isProven(b):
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
	return n.isBranchWorthFetching(p.claim.Work) || n.isFetchingFinalBlock()
}

// askBranchHeaders requests the headers that follow a checkpoint on the peer's best chain.
func (n *Node) askBranchHeaders(now chain.Time, p *peer, after chain.Hash, out *Outcome) {
	if p.connected && p.canAskHeaders(now) {
		p.askHeaders(now, []chain.Hash{after}, p.tip, out)
	}
}

// provenHeads returns the last headers in the tree of those long branches whose missing bodies the node wants.
func (n *Node) provenHeads() (heads []*entry) {
	for _, b := range n.fetch.longBranches {
		if e := n.tree.m[b.checkpoints[b.known]]; e != nil && e.Status == HeaderOnly && n.isProven(b) {
			heads = append(heads, e)
		}
	}
	return heads
}

// mayFollow reports whether nothing is known so far that would keep the fork choice from following a long branch.
func (n *Node) mayFollow(b *longBranch) bool {
	if b.refused {
		return false
	}
	e, err := n.tree.get(b.checkpoints[b.known])
	return err == nil && (e == nil || e.valid() && n.containsFinalBlock(e))
}

// beatsTip reports whether the first pass has shown that a long branch wins, provided that its blocks are valid.
func (n *Node) beatsTip(b *longBranch) bool { return b.end.Beats(n.tip.State) && n.mayFollow(b) }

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
