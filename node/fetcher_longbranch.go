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

// beginsLongBranch reports whether a full answer begins a long branch: it does not outweigh the best chain, but the
// node has a reason to look at the rest of the branch.
func (f *fetcher) beginsLongBranch(from Peer, first chain.Header, last *entry) bool {
	p, tip := f.peers[from], f.branches.tipEntry()
	if last.heavier(tip) || !f.needsHeadersOf(p) {
		return false
	}
	if f.tree.descendsFrom(tip, last.State) && first.Prev == p.askedAfter {
		return false // the peer has not left our chain: another one has merely sent these blocks sooner
	}
	return p.claimsMoreWork(tip) || f.branches.lacksFinalHeader()
}

// startLongBranch starts the first pass, after a full answer from a peer has entered the tree. last is its last header.
func (f *fetcher) startLongBranch(from Peer, first chain.Header, last *entry) {
	f.updatePeerHighestHeader(from, last) // if the branch is given up, the same answer must not count as progress
	set(&f.longBranches, from, &longBranch{checkpoints: []chain.Hash{first.Prev, last.id()}, end: last.State, known: 1})
}

// screenBranchHeaders is screenHeaders for a peer that has a long branch. The first pass admits no headers.
func (f *fetcher) screenBranchHeaders(now chain.Time, from Peer, b *longBranch, hs []chain.Header, out *Outcome) (headersAnswer, error) {
	at, err := f.seekCheckpoint(b)
	if err != nil {
		return headersAnswer{}, err
	}
	b.misses++
	a := headersAnswer{from: from, branch: b}
	switch {
	case at == nil || len(hs) == 0:
	case !at.valid():
		a.admitted = childOf(at, hs)
	case f.isProven(b):
		a.admitted, a.checkpoint = b.provenPart(hs), at
	default:
		a.weighed, err = f.weighHeaders(now, b, hs, out)
	}
	return a, err
}

// weighHeaders checks an answer in the first pass, and makes its last header a checkpoint.
func (f *fetcher) weighHeaders(now chain.Time, b *longBranch, hs []chain.Header, out *Outcome) (advanced bool, err error) {
	if future := slices.IndexFunc(hs, func(h chain.Header) bool { return !f.branches.isHeaderTimeAllowed(now, h) }); future >= 0 {
		hs = hs[:future] // the branch ends here for now, and may be heavier already
	}
	if len(hs) == 0 || hs[0].Prev != b.end.ID {
		return false, nil
	}
	state, hasFinal := b.end, false
	for _, h := range hs {
		if state, err = chain.ConnectHeader(f.params, state, h); err != nil {
			return false, out.setDispositionFromError(err)
		}
		hasFinal = hasFinal || state.ID == f.branches.pendingFinalBlock()
	}
	b.end, b.hasFinal, b.misses = state, hasFinal, 0
	b.checkpoints = append(b.checkpoints, state.ID)
	if len(hs) < f.limits.fullAnswer && !f.isProven(b) { // the peer has no more headers, so its claim was false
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

// continueAfterBranchHeaders continues after an answer from a peer that has a long branch. If the headers are invalid,
// the longBranch stays, so that the node does not repeat the first pass for as long as the peer follows that branch.
func (f *fetcher) continueAfterBranchHeaders(now chain.Time, a headersAnswer, added addedHeaders, out *Outcome) error {
	if len(a.admitted) > 0 {
		f.recordRefusedHeader(a.from, added.refused)
		a.branch.misses = 0
		a.branch.refused = errors.Is(out.Why, ErrKnown) || chain.KindOf(out.Why) == chain.BadParent
	}
	passedCheckpoint := a.checkpoint != nil && added.last != nil && added.last.State.Height > a.checkpoint.State.Height
	if err := f.recordHeadersAnswer(now, a.from, a.weighed || (passedCheckpoint && out.Disposition == Accept)); err != nil {
		return err
	}
	return f.continueLongBranch(now, a.from, out)
}

// continueLongBranches calls continueLongBranch for all long branches.
func (f *fetcher) continueLongBranches(now chain.Time, out *Outcome) error {
	if len(f.longBranches) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(f.longBranches)) {
		if err := f.continueLongBranch(now, name, out); err != nil {
			return err
		}
	}
	return nil
}

// continueLongBranch requests the next headers of a peer's long branch when they are needed, or deletes the longBranch.
func (f *fetcher) continueLongBranch(now chain.Time, name Peer, out *Outcome) error {
	b, p := f.longBranches[name], f.peers[name]
	at, err := f.seekCheckpoint(b)
	switch {
	case err != nil:
		return err
	case at == nil || b.misses >= maxMisses || !f.needsHeadersOf(p):
		delete(f.longBranches, name)
	case !at.valid(): // the answer shows whether the peer still follows the branch
		f.askBranchHeaders(now, p, at.id(), out)
	case !f.isProven(b):
		f.askBranchHeaders(now, p, b.end.ID, out)
	case at.id() == b.end.ID:
		delete(f.longBranches, name)
		return f.maybeRequestMoreHeaders(now, name, at, true, out)
	case at.State.Height-f.completeHeight(at) < f.limits.headersAhead:
		f.askBranchHeaders(now, p, at.id(), out)
	}
	return nil
}

// needsHeadersOf reports whether a peer claims an unknown tip whose branch the node might follow. p may be nil.
func (f *fetcher) needsHeadersOf(p *peer) bool {
	if p == nil || f.tree.lookUp(p.tip) != nil {
		return false
	}
	return f.branches.isBranchWorthFetching(p.claim.Work) || f.branches.isFetchingFinalBlock()
}

// askBranchHeaders requests the headers that follow a checkpoint on the peer's best chain.
func (f *fetcher) askBranchHeaders(now chain.Time, p *peer, after chain.Hash, out *Outcome) {
	if p.connected && p.canAskHeaders(now) {
		p.askHeaders(now, []chain.Hash{after}, p.tip, out)
	}
}

// isProven reports whether the first pass has shown that the branch is worth its download. The result changes back if
// the best chain grows beyond the last checkpoint, and the first pass then continues.
func (f *fetcher) isProven(b *longBranch) bool {
	return b.end.Work.Cmp(f.branches.tipEntry().State.Work) > 0 || (b.hasFinal && f.branches.isFetchingFinalBlock())
}

// provenHeads returns the last headers in the tree of those long branches whose missing bodies the node wants.
func (f *fetcher) provenHeads() (heads []*entry) {
	for _, b := range f.longBranches {
		if e := f.tree.m[b.checkpoints[b.known]]; e != nil && e.Status == HeaderOnly && f.isProven(b) {
			heads = append(heads, e)
		}
	}
	return heads
}

// seekCheckpoint returns the entry of the last checkpoint that is in the tree, or nil if there is none. That checkpoint
// also changes when other peers send the same headers, and when headers are evicted.
func (f *fetcher) seekCheckpoint(b *longBranch) (*entry, error) {
	e, err := f.tree.get(b.checkpoints[b.known])
	for err == nil && e == nil && b.known > 0 {
		b.known--
		e, err = f.tree.get(b.checkpoints[b.known])
	}
	for err == nil && e != nil && b.known+1 < len(b.checkpoints) {
		next, err := f.tree.get(b.checkpoints[b.known+1])
		if err != nil || next == nil {
			return e, err
		}
		e = next
		b.known++
	}
	return e, err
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
