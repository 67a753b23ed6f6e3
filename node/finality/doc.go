// Package finality lets a fixed committee of validators declare blocks final. It runs Streamlet (Chan and Shi, 2020)
// over links, each of which names a block of the proof-of-work chain.
//
// There is only one kind of message: a list of links, each with some votes. A proposal, a vote, the answer to a node
// that was away, a proof of finality and the evidence against a traitor are all such lists, and Gadget.Hear merges
// them all in the same way. Safety depends neither on clocks nor on the order of messages.
//
// The package starts no goroutines and reads no clock. Package netsync drives it. The voting rule is in vote.go, and
// the rule that makes a block final is in proof.go. guard.go protects a validator that has lost its votes.
package finality
