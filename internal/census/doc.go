// Package census keeps one record for each other node: its last tip, its hash rate, and whether it is connected,
// silent, gone or dismissed. It decides which nodes a verdict must take into account.
//
// A node that has claimed a tip may be extending it even if it falls silent. So its record stays active until the node
// says goodbye, the user dismisses it, or this node has run for timeouts.Absence without it.
//
// Records are state, not events. They are saved, because a restart does not end a partition, and peers hand them over
// as signed reports when they connect. A newcomer thereby learns who is missing, and a returning node who has left.
//
// The driver signs and verifies reports; this package only stores the signatures. Package daemon drives it in real
// time, and package lab/sim in virtual time.
package census
