package p2p

// Limits on the memory and processor time that peers can use. Limits on chain data are in package node.
const (
	maxOutbound           = 8    // maximum number of outbound peers chosen from the address book
	maxOutboundNamedRange = 4    // how many of those may be in the address range of a persistent peer; other ranges get one
	maxConnsEach          = 3    // maximum number of connections per peer
	maxRemembered         = 1000 // maximum number of addresses in the address book
	maxHearsay            = 500  // maximum number of addresses that we know only from other peers
	maxAddrsEach          = 8    // maximum number of addresses accepted for one peer from one report
	maxHearsayFails       = 3    // number of failed dials after which an address is deleted, if we never reached a peer there

	maxFaulty = 1024 // maximum number of peers whose faults are remembered
	maxBans   = 1024 // maximum number of bans
)

// Limits on requests and answers.
const (
	// maximum number of requests that we serve at a time, for all peers together; servedEach is added for every peer that
	// Config.MaxPeers allows
	maxServed = 128

	servedEach    = 4  // added to maxServed for every peer that Config.MaxPeers allows
	maxServedEach = 16 // maximum number of requests that we serve at a time for one peer

	// maximum number of our unanswered requests to one peer; below maxServedEach, because the peer counts a request as
	// open until shortly after we receive the answer; see errPeerBusy for the cases in which this margin is too small
	maxAsksEach = 12

	// maximum total size in bytes of the large answers that we are sending; the same limit applies to those that we are
	// receiving
	maxFlight = 128 << 20

	// bytes in flight for one peer, from which the limits of libp2p's resource manager are computed; enough for four of
	// the largest answers
	maxFlightEach = 24 << 20

	smallAnswer = 256 << 10 // answers of up to this many bytes do not count towards maxFlight
	maxRequest  = 256 << 10 // maximum size of a request in bytes
	maxHello    = 1 << 10   // maximum size of a hello in bytes
	maxVotes    = 512 << 10 // maximum size in bytes of an answer with votes

	// an answer with mempool transactions ends once it reaches this size in bytes; its last transaction may exceed it by
	// up to the size of a block
	maxPoolTxs = 2 << 20
)

// Rate limit for each peer, in microseconds of processor time.
const (
	costRate     = 200_000 // budget per second: a fifth of a core
	costBurst    = 2 * costRate
	bytesPerRead = 4 << 10  // a read of this many bytes or more is charged as several reads
	bytesPerWork = 16 << 10 // a peer is charged 10 µs per this many bytes of an answer
	bytesPerPart = 4 << 10  // a peer is charged another 10 µs per this many bytes of block bodies that were decoded for an answer
)

// Limits on gossip.
const (
	maxGossip = 512 << 10 // maximum size of a message in bytes

	// maximum number of messages in the queue of each peer, and in the validation queue; libp2p silently drops messages
	// beyond it, and its default of 32 is too low
	gossipQueue = 512

	txsAtOnce    = 512 // maximum number of transactions that are validated at the same time
	blocksAtOnce = 64
	tipsAtOnce   = 256
	votesAtOnce  = 256

	maxGossipVotes = 20 << 10 // maximum size in bytes of a proposal or vote; enough for two links with the votes of chain.MaxValidators
	maxClaimers    = 256      // maximum number of peers whose tip claims are accepted
)
