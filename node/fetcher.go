package node

import "cairn/chain"

// A fetcher decides which peer to ask for which headers and bodies, and when to ask again. It reads the header tree,
// but can neither move the tip nor reach the mempool.
//
// Between two calls of a Node, these invariants hold:
//
//   - requested contains exactly those entries of the tree whose askedAt is not 0.
//   - Each block in partial is also in requested.
//   - connectedPeers is nil, or lists exactly the connected peers.
type fetcher struct {
	tree     *tree
	branches branches

	peers          map[Peer]*peer
	connectedPeers []*peer    // connected peers, sorted by name; nil if the list must be rebuilt
	peersDue       chain.Time // when Tick must next process the peers; 0 if this must be computed again
	claimsDue      chain.Time // when the next claim may expire; 0 if this must be computed again, because a claim has arrived
	suspended      bool       // see SuspendPolls
	omitted        []*entry   // see SuspendRetries

	longBranches map[Peer]*longBranch // long branches whose headers are being downloaded in two passes; usually nil

	paths       map[chain.Hash][]*entry // first incomplete blocks of each branch, oldest first; keyed by the head of the branch
	requested   map[chain.Hash]*entry   // entries whose body or missing transactions are being requested
	partial     map[chain.Hash]*partial
	typicalSize int  // moving average of the size of block bodies, in bytes
	slowLink    bool // see Node.Interrupted
}

func newFetcher(t *tree, b branches, maxBlock int) fetcher {
	return fetcher{tree: t, branches: b, peers: map[Peer]*peer{}, typicalSize: maxBlock}
}

// branches is what a fetcher needs to know about the blockchain.
type branches interface {
	best() chain.State
	heaviestHeader() *entry
	locator(*entry) ([]chain.Hash, error)
	wantsBodies(*entry) bool
	isFetchingFinalBlock() bool
}

const (
	claimLife  = 60_000 // time in milliseconds after which a claim expires
	headerWait = 10_000 // timeout in milliseconds of a request for headers
	bodyWait   = 70_000 // timeout in milliseconds of a request for a body
	maxBackoff = 60_000 // maximum delay in milliseconds between attempts, after repeated failures of a peer or of a request
	// initial interval in milliseconds between early retries, which request a body again because a peer announced the
	// block; doubles with each retry
	firstEarlyRetry = 125
	maxEarlyRetry   = 8_000   // maximum interval in milliseconds between early retries
	fullWait        = 5_000   // time in milliseconds before a body that was dropped for lack of room is requested again
	maxSkew         = 1 << 42 // maximum clock offset in milliseconds; larger ones are truncated
	parentEvery     = 60_000  // interval in milliseconds at which peers are asked for the missing parents of blocks from our own users
	poolSoon        = 2_000   // time in milliseconds between a peer's hello and the second request for its mempool
	// minimum time in milliseconds between requests for a peer's mempool after transactions from that peer were dropped
	poolAgain = 5_000
)

// nextDue returns when Tick must next process the peers or their claims.
func (f *fetcher) nextDue(now chain.Time, tip *entry) chain.Time {
	switch {
	case f.peersDue <= now || f.claimsDue != 0 && f.claimsDue <= now:
		f.peersDue, f.claimsDue = f.nextPeerDeadlines(now, tip)
	case f.claimsDue == 0:
		f.claimsDue = now + claimLife
	}
	if f.suspended {
		return f.peersDue
	}
	return min(f.peersDue, f.claimsDue)
}

// nextPeerDeadlines returns when Tick must next process the peers, and when the next of their claims may expire.
func (f *fetcher) nextPeerDeadlines(now chain.Time, tip *entry) (peers, claims chain.Time) {
	peers, claims = never, never
	for _, p := range f.peers {
		if len(p.branchEnds) > 0 {
			return 0, now + claimLife
		}
		if p.claimsMoreWork(tip) && f.tree.m[p.tip] == nil {
			peers = min(peers, p.pausedUntil)
		}
		if p.seen != 0 {
			claims = now + claimLife
		}
		if p.connected && !f.suspended {
			peers = min(peers, p.nextPoolLook)
		}
	}
	return peers, claims
}

// recheckPeers makes the next Tick process the peers, because one of them may have something to fetch.
func (f *fetcher) recheckPeers() { f.peersDue = 0 }
