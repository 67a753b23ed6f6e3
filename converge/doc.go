// Package converge computes how many confirmations a transaction has on each peer, and how likely it is to be
// reversed.
//
// Each peer regularly claims which block is its tip. With this claim and its own header tree, a node computes the
// confirmations on the peer without asking it. All commands, RPC methods and web pages use this package's definition
// of confirmations.
//
// # Parts
//
// This package computes depths and risks. Its subpackages judge them, and are as free of clocks and I/O:
//
//	txstate    the state of a payment on one node, the sentence that describes it, and its fee
//	census     a record of each other node: its last tip, its hash rate, and whether it is connected, silent, gone
//	           or dismissed
//	neighbour  the user's other nodes as one value: the state of each folder, its relation to this node, and its
//	           chain
//	verdict    whether a payment is confirmed, final or ruled out, given all that a node knows; its risk, or why
//	           that is unknown
//	stall      why nothing is happening: the main cause, and the commands that remove it
package converge
