package node

import (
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

// isProven reports whether the first pass has shown that the branch is worth its download. The result changes back if
// the best chain grows beyond the last checkpoint, and the first pass then continues.
func (f *fetcher) isProven(b *longBranch) bool {
	return b.end.Work.Cmp(f.branches.best().Work) > 0 || (b.hasFinal && f.branches.isFetchingFinalBlock())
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
