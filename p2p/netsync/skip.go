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
	measured.recordRoundTrip(arrival, now, m.hasRecentLoss(now))
	before, after := s.link.replyTimeout(), measured.replyTimeout()
	if arrival-now >= min(before, after) || before != after && !reliable {
		return false
	}
	s.link = measured
	return true
}

// Suspend lets a simulator omit the periodic claims and requests for mempools, while it knows that they bring no news.
func (m *Machine) Suspend() {
	m.periodic.suspended = true
	m.node.SuspendPolls()
}

// Sleep is like Suspend, for links that may lose messages. The omitted requests would keep revealing such losses, so
// the memory of recent ones does not fade until Resume.
func (m *Machine) Sleep(now chain.Time) {
	m.Suspend()
	m.periodic.lossyLeft = max(m.periodic.lossyLeft, m.lossyUntil-now)
}

// Resume ends the effect of Suspend or Sleep, if any. The next periodic messages are due when they would have been
// without it.
func (m *Machine) Resume(now chain.Time) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) {
		m.node.ResumePolls(now)
		if m.periodic.lapsed != 0 {
			every := m.claimInterval()
			m.repeatTipClaim(every - (now-m.periodic.lapsed)%every)
		}
		m.lossyUntil = max(m.lossyUntil, now+m.periodic.lossyLeft)
		m.periodic = periodicClaims{}
	}})
}

// restAfterOmittedClaim returns how long the last omitted claim would still hold back the next one. It is not positive
// if there is no such claim.
func (m *Machine) restAfterOmittedClaim(now chain.Time) chain.Time {
	if m.periodic.lapsed == 0 {
		return 0
	}
	return claimPause - (now-m.periodic.lapsed)%m.claimInterval()
}

// periodicClaims is the state of Suspend and Sleep.
type periodicClaims struct {
	suspended bool
	lapsed    chain.Time // time of the first omitted claim, after which no timer runs; 0 if there was none
	lossyLeft chain.Time // how long the memory of recent losses had left at the call of Sleep
}
