package netsync

import (
	"cairn/chain"
	"cairn/node"
)

// SkipExchange lets a simulator omit a small request whose answer is empty, and would arrive at the given time. With
// Config.Repeat, the only effect of such an exchange is a measurement of the round trip, which SkipExchange records at
// once. It records nothing and returns false if the request would be repeated, or if the early measurement could change
// when other requests are repeated.
//
// Requests that are sent to the peer until the arrival must have the same round trip. The parameter reliable promises
// that neither they nor their replies get lost.
func (m *Machine) SkipExchange(now chain.Time, p node.Peer, arrival chain.Time, reliable bool) bool {
	s := m.sessions[p]
	if s == nil || s.link.copies > 0 || s.link.roundTrip == 0 {
		return false
	}
	measured := s.link
	measured.recordRoundTrip(arrival, now)
	before, after := s.link.replyTimeout(), measured.replyTimeout()
	if arrival-now >= min(before, after) || before != after && !reliable {
		return false
	}
	s.link = measured
	return true
}
