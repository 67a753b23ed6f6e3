package course

import (
	"slices"

	"cairn/chain"
)

// Node is a Cairn node, simulated or real.
type Node interface {
	Tip() chain.Hash            // returns the zero hash if the node does not answer
	Block(id chain.Hash) []byte // returns nil if the node lacks the block
	Payments() [][]byte         // returns the mempool
	Submit(*chain.Block)
	Pay(*chain.Tx)
}

// gateway speaks the course's protocol on behalf of a Cairn node.
type gateway struct {
	node      Node
	send      func(message) // a message without a receiver goes to all guests that are linked to the node
	announced chain.Hash    // the tip that was sent last
	offered   map[chain.Hash]bool
	orphans   map[chain.Hash]*chain.Block
}

func newGateway(n Node, send func(message)) *gateway {
	return &gateway{node: n, send: send, offered: map[chain.Hash]bool{}, orphans: map[chain.Hash]*chain.Block{}}
}

// sendTipIfChanged sends the node's tip if it has changed.
func (g *gateway) sendTipIfChanged() {
	if tip := g.node.Tip(); tip != g.announced && tip != (chain.Hash{}) {
		g.announced = tip
		g.handle(message{Type: typeGet, ID: &tip})
	}
}

// sendTipAndNewPayments sends the node's tip again, and its new payments.
func (g *gateway) sendTipAndNewPayments() {
	g.announced = chain.Hash{}
	g.sendTipIfChanged()
	for _, raw := range g.node.Payments() {
		if id := chain.SumHash(raw); !g.offered[id] {
			g.offered[id] = true
			g.send(message{Type: typePayment, Hex: raw})
		}
	}
}

// handle handles a message from a guest.
func (g *gateway) handle(m message) {
	switch m.Type {
	case typeGet:
		if raw := g.node.Block(*m.ID); raw != nil {
			g.send(message{Type: typeBlock, To: m.From, Hex: raw})
		}
	case typePayment:
		if tx, err := chain.DecodeTx(m.Hex); err == nil {
			g.node.Pay(tx)
		}
	case typeBlock:
		if b, err := chain.DecodeBlock(m.Hex); err == nil && g.node.Block(b.ID()) == nil {
			g.submitWithAncestors(b, m.From)
		}
	}
}

// submitWithAncestors submits b and its ancestors, or requests the first one that is missing. The descendants of b
// follow when the guest next sends its tip.
func (g *gateway) submitWithAncestors(b *chain.Block, from string) {
	g.orphans[b.ID()] = b
	path := []*chain.Block{b}
	for g.orphans[b.Header.Prev] != nil {
		b = g.orphans[b.Header.Prev]
		path = append(path, b)
	}
	if g.node.Block(b.Header.Prev) == nil {
		g.send(message{Type: typeGet, To: from, ID: &b.Header.Prev})
		return
	}
	for _, b := range slices.Backward(path) {
		g.node.Submit(b)
		delete(g.orphans, b.ID())
	}
}
