package node

import (
	"slices"

	"cairn/chain"
	"cairn/node/timeouts"
)

// This file lets a simulator skip the calls of Tick in which the fetcher would do nothing, or nothing new.

// isIdle reports whether the initial sync has ended, and neither a long branch nor a body is being downloaded.
func (f *fetcher) isIdle() bool {
	return f.sync.done && len(f.longBranches) == 0 && len(f.requested) == 0
}

// nextDue returns when Tick must next process the peers or their claims.
func (f *fetcher) nextDue(now chain.Time) chain.Time {
	switch {
	case f.peersDue <= now || f.claimsDue != 0 && f.claimsDue <= now:
		f.peersDue, f.claimsDue = f.nextPeerDeadlines(now)
	case f.claimsDue == 0:
		f.claimsDue = now + timeouts.ClaimLife
	}
	if f.suspended {
		return f.peersDue
	}
	return min(f.peersDue, f.claimsDue)
}

// nextPeerDeadlines returns when Tick must next process the peers, and when the next of their claims may expire.
func (f *fetcher) nextPeerDeadlines(now chain.Time) (peers, claims chain.Time) {
	tip := f.branches.tipEntry()
	peers, claims = never, never
	for _, p := range f.peers {
		if len(p.branchEnds) > 0 {
			return 0, now + timeouts.ClaimLife
		}
		if p.claimsMoreWork(tip) && f.tree.m[p.tip] == nil {
			peers = min(peers, p.pausedUntil)
		}
		if p.seen != 0 {
			claims = now + timeouts.ClaimLife
		}
		if p.connected && !f.suspended {
			peers = min(peers, p.nextPoolLook)
		}
	}
	return peers, claims
}

// recheckPeers makes the next Tick process the peers, because one of them may have something to fetch.
func (f *fetcher) recheckPeers() { f.peersDue = 0 }

// earliestRetry returns when the first backoff ends among the bodies that requestBodies would request.
func (f *fetcher) earliestRetry() chain.Time {
	awaited, err := f.awaitedBodies()
	if err != nil {
		return 0 // the next Tick returns the error
	}
	earliest := never
	for _, e := range awaited {
		if !slices.Contains(f.omitted, e) {
			earliest = min(earliest, e.retry)
		}
	}
	return earliest
}

// awaitedBodies returns the blocks whose bodies requestBodies requests once their backoff has ended.
func (f *fetcher) awaitedBodies() (awaited []*entry, err error) {
	for _, head := range f.tree.heads {
		if !f.branches.wantsBodies(head) {
			continue
		}
		path, err := f.incompletePath(head)
		if err != nil {
			return nil, err
		}
		for _, e := range path[:min(len(path), f.branchRequestLimit(path))] {
			if e.awaitsBody() {
				awaited = append(awaited, e)
			}
		}
	}
	return awaited, nil
}

// suspendPolls implements Node.SuspendPolls.
func (f *fetcher) suspendPolls() {
	if !f.suspended {
		f.suspended = true
		f.recheckPeers()
	}
}

// suspendRetries implements Node.SuspendRetries.
func (f *fetcher) suspendRetries(unavailable func(block chain.Hash) bool) error {
	awaited, err := f.awaitedBodies()
	// after fewer failures, the next one may still change which bodies of the branch are requested
	f.omitted = slices.DeleteFunc(awaited, func(e *entry) bool { return e.failures <= severalTries || !unavailable(e.id()) })
	return err
}

// resumePolls implements Node.ResumePolls.
func (f *fetcher) resumePolls(now chain.Time) {
	f.failOmittedRetries(now)
	f.omitted = nil
	if !f.suspended {
		return
	}
	f.suspended = false
	f.recheckPeers()
	for _, p := range f.peersByName() {
		if p.seen != 0 {
			p.seen = max(p.seen, now)
		}
		if p.nextPoolLook < now {
			p.nextPoolLook = now + f.poolEvery - (now-p.nextPoolLook)%f.poolEvery
		}
	}
}

// failOmittedRetries records the failures of the omitted requests that were due until now, because they decide which
// peer is asked next, when, and for how many bodies. It must be called before a backoff is compared with the time.
func (f *fetcher) failOmittedRetries(now chain.Time) {
	for _, e := range f.omitted {
		for e.awaitsBody() && e.askedAt == 0 && e.retry != 0 && e.retry <= now {
			p := f.choosePeerForBody(e, &requestBatch{})
			if p == nil {
				break
			}
			e.backOff(e.retry, p.name)
			f.shrinkPeerWindow(p.name)
		}
	}
}
