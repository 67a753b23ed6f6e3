package node

import "cairn/chain"

// A fetcher decides which peer to ask for which headers, bodies and transactions, and when to ask again. Only it
// creates an Ask. It reads the header tree, but can neither move the tip nor reach the mempool: the Node passes the
// answers to the blockchain and to payments, and reports the results to the fetcher.
//
// A node catches up with a peer in five steps:
//
//  1. acceptClaim records which tip the peer claims (fetcher_claims.go). If the tree lacks that tip, askHeaders
//     requests the headers that lead to it (fetcher_headers.go).
//  2. screenHeaders selects the headers of the answer that may enter the tree, and the Node adds them.
//     continueAfterHeaders then requests the next ones, unless they are too far ahead of their bodies.
//  3. requestBodies requests the missing bodies, oldest first (fetcher_bodies.go). It spreads them over all peers that
//     have them, and faster peers get more (fetcher_window.go).
//  4. The Node passes each body to the blockchain, which moves the tip, and step 3 is repeated. If a request fails,
//     handleFailure turns to another peer, with growing delays.
//  5. Once the node has caught up (fetcher_initialsync.go), pollMempools asks the peers for their unconfirmed
//     transactions (fetcher_mempool.go).
//
// Answers can be lost, so each Tick calls expire and requestDue, which resume these steps. Two cases take another way.
// If a branch has less work than ours for more than one answer, step 2 downloads its headers twice
// (fetcher_longbranch.go). A newly announced block needs only the transactions that the mempool lacks
// (fetcher_partial.go).
//
// Other types neither read nor change the fields, including those of a peer and of a tree entry's delivery.
//
// Between two calls of a Node, these invariants hold:
//
//   - requested contains exactly those entries of the tree whose askedAt is not 0.
//   - Each block in partial is also in requested.
//   - connectedPeers is nil, or lists exactly the connected peers.
type fetcher struct {
	tree     *tree
	branches branches
	params   *chain.Params
	limits   *limits

	peers          map[Peer]*peer
	connectedPeers []*peer    // connected peers, sorted by name; nil if the list must be rebuilt
	peersDue       chain.Time // when Tick must next process the peers; 0 if this must be computed again
	claimsDue      chain.Time // when the next claim may expire; 0 if this must be computed again, because a claim has arrived
	suspended      bool       // see Node.SuspendPolls
	omitted        []*entry   // see Node.SuspendRetries

	sync           initialSync
	longBranches   map[Peer]*longBranch // long branches whose headers are being downloaded in two passes; usually nil
	parentsAskedAt chain.Time           // when peers were last asked for the missing parents of blocks from our own users

	paths       map[chain.Hash][]*entry // first incomplete blocks of each branch, oldest first; keyed by the head of the branch
	requested   map[chain.Hash]*entry   // entries whose body or missing transactions are being requested
	partial     map[chain.Hash]*partial
	typicalSize int  // moving average of the size of block bodies, in bytes
	slowLink    bool // see Node.Interrupted

	poolEvery chain.Time      // see Config.PoolEvery
	look      func(Peer) bool // see Config.Look
}

func newFetcher(cfg *Config, t *tree, b branches) fetcher {
	return fetcher{
		tree: t, branches: b, params: cfg.Params, limits: cfg.limits,
		peers: map[Peer]*peer{}, typicalSize: cfg.Params.MaxBlock, poolEvery: cfg.PoolEvery, look: cfg.Look,
	}
}

// branches is what a fetcher needs from the blockchain. Only discardIfTooFarBehind changes it.
type branches interface {
	tipEntry() *entry
	heaviestHeader() *entry
	highestWinningHeader() (height uint64, found bool)
	locator(*entry) ([]chain.Hash, error)

	isBranchWorthFetching(chain.Work) bool
	isHeaderTimeAllowed(now chain.Time, h chain.Header) bool
	wantsBodies(*entry) bool
	discardIfTooFarBehind(*entry)

	containsFinalBlock(*entry) bool
	pendingFinalBlock() chain.Hash
	isFetchingFinalBlock() bool
	lacksFinalHeader() bool
}

const (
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
)

// expire ends the claims, the requests and the initial sync if their time is up.
func (f *fetcher) expire(now chain.Time) {
	f.expireTipClaims(now)
	f.failOverdueRequests(now)
	f.updateInitialSync(now)
}

// requestDue makes the periodic requests, and those that a backoff, a limit or a lost answer has delayed.
func (f *fetcher) requestDue(now chain.Time, orphans []incomingBlock, out *Outcome) error {
	f.pollMempools(now, out)
	if now-f.parentsAskedAt > parentEvery {
		f.scheduleParentRequests(now, orphans)
	}
	if err := f.continueLongBranches(now, out); err != nil {
		return err
	}
	if err := f.askClaimedHeaders(now, out); err != nil {
		return err
	}
	if err := f.askSideBranchHeaders(now, out); err != nil {
		return err
	}
	return f.requestBodies(now, out)
}
