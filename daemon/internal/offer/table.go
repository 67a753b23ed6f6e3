package offer

import (
	"maps"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// pause is the least time between relaying two offers of one author, and before a failed message is repeated.
const pause chain.Time = 5_000

// Table holds the newest offer of each node, including this one. It is not safe for concurrent use.
type Table struct {
	self    node.Peer
	entries map[node.Peer]*entry // by author
	links   map[node.Peer]*link  // by connected peer
}

type entry struct {
	Offer
	relayAt chain.Time // when the offer may be sent
	heard   chain.Time // when its author was last heard; 0 if never
}

// link is the state of one connection.
type link struct {
	has     map[node.Peer]uint64 // by author, the counter of the offer that the peer is known to have
	busy    bool                 // whether a message is on its way
	retryAt chain.Time
}

// NewTable returns the empty table of a node.
func NewTable(self node.Peer) *Table {
	return &Table{self: self, entries: map[node.Peer]*entry{}, links: map[node.Peer]*link{}}
}

// IsEmpty reports whether the table has no offers, as on a network without a class.
func (t *Table) IsEmpty() bool { return len(t.entries) == 0 }

// Of returns the newest offer of a node. It is a withdrawal if there is none.
func (t *Table) Of(author node.Peer) Offer {
	if e := t.entries[author]; e != nil {
		return e.Offer
	}
	return Offer{}
}

// Offers returns all offers with an address, in any order, also those whose authors have left.
func (t *Table) Offers() (list []Offer) {
	for _, e := range t.entries {
		if !e.IsWithdrawal() {
			list = append(list, e.Offer)
		}
	}
	return list
}

// Restate returns the offer that this node must sign and Add, if the table says anything else about it. The address is
// zero if the node offers none. Peers return the offers of a node's earlier runs, so this also withdraws those, even
// if its clock has been set back.
func (t *Table) Restate(now chain.Time, agent string, address chain.Address) (o Offer, due bool) {
	old := t.Of(t.self)
	o = Offer{Author: t.self, Counter: max(uint64(now), old.Counter+1), Agent: agent, Address: address}
	if o.IsWithdrawal() {
		return o, !old.IsWithdrawal()
	}
	return o, old.Address != address || old.Agent != agent
}

// News returns those offers of a peer's message that are newer than the table's. Only they need to be verified.
func (t *Table) News(from node.Peer, list []Offer) (news []Offer) {
	for _, o := range list {
		if o.Counter > t.Of(o.Author).Counter {
			news = append(news, o)
		} else {
			t.recordCopy(t.links[from], &o)
		}
	}
	return news
}

// Add stores a verified offer, unless the table has a newer one. from is the peer that has sent it, or this node.
func (t *Table) Add(now chain.Time, from node.Peer, o Offer) {
	switch e := t.entries[o.Author]; {
	case e == nil:
		t.makeRoom()
		t.entries[o.Author] = &entry{Offer: o, relayAt: now}
	case o.Counter <= e.Counter:
	case e.relayAt > now: // it takes the turn of an offer that is still waiting
		e.Offer = o
	default:
		e.Offer = o
		e.relayAt = max(now, e.relayAt+pause)
	}
	t.recordCopy(t.links[from], &o)
}

// recordCopy records that the peer of a link has an offer. l may be nil.
func (t *Table) recordCopy(l *link, o *Offer) {
	if l != nil && t.entries[o.Author] != nil {
		l.has[o.Author] = max(l.has[o.Author], o.Counter)
	}
}

// makeRoom removes the offer of the node that has been silent for longest, if the table is full.
func (t *Table) makeRoom() {
	if len(t.entries) < MaxOffers {
		return
	}
	var oldest *entry
	for _, e := range t.entries {
		if e.Author != t.self && (oldest == nil || e.heard < oldest.heard) {
			oldest = e
		}
	}
	delete(t.entries, oldest.Author)
	for _, l := range t.links {
		delete(l.has, oldest.Author)
	}
}

// Joined records that a peer has connected. It gets all offers again, because it may have restarted.
func (t *Table) Joined(p node.Peer) { t.links[p] = &link{has: map[node.Peer]uint64{}} }

// Left records that the connection to a peer has ended.
func (t *Table) Left(p node.Peer) { delete(t.links, p) }

// Message contains offers for one peer. Its sender must call Sent, Failed or Refused.
type Message struct {
	To     node.Peer
	Offers []Offer
	link   *link
}

// Due returns the messages to send, given the other nodes that are heard now. Only their offers are relayed, so that
// those of departed nodes do not circulate forever.
func (t *Table) Due(now chain.Time, heard []node.Peer) (due []Message) {
	var current []*entry
	for _, author := range slices.Concat([]node.Peer{t.self}, heard) {
		e := t.entries[author]
		if e == nil {
			continue
		}
		e.heard = now
		if e.relayAt <= now {
			current = append(current, e)
		}
	}
	for _, p := range slices.Sorted(maps.Keys(t.links)) {
		l := t.links[p]
		if list := l.nextOffers(now, current); len(list) > 0 {
			l.busy = true
			due = append(due, Message{To: p, Offers: list, link: l})
		}
	}
	return due
}

// nextOffers returns the offers that the peer lacks, or none if it must not get a message now.
func (l *link) nextOffers(now chain.Time, current []*entry) (list []Offer) {
	if l.busy || now < l.retryAt {
		return nil
	}
	for _, e := range current {
		if l.has[e.Author] < e.Counter {
			list = append(list, e.Offer)
		}
	}
	return list
}

// Sent records that the peer has accepted a message.
func (t *Table) Sent(m Message) {
	m.link.busy = false
	for _, o := range m.Offers {
		t.recordCopy(m.link, &o)
	}
}

// Failed records that a message may not have arrived. Its offers are due again after a pause.
func (t *Table) Failed(now chain.Time, m Message) {
	m.link.busy = false
	m.link.retryAt = now + pause
}

// Refused records that the peer lacks the protocol. It gets no further messages on this connection.
func (t *Table) Refused(m Message) {
	if t.links[m.To] == m.link {
		t.Left(m.To)
	}
}
