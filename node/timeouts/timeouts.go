// Package timeouts defines how long a node waits for a peer. Real and simulated nodes use the same values. All times
// are in milliseconds.
package timeouts

import "cairn/chain"

const (
	// LongestRoundTrip is the round trip of the slowest link that nodes support. Timeouts grow no further beyond it.
	LongestRoundTrip chain.Time = 8_000

	// Connect is the time for a peer's computer to accept a TCP connection.
	Connect = LongestRoundTrip

	// Handshake is the time for encrypting an accepted connection. That takes up to three round trips, and more if
	// packets get lost.
	Handshake = 5 * LongestRoundTrip

	// Ping is the interval at which nodes measure the round trip.
	Ping chain.Time = 5_000

	// ShortestReply is the timeout for a reply on a fast link.
	ShortestReply chain.Time = 5_000

	// PoolPoll is the interval at which a node requests the ids in each peer's mempool, unless it is configured.
	PoolPoll chain.Time = 30_000

	// LossMemory is the time for which a node expects further losses after a lost message.
	LossMemory chain.Time = 120_000

	// ClockJump is the smallest change of the machine's clock after which a node repeats its handshakes.
	ClockJump chain.Time = 1_000
)

// Reply returns the timeout for the first byte of a reply. It leaves time to repeat a lost request.
func Reply(roundTrip chain.Time) chain.Time {
	return max(ShortestReply, 4*min(roundTrip, LongestRoundTrip))
}

// Silence returns how long a connection may carry nothing from the peer before it is closed.
func Silence(roundTrip chain.Time) chain.Time { return Ping + Reply(roundTrip) }

// LocalSilence replaces Silence between processes on one computer, as in a lab. Such a connection cannot break
// unnoticed, so a new one would not help: the peer is paused or busy, or the lab holds its messages back.
func LocalSilence() chain.Time { return Silence(LongestRoundTrip) }

// Limits on a peer that violates the protocol.
const (
	// MaxFaults is the number of faults after which a peer is banned.
	MaxFaults = 5

	// FaultHalfLife is the time in which a peer's number of faults halves.
	FaultHalfLife chain.Time = 600_000

	// Cooldown is the duration of a persistent peer's ban.
	Cooldown chain.Time = 60_000
)

// Limits on the age of a node's claim about its tip.
const (
	// Claim is the interval at which a node repeats the claim of an unchanged tip.
	Claim chain.Time = 10_000

	// ClaimPoll is the time without a claim after which a peer is asked for its tip.
	ClaimPoll = Claim * 13 / 10

	// ClaimReconnect is the time without a claim after which the connection to a peer is replaced.
	ClaimReconnect = Claim * 5 / 2

	// ClaimFresh is the time without a claim after which a node is silent. It equals converge.Fresh.
	ClaimFresh = 3 * Claim

	// ClaimLife is the time after which a claim expires. Any counter is then accepted, because the author's clock
	// may have been set.
	ClaimLife = 6 * Claim

	// Card is the interval at which a node repeats its card, which states its hash rate.
	Card = 30 * Claim

	// Absence is the running time after which a missing node is forgotten.
	Absence = 180 * Claim

	// Farewell is the time for which peers hand over a node's farewell. It spans the gap between two weekly lessons.
	Farewell chain.Time = 15 * 24 * 3_600_000
)

// FellSilentTogether reports whether the last claims of two nodes, given by their times or their ages, are so close
// that one node may have relayed the claims of the other until it left.
func FellSilentTogether(a, b chain.Time) bool { return max(a-b, b-a) <= ClaimFresh }
