package node

import (
	"slices"

	"cairn/chain"
)

// initialSync is the state of the initial block download. Until it is done, the node accepts no unconfirmed
// transactions from peers, because it cannot check them yet.
type initialSync struct {
	done   bool       // whether the node has caught up, or has made no progress for too long
	behind bool       // whether the best chain is more than maxBehind blocks behind the known headers
	height uint64     // height of the best chain at the last update
	since  chain.Time // time of the last increase of height
}

// noProgress is how long the initial sync may go without a new block before it ends anyway, in milliseconds.
const noProgress = 60_000

// isJoining implements Node.Joining.
func (f *fetcher) isJoining() bool { return !f.sync.done && f.sync.behind }

// updateInitialSync updates the state of the initial sync. A peer can delay the end of the sync by sending a long
// branch of headers without the bodies, but only once, and by at most noProgress.
func (f *fetcher) updateInitialSync(now chain.Time) {
	j := &f.sync
	if j.done {
		return
	}
	height := f.branches.tipEntry().State.Height
	if height > j.height || j.since == 0 {
		j.height, j.since = height, now
	}
	j.behind = f.branches.heaviestHeader().State.Height > height+maxBehind
	heard := slices.ContainsFunc(f.peersByName(), func(p *peer) bool { return p.seen != 0 })
	j.done = (heard && !j.behind && !f.awaitsHeaders()) || now-j.since > noProgress
}

// awaitsHeaders reports whether a connected peer claims a tip that we do not know and that has more work than ours.
// Until its headers arrive, the node cannot determine how far it is behind.
func (f *fetcher) awaitsHeaders() bool {
	return slices.ContainsFunc(f.peersByName(), func(p *peer) bool {
		return p.claimsMoreWork(f.branches.tipEntry()) && f.tree.m[p.tip] == nil
	})
}
