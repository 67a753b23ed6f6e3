package netsync

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// tipClaims schedules our claims about our tip: one shortly after the tip changes, and then one every ten seconds.
// While messages get lost, the first claim is repeated a few times.
type tipClaims struct {
	soon bool       // whether a claim is scheduled
	rest chain.Time // earliest time at which the next claim may be published
	made int        // number of claims since the tip changed
}

// scheduleNewTipClaim schedules a claim about our new tip. The claim must arrive after the block's announcement.
// Otherwise, peers would request the headers up to the new tip.
func (m *Machine) scheduleNewTipClaim(now chain.Time) {
	m.tip.made = 0
	m.scheduleTipClaim(now)
}

func (m *Machine) scheduleTipClaim(now chain.Time) {
	if !m.tip.soon {
		m.tip.soon = true
		m.scheduleAfter(max(m.tip.rest-now, m.restAfterOmittedClaim(now), 0)+claimDelay, m.publishClaim)
	}
}

func (m *Machine) claimInterval() chain.Time { return cmp.Or(m.cfg.ClaimEvery, claimEvery) }

// repeatTipClaim repeats the claim about our tip after a delay and then periodically, because peers forget old claims.
func (m *Machine) repeatTipClaim(after chain.Time) {
	m.scheduleAfter(after, func(now chain.Time) {
		if m.periodic.suspended {
			m.periodic.lapsed = now
			return
		}
		m.relayed.due = true
		switch {
		case !m.tip.soon && now >= m.tip.rest:
			m.publishClaim(now)
		case m.relayed.outdated:
			m.scheduleTipClaim(now)
		}
		m.repeatTipClaim(m.claimInterval())
	})
}

func (m *Machine) publishClaim(now chain.Time) {
	m.tip = tipClaims{rest: now + claimPause, made: m.tip.made + 1}
	t := m.speaker.OurTip(now)
	m.addAction(PublishTip{t, m.chooseClaimAudience(now, t)})
	if m.hasRecentLoss(now) && m.tip.made <= claimRepeats {
		m.scheduleTipClaim(now)
	}
}

// relayedClaim describes our last claim that was meant for all nodes.
type relayedClaim struct {
	tip      chain.Hash
	height   uint64
	at       chain.Time
	audience int  // number of other nodes that we knew of
	outdated bool // whether we have made a later claim for our peers only
	due      bool // whether the next claim must reach all nodes
}

// chooseClaimAudience decides which nodes need our claim t. In a large network, distant nodes hear from us only every
// claimEvery, as long as we extend the tip that they know: they can then only underestimate our depths. If we leave
// that branch, they must know at once.
func (m *Machine) chooseClaimAudience(now chain.Time, t node.TipClaim) Reach {
	if !m.cfg.LimitReach {
		return AllNow
	}
	id, last := m.node.HeaderID(&t.Header), m.relayed
	ancestor, known := m.node.Ancestor(id, last.height)
	audience := len(m.node.Claims())
	m.relayed = relayedClaim{tip: id, height: t.Height, at: now, audience: audience}
	switch {
	case audience < largeNetwork:
		return AllNow
	case !known || ancestor != last.tip:
		if id != last.tip { // repeat it once, because gossip can miss a node, and a node ignores claims that arrive in a burst
			m.relayed.due = true
			m.scheduleTipClaim(now)
		}
		return AllNow
	case last.due, m.hasRecentLoss(now) && now-last.at >= lossyRelayEvery:
		return AllSoon
	case audience > last.audience: // a new node must hear of us, or it would not miss us
		return AllSoon
	}
	m.relayed = relayedClaim{tip: last.tip, height: last.height, at: last.at, audience: audience, outdated: true}
	return PeersOnly
}

// heldClaim is a peer's tip claim whose compact block has not arrived or is still being validated.
type heldClaim struct {
	*Message
	claim node.TipClaim
}

// GossipTip processes a tip claim. If the claim arrives before the compact block that it refers to, GossipTip waits
// for that block: otherwise the node would download the whole block from one peer. If too many claims are already
// waiting, it processes the claim immediately, so that claims about nonexistent blocks do not delay others.
func (m *Machine) GossipTip(now chain.Time, msg *Message, t node.TipClaim) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) {
		m.recordClaimArrival(now, t.Peer)
		c, id := &heldClaim{msg, t}, m.node.HeaderID(&t.Header)
		if m.node.Holds(id) || m.waits >= maxClaims || m.knowsHeader(id) {
			m.judgeClaim(now, c)
			return
		}
		if m.hasRecentLoss(now) && t.Peer == msg.From && m.hearings[id] == 0 {
			m.processClaimedHeader(now, c, id)
			return
		}
		if m.claims == nil {
			m.claims = map[chain.Hash][]*heldClaim{}
		}
		m.waits++
		m.claims[id] = append(m.claims[id], c)
		if m.hearings[id] > 0 {
			m.scheduleAfter(hearingLimit, func(now chain.Time) { m.processHeldClaim(now, id, c) })
			return
		}
		m.scheduleAfter(briefLimit, func(now chain.Time) {
			if m.hearings[id] == 0 {
				m.processHeldClaim(now, id, c)
				return
			}
			m.scheduleAfter(hearingLimit, func(now chain.Time) { m.processHeldClaim(now, id, c) })
		})
	}})
}

// processClaimedHeader processes a peer's own claim about a block whose compact block was probably lost. If the block's
// parent is known, the header in the claim saves a request for headers.
func (m *Machine) processClaimedHeader(now chain.Time, c *heldClaim, id chain.Hash) {
	if !m.knowsHeader(c.claim.Header.Prev) {
		m.judgeClaim(now, c)
		return
	}
	m.scheduleChecks(func(ck Checker) Step {
		err := ck.Header(c.claim.Header)
		return Step{func(now chain.Time) {
			if err == nil {
				m.passHeaders(now, c.From, []chain.Header{c.claim.Header}, id)
			}
			m.judgeClaim(now, c)
		}}
	})
}

// knowsHeader reports whether the header of a block is known, either in memory or in the store.
func (m *Machine) knowsHeader(id chain.Hash) bool {
	_, known := m.node.Entry(id)
	return known
}

func (m *Machine) judgeClaim(now chain.Time, c *heldClaim) {
	if !c.judged {
		m.reportDisposition(c.Message, m.callPlayer(now, func(p node.Behaviour) (node.Outcome, error) { return p.Tip(now, c.From, c.claim) }))
		m.watchPeerReorg(now, c.claim.Peer, c.claim)
	}
}

// processHeldClaim processes a waiting claim, unless it has already been processed.
func (m *Machine) processHeldClaim(now chain.Time, id chain.Hash, c *heldClaim) {
	at := slices.Index(m.claims[id], c)
	if at < 0 {
		return
	}
	if m.claims[id] = slices.Delete(m.claims[id], at, at+1); len(m.claims[id]) == 0 {
		delete(m.claims, id)
	}
	m.waits--
	m.judgeClaim(now, c)
}

// processHeldClaims processes all claims that wait for a block.
func (m *Machine) processHeldClaims(now chain.Time, id chain.Hash) {
	for _, c := range slices.Clone(m.claims[id]) {
		m.processHeldClaim(now, id, c)
	}
}
