package netsync

import (
	"errors"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// session is one connection to a peer. Answers from an earlier session are ignored.
type session struct {
	number  int
	settled bool       // whether the peer receives our gossip
	greeted bool       // whether the peer has answered our first hello
	wait    chain.Time // delay before the hello is repeated if it fails
	link    link
	claims  claimWatch
	early   *earlyTxs  // nil if there are none
	tip     claimedTip // its latest claim or, while it is not on our best chain, the first such claim

	downloaded  downloadedTxs
	awaitsVotes bool // whether a request for votes is in flight, or its answer is being verified
}

// Joined starts the handshake with a peer. It must be called when the peer has connected.
func (m *Machine) Joined(now chain.Time, p node.Peer) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) { m.startSession(now, p, false) }})
}

// Met combines Joined and Settled, for a peer that receives our gossip from the start.
func (m *Machine) Met(now chain.Time, p node.Peer) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) { m.startSession(now, p, true) }})
}

func (m *Machine) startSession(now chain.Time, p node.Peer, settled bool) {
	m.visits++
	s := &session{number: m.visits, settled: settled, wait: helloAgain}
	m.sessions[p] = s
	m.sendHello(now, p, s)
	if m.cfg.WatchClaims {
		s.claims.since = now
		m.monitorPeerSilence(now, p, s)
	}
}

// Settled repeats the handshake with a peer, because the peer has missed all gossip since the first hello. It must be
// called when the peer starts to receive our gossip.
func (m *Machine) Settled(now chain.Time, p node.Peer) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) {
		s := m.sessions[p]
		if s == nil || s.settled {
			return
		}
		s.settled = true
		if s.greeted {
			m.sendHello(now, p, s)
		}
	}})
}

// Greet repeats the handshake with all peers. Call it after our clock was set, because the handshake compares our
// clock with theirs.
func (m *Machine) Greet(now chain.Time) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) {
		for _, p := range m.peers() {
			m.sendHello(now, p, m.sessions[p])
		}
	}})
}

// Left ends the session with a peer. It must be called when the peer has disconnected.
func (m *Machine) Left(now chain.Time, p node.Peer) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) {
		delete(m.sessions, p)
		m.player.Left(now, p)
	}})
}

// Missed makes the node request a peer's mempool earlier than planned. It must be called when transactions from the
// peer were dropped unread.
func (m *Machine) Missed(now chain.Time, p node.Peer) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) { m.node.Missed(now, p) }})
}

// Session returns the number of the current session with a peer, or 0 if the peer is not connected. It also reports
// whether the peer receives our gossip.
func (m *Machine) Session(p node.Peer) (number int, settled bool) {
	if s := m.sessions[p]; s != nil {
		return s.number, s.settled
	}
	return 0, false
}

// sendHello sends a hello, and repeats it until the peer answers. The node sends no other requests to a peer until
// then.
func (m *Machine) sendHello(now chain.Time, p node.Peer, s *session) {
	last := s.settled
	q := node.Request{Want: node.WantHello, Hello: m.speaker.OurHello(now)}
	m.sendWithRepeats(now, &Ask{To: p, Request: q, read: func(_ Checker, got node.Answer, err error) Step {
		return Step{func(now chain.Time) {
			switch {
			case err != nil:
				m.helloFailed(p, s, err)
			case m.sessions[p] == s: // an answer for an earlier session is ignored, because the peer has disconnected since
				m.handleHello(now, p, s, got.Hello, last)
			}
		}}
	}})
}

func (m *Machine) helloFailed(p node.Peer, s *session, err error) {
	m.blameIfProtocolError(p, err)
	m.addAction(Note{"the handshake failed", p, err})
	m.scheduleAfter(s.wait, func(now chain.Time) {
		if m.sessions[p] == s {
			m.sendHello(now, p, s)
		}
	})
	s.wait = min(2*s.wait, helloLongest)
}

func (m *Machine) handleHello(now chain.Time, p node.Peer, s *session, h node.Hello, last bool) {
	heard := false
	out := m.callPlayer(now, func(pl node.Behaviour) (node.Outcome, error) {
		heard = true
		out, err := pl.Hello(now, p, h)
		if m.cfg.Outbound == nil || m.cfg.Outbound(p) {
			m.node.Chose(p)
		}
		return out, err
	})
	if !heard { // if the disk is full, callPlayer returns without running the function above
		m.helloFailed(p, s, out.Why)
		return
	}
	if out.Disposition == node.Reject {
		m.addAction(Disconnect{p, out.Why})
	}
	m.watchPeerReorg(now, p, h.Tip)
	s.greeted, s.wait = true, helloAgain
	if s.settled && !last {
		m.sendHello(now, p, s)
	}
}

// blameIfProtocolError blames a peer if err means that its answer violates the protocol. Timeouts and broken
// connections are not the peer's fault.
func (m *Machine) blameIfProtocolError(p node.Peer, err error) {
	if breach, ok := errors.AsType[*ProtocolError](err); ok {
		m.blame(p, breach.Err)
	}
}

// peers returns the connected peers, starting with the one that connected first.
func (m *Machine) peers() []node.Peer {
	return slices.SortedFunc(maps.Keys(m.sessions), func(a, b node.Peer) int { return m.sessions[a].number - m.sessions[b].number })
}
