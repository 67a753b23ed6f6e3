// Package ownblocks follows the blocks that a node has made since its start, through all reorganisations.
//
// A block is the node's own if it has entered through the built-in miner, the Stratum server or RPC. The block itself
// does not show that: other miners may pay the same address, and external miners build their own coinbases.
//
// account.go follows the commits. heights.go and recentids.go are its two tables, which take a byte for four blocks of
// the best chain, and a bounded amount of memory for all others.
package ownblocks
