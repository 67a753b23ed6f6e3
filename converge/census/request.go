package census

import (
	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// Request asks a peer for its Handover. It belongs to one connection.
//
// A node must not learn of a block before it learns of the missing nodes that the block's sender knew. Otherwise, it
// could confirm a payment that the sender does not. On an established connection, reports are published before the
// blocks are even downloaded. On a new one, they can be lost: the peer may get another group's reports after its first
// answer, but before its gossip reaches this node. So blocks from a new peer are followed by another request.
type Request struct {
	Peer  node.Peer
	After chain.Time // how long the driver waits before it sends the request

	link   *link
	number int // an answer also satisfies the connection's requests with lower numbers, because they were made earlier
}

func (r *Request) markAnswered() { r.link.answered = max(r.link.answered, r.number) }

// isNew reports whether verdicts may wait for the peer's reports. A peer that withholds them must not stop all waits.
func (l *link) isNew(now chain.Time) bool { return now-l.since < timeouts.ClaimFresh }

// require returns a request whose answer verdicts wait for.
func (l *link) require(p node.Peer) *Request {
	l.needed++
	return &Request{Peer: p, link: l, number: l.needed}
}

// Joined records that a peer has connected, and returns the request for its reports. Verdicts wait for the answer,
// unless the peer is already heard through others, which have then relayed its reports too.
func (m *Machine) Joined(now chain.Time, p node.Peer) *Request {
	m.Census.Joined(now, p)
	if m.lookUp(p).isRelayed(now) {
		return &Request{Peer: p, link: m.links[p]}
	}
	return m.links[p].require(p)
}

// Settled returns a request for the reports that a peer has published before its gossip reached this node, or nil if
// it is not connected. No verdict waits for it: it brings news that came without blocks, such as hash rates.
func (m *Machine) Settled(p node.Peer) *Request {
	const pause = 500 // a busy peer could otherwise answer before it has read that this node joins its mesh
	l := m.links[p]
	if l == nil {
		return nil
	}
	return &Request{Peer: p, After: pause, link: l, number: l.needed}
}

// HeadersArrived returns the request that must follow a peer's answer with headers, or nil. The driver sends it before
// it accepts the headers, so that this node's other peers also get the reports first. If it fails, the driver accepts
// them anyway, and only verdicts wait for its repetition.
func (m *Machine) HeadersArrived(now chain.Time, p node.Peer) *Request {
	l := m.links[p]
	if l == nil || !l.isNew(now) {
		return nil
	}
	return l.require(p)
}

// BlockGossiped returns the request that must follow a block from a peer's gossip, or nil. Only the first block needs
// one, because it shows that the peer's gossip reaches this node. The driver does not hold the block back.
func (m *Machine) BlockGossiped(now chain.Time, p node.Peer) *Request {
	l := m.links[p]
	if l == nil || !l.isNew(now) || l.gossiped {
		return nil
	}
	l.gossiped = true
	return l.require(p)
}

// Retry returns the request that follows a failed one. It returns nil if the connection has ended, or a later request
// has replaced it.
func (m *Machine) Retry(failed *Request) *Request {
	const firstPause, maxPause = 250, 60_000
	if m.links[failed.Peer] != failed.link || failed.number < failed.link.needed {
		return nil
	}
	next := *failed
	next.After = min(max(2*failed.After, firstPause), maxPause)
	return &next
}

// Uninformed reports whether a peer that has just connected has yet to hand over its reports, or has sent blocks since.
// It may know of missing nodes.
func (c *Census) Uninformed(now chain.Time) bool {
	for p, l := range c.links {
		switch {
		case l.answered == l.needed, !l.isNew(now):
		case l.gossiped, c.counts(p): // a connection without a block or a claim may not be a node at all
			return true
		}
	}
	return false
}
