package course

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
)

// Protocol is the version of the protocol. It changes only if a program that follows the guide could stop working.
const Protocol = 1

// Types of events. The first three are also the types of messages.
const (
	typeBlock   = "block"
	typeGet     = "get"
	typePayment = "payment"
	typeStart   = "start"
	typeMine    = "mine"
	typeTick    = "tick"
)

// message is what one peer sends to another.
type message struct {
	Type string      `json:"type"`
	From string      `json:"from,omitempty"`
	To   string      `json:"to,omitempty"`
	Hex  history.Hex `json:"hex,omitempty"`
	ID   *chain.Hash `json:"id,omitempty"`
}

// copyPerRecipient returns a copy of m for each of the sender's peers that should receive it.
func (m message) copyPerRecipient(from string, peers []string) (list []message) {
	for _, peer := range peers {
		if cmp.Or(m.To, peer) == peer {
			list = append(list, message{m.Type, from, peer, m.Hex, m.ID})
		}
	}
	return list
}

// String returns the type of the message, and the short id of the block or payment that it is about.
func (m message) String() string {
	switch {
	case m.Type == typeBlock:
		return "block " + chain.RawBlock(m.Hex).ID().Short()
	case m.Type == typePayment:
		return "payment " + chain.SumHash(m.Hex).Short()
	case m.ID != nil:
		return m.Type + " " + m.ID.Short()
	}
	return m.Type
}

// carries reports whether one of the messages carries raw to the peer.
func carries(sent []message, peer string, raw []byte) bool {
	return slices.ContainsFunc(sent, func(m message) bool { return m.To == peer && slices.Equal(m.Hex, raw) })
}

// event is a line of the program's input.
type event struct {
	Turn int   `json:"turn"`
	Now  int64 `json:"now"`
	message
	*setup
	Extra history.Hex `json:"extra,omitempty"`
	Tries int         `json:"tries,omitempty"`
}

// setup contains the fields of the first event.
type setup struct {
	Protocol int          `json:"protocol"`
	Name     string       `json:"name"`
	Peers    []string     `json:"peers"`
	Address  history.Hex  `json:"address"`
	Spacing  int64        `json:"spacing"`
	HalfLife int64        `json:"half_life"`
	Easiest  chain.Bits   `json:"easiest"`
	Ahead    int64        `json:"ahead"`
	Subsidy  uint64       `json:"subsidy"`
	Maturity uint64       `json:"maturity"`
	MaxBlock int          `json:"max_block"`
	Genesis  *chain.Block `json:"genesis"`
}

// answer is a line of the program's output that is not part of its log. It either ends the turn, or sets Verify.
type answer struct {
	Turn   int       `json:"turn"`
	Tip    string    `json:"tip"`
	Send   []request `json:"send"`
	Verify *question `json:"verify"`
}

// request is a message as the program writes it. Empty strings count as missing fields.
type request struct {
	Type string      `json:"type"`
	To   string      `json:"to"`
	Hex  history.Hex `json:"hex"`
	ID   string      `json:"id"`
}

// question asks whether a signature is valid.
type question struct {
	Key       history.Hex `json:"key"`
	Digest    history.Hex `json:"digest"`
	Signature history.Hex `json:"signature"`
}
