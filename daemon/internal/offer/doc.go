// Package offer spreads the addresses at which the nodes of a class want to be paid.
//
// An Offer is signed with its author's node key, so a relay cannot change it. A Table holds the newest offer of each
// node, and sends each peer those that it lacks. Nothing is repeated or saved: an idle network sends no offers, and a
// node that starts gets them from its peers.
package offer
