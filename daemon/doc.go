// Package daemon runs a node. It connects a node.Node to the network, the disk, the miner and the RPC server.
//
// Only the event loop, which is a single goroutine, accesses the node. Other goroutines send functions to the loop,
// and carry out the resulting actions. The loop itself never publishes messages and never waits for a peer.
//
// The loop and the parts with their own state are packages below internal, which open.go connects. This package keeps
// the code that needs most of them: the handlers for peers, the admission of payments, mining and the RPC backend.
package daemon
