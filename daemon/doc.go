// Package daemon runs a node. It connects a node.Node to the network, the disk, the miner and the RPC server.
//
// Only the event loop, which is a single goroutine, accesses the node. Other goroutines send functions to the loop,
// and carry out the resulting actions. The loop itself never publishes messages and never waits for a peer. A function
// that it runs gets a View, which reads even during a commit or a long reorganisation, or a Turn, which can write and
// waits for them.
//
// The loop and the parts with their own state are packages below internal, which open.go connects. This package keeps
// the code that needs most of them: the handlers for peers, the admission of payments, mining and the RPC backend.
// gate.go decides whether the node may make a block.
//
// # Parts
//
// Begin with open.go and the first of these:
//
//	internal/eventloop     the loop, its clock, and its commits
//	internal/savedpool     the mempool and the user's payments on disk; a slot is a database value with such
//	                       payments
//	internal/conflicts     searches all branches for a payment and its rivals
//	internal/censuskeeper  sends, receives and saves the census
//	internal/offer         the signed addresses at which the nodes of a class want to be paid, and which peer still
//	                       lacks them
//	internal/offerkeeper   signs, verifies and sends these offers
//	internal/automine      blocks after each payment, or at an interval, for tests
//
// These let users watch the node:
//
//	internal/activitylog   the log's lines about blocks and payments
//	internal/ownblocks     which of the node's own blocks are on the best chain
//	internal/timeline      arrivals and changes of tips
//	internal/reorglog      past reorganisations
//	internal/events        the events of /events
//	internal/metrics       metrics for Prometheus
//	history                the format of recorded histories, which the lab judges
//	recorder               records the node's history
//
// These are helpers of the others:
//
//	internal/rpcvalue      conversions for RPC results
//	internal/chansync      signals and semaphores
package daemon
