package netsync

import (
	"cmp"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// claimWatch detects a connection that carries no gossip, whatever the cause. Every node claims its tip at least every
// claimEvery, so a peer whose claims stop may be on another branch without our noticing.
type claimWatch struct {
	since   chain.Time // when the peer's last claim arrived, or when it connected
	claimed bool       // whether a claim has arrived in this session
	answers int        // number of requests for its tip that the peer has answered since
	polling bool       // whether a request for the peer's tip is in flight
}

// recordClaimArrival records that gossip has delivered a claim by the given author.
func (m *Machine) recordClaimArrival(now chain.Time, author node.Peer) {
	if s := m.sessions[author]; s != nil {
		s.claims.since, s.claims.claimed, s.claims.answers = now, true, 0
		delete(m.patience, author)
	}
}

// claimSilenceDuration returns how long the peer has made no claim, beyond the time that the link needs.
func (m *Machine) claimSilenceDuration(now chain.Time, p node.Peer, s *session) chain.Time {
	return now - s.claims.since - 2*m.roundTrip(p)
}

// expectsClaims reports whether the peer's silence is a fault. A peer that has dialled us and never claims a tip may be
// a client that only sends requests, and would not return after a disconnection.
func (m *Machine) expectsClaims(p node.Peer, s *session) bool {
	return s.claims.claimed || m.cfg.Outbound == nil || m.cfg.Outbound(p)
}

// monitorPeerSilence checks a peer's claims for as long as the session lasts.
func (m *Machine) monitorPeerSilence(now chain.Time, p node.Peer, s *session) {
	if m.sessions[p] != s {
		return
	}
	silence, patience := m.claimSilenceDuration(now, p, s), cmp.Or(m.patience[p], reconnectAfter)
	// If the peer does not answer either, the link is probably down, and the driver notices that first.
	stuck := silence >= patience && (s.claims.answers > 1 || silence > timeouts.LocalSilence()+pollAfter)
	switch {
	case stuck && m.expectsClaims(p, s):
		if len(m.patience) >= maxClaims || m.patience == nil {
			m.patience = map[node.Peer]chain.Time{}
		}
		m.patience[p] = min(2*patience, reconnectLongest)
		m.addAction(Reconnect{p})
	case silence >= pollAfter && s.greeted && !s.claims.polling:
		m.pollTip(now, p, s)
	}
	m.scheduleAfter(max(pollAfter-silence, pollEvery), func(now chain.Time) { m.monitorPeerSilence(now, p, s) })
}

// pollTip asks a peer for its tip with a hello. The hello has no time, because the link may be cut, and the peer would
// mistake the delay for a difference between the clocks.
func (m *Machine) pollTip(now chain.Time, p node.Peer, s *session) {
	q := node.Request{Want: node.WantHello, Hello: m.speaker.OurHello(now)}
	q.Hello.Time, s.claims.polling = 0, true
	m.sendWithRepeats(now, &Ask{To: p, Request: q, read: func(_ Checker, got node.Answer, err error) Step {
		return Step{func(now chain.Time) {
			s.claims.polling = false
			if err != nil {
				m.blameIfProtocolError(p, err)
			} else if m.sessions[p] == s {
				m.passPolledTip(now, p, s, got.Hello)
			}
		}}
	}})
}

// passPolledTip passes the tip in a peer's hello to the player, as if gossip had delivered it.
func (m *Machine) passPolledTip(now chain.Time, p node.Peer, s *session, h node.Hello) {
	s.claims.answers++
	h.Tip.Peer = p
	m.callPlayer(now, func(pl node.Behaviour) (node.Outcome, error) { return pl.Tip(now, p, h.Tip) })
	if m.expectsClaims(p, s) {
		m.node.Missed(now, p) // the peer's transactions do not arrive either
	}
}

// SilentPeers returns the peers that answer requests, but whose tip claims have stopped arriving by gossip. It requires
// Config.WatchClaims.
func (m *Machine) SilentPeers(now chain.Time) (silent []node.Peer) {
	for _, p := range m.peers() {
		s := m.sessions[p]
		if m.cfg.WatchClaims && s.claims.answers > 0 && m.claimSilenceDuration(now, p, s) >= pollAfter+pollEvery && m.expectsClaims(p, s) {
			silent = append(silent, p)
		}
	}
	return silent
}
