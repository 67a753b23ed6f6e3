package netsync

import (
	"cairn/node"
	"cairn/node/timeouts"
)

// Limits on requests.
const (
	maxActive  = 12   // maximum number of requests in flight to one peer
	maxWaiting = 1024 // maximum number of requests queued for one peer
)

// Limits on the repetition of requests. Times are in milliseconds.
const (
	firstTimeout    = 250   // time after which a request is repeated if the round trip has not been measured yet
	shortestTimeout = 100   // minimum time after which a request is repeated
	mostMargin      = 1_000 // maximum time by which a reply may exceed the usual round trip
	// minimum time by which a reply may exceed the usual round trip; peers send a receipt if they need half as long to
	// answer
	leastMargin = 50
	repeatFor   = 4     // number of timeouts after which a request is no longer repeated
	missedEvery = 2_000 // minimum interval between comparisons of mempools that losses cause, for all peers together

	lossyFor = timeouts.LossMemory

	outdatedFactor = 4 // factor by which a link must have become faster before earlier round trips are discarded

	maxOverlap   = 3     // maximum number of repeats of a request per timeout
	claimRepeats = 3     // number of times that a claim about a new tip is repeated while messages get lost
	probeBudget  = 24    // number of repeats that a peer can draw if no messages are known to get lost
	repeatBudget = 256   // number of repeats that a peer can draw otherwise; a repeat that helps restores the budget
	refillEvery  = 2_000 // interval at which a used budget regains one repeat

	packetSize   = 1_500 // up to this many bytes arrive together, and take no measurable time to transmit
	slowestPerKB = 1_000 // longer times for the transmission of 1,000 bytes are measured as this
)

// Limits on compact blocks, and on tip claims that arrive before their compact block.
const (
	maxReads     = 2   // maximum number of compact blocks that are compared with the mempool at the same time
	maxInquiries = 16  // maximum number of compact blocks that wait for an answer from their sender
	maxFew       = 128 // if a compact block lacks more transactions than this, the ids of all its transactions are requested first

	heldPerSignature = 512 // comparing a compact block with this many mempool transactions costs as much as verifying one signature
	heldPerName      = 4   // comparing a compact block with this many mempool transactions costs as much as handling one of its short ids
	lookups          = 16  // this many look-ups in the transaction index cost as much as verifying one signature

	// minimum number of recently confirmed transactions to compare with a compact block, because competing blocks mostly
	// contain the same transactions
	extraConfirmed = 64

	maxClaims = 128 // maximum number of tip claims that wait for their compact block
)

// Limits on blocks whose transactions are downloaded from several peers.
const (
	// maximum number of blocks that are downloaded from several peers at the same time; further ones are requested from a
	// single peer
	maxDownloads = 4
	maxSources   = 8   // maximum number of peers from which parts of one block are requested
	maxKept      = 2   // number of complete blocks that are kept for peers that are still downloading them
	maxListed    = 256 // maximum number of transactions in one request
	maxShared    = 128 // maximum number of transactions in one answer
	maxAsked     = 3   // maximum number of requests in flight for the same transaction
	maxEmpty     = 30  // number of consecutive empty answers after which a peer is no longer asked
)

// Limits on the transactions of one peer that may have overtaken a block or a parent.
const (
	maxEarlyTxs  = 2048  // maximum number of remembered ids
	earlyTxsWait = 1_000 // time in milliseconds in which they may enter the mempool without a request
)

// maxDownloadedTxs is the number of ids from one peer's short answers beyond which they are forgotten. A peer lists at
// most that many.
const maxDownloadedTxs = node.MaxPoolIDs

// largeNetwork is the number of other nodes from which on distant nodes receive only some of our tip claims.
const largeNetwork = 12

// lossyRelayEvery is the interval in milliseconds at which distant nodes then receive our claims while messages get
// lost. It must not be much shorter, because an overloaded network also seems to lose messages.
const lossyRelayEvery = 4_000

// Delays and timeouts in milliseconds.
const (
	helloAgain   = 1_000 // initial delay before a failed hello is repeated; doubles with each failure
	helloLongest = 8_000 // maximum delay before a failed hello is repeated

	claimEvery = timeouts.Claim // interval between claims of an unchanged tip
	claimPause = 1_000          // minimum interval between claims
	// delay between a change of our tip and our claim about it; peers that receive the claim before the block would
	// request headers
	claimDelay = 50

	pollAfter        = timeouts.ClaimPoll      // time without a claim from a peer after which we ask it for its tip
	pollEvery        = 4_000                   // interval at which we ask again
	reconnectAfter   = timeouts.ClaimReconnect // time without a claim from a peer after which we reconnect; doubles if that does not help
	reconnectLongest = 600_000                 // maximum of that time

	briefLimit   = 500    // how long a peer's claim about its tip is held back until the tip's compact block arrives
	hearingLimit = 2_000  // how long the claim is held back while the compact block, once it has arrived, is being checked
	gossipLimit  = 30_000 // timeout for an answer that is needed to judge a gossip message

	downloadLimit = 30_000 // timeout for a whole block
	shareLimit    = 500    // how long a peer's request waits for the first of its transactions to arrive
	emptyPause    = 100    // delay before a peer that sent an empty answer is asked again
)
