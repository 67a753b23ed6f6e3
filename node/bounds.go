package node

// Limits on what a node stores and requests.
const (
	window       = 2016    // number of heights below the tip whose entries are kept in memory
	maxBehind    = 288     // branches are ignored if they are behind the tip by more than the work of this many blocks
	maxOrphanTxs = 128     // maximum number of orphan transactions, which spend unknown coins
	maxEntries   = 1 << 18 // maximum number of tree entries in memory
	// The download of a heavier branch's headers pauses once they are this many blocks ahead of the bodies. The lead can
	// still grow, because a peer's new blocks and tip claims cause further requests.
	maxAhead     = 1 << 15
	maxHeldBytes = 64 << 20 // maximum total size in bytes of the bodies in memory whose parent's body is missing
	maxSide      = 1 << 30  // maximum total size in bytes of side branch bodies stored since the start
	maxInFlight  = 256      // maximum number of bodies requested at a time; lower if they are large
	// once more than this many requests for the first missing body of a branch have failed, later bodies are not requested
	severalTries = 3
	maxPerPeer   = 256 // maximum number of bodies requested from one peer at a time
	minBatch     = 16  // number of bodies that one request may always contain, even if they are large
	maxLeft      = 16  // maximum number of abandoned branches whose tips will be announced again
	// maximum number of peers whose claims are stored; also limits the list of peers that failed to send a block's body
	maxClaims = 256
	maxReorgs = 256     // maximum number of reorgs that are remembered; default of Config.Reorgs
	maxFates  = 10_000  // maximum number of transactions in remembered reorgs; default of Config.Fates
	maxSights = 1 << 15 // maximum number of transactions and blocks whose first arrival is remembered; default of Config.Sights

	maxOrphans = 256 // maximum number of queued orphan blocks; also limits the blocks with a timestamp in the future
	// maximum total size in bytes of the queued orphan blocks; also limits the blocks with a timestamp in the future
	maxOrphanBytes = 16 << 20
	maxPath        = 8 * maxInFlight // maximum number of missing blocks cached for each branch
	// a cached list of mempool ids is reused for 1 ms per this many ids; creating the list takes about a fiftieth of that
	// time
	listedPerMilli = 50
	walkedPerMilli = 1000    // the cached list of side branch tips is reused for 1 ms per this many tree entries in memory
	maxWalk        = 1 << 14 // maximum number of steps on side branches that one walk may take to answer a request for headers
	// maximum number of cached skips, which are jumps across many blocks of a side branch; default of Config.Skips
	maxSkips   = 1 << 16
	maxPoolTxs = 2 << 20 // maximum size in bytes of an answer to WantPoolTxs, not counting its last transaction

	maxKeptBytes = 8 << 20 // size of the own payments outside the mempool at which long reorgs add no more to them
	maxPayable   = 1 << 18 // maximum number of payments whose descendants Reorg.NoRoom counts
)

// limits contains the limits that only very long forks reach, so that tests can lower them.
type limits struct {
	entries      int    // maximum number of tree entries in memory
	fullAnswer   int    // number of headers in an answer from which on the peer probably has more
	headersAhead uint64 // lead of a heavier branch's headers over its bodies at which their download pauses

	shortBlocks uint64 // maximum number of blocks that one commit disconnects, and that it connects
	shortBytes  int    // maximum size of the bodies that the node reads from the store for one commit
	settled     int    // number of blocks above a payment from which on the driver may have called Forget for it
	stride      uint64 // maximum number of blocks in one commit of a long reorg
	strideBytes int    // size of the bodies at which such a commit is full

	listed       int // maximum number of blocks that a Reorg lists for each branch
	rescuedBytes int // maximum size of the held payments that one long reorg rescues, and of the other ones
}

var defaultLimits = limits{
	entries: maxEntries, fullAnswer: MaxHeaders, headersAhead: maxAhead,
	shortBlocks: window, shortBytes: 32 << 20, settled: 100, stride: 512, strideBytes: 4 << 20,
	listed: 10_000, rescuedBytes: 2 << 20,
}

func (l *limits) fillsStride(blocks, bytes int) bool {
	return uint64(blocks) >= l.stride || bytes >= l.strideBytes
}
