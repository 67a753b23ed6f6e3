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
func (w *gateway) sendTipIfChanged() {
	if tip := w.node.Tip(); tip != w.announced && tip != (chain.Hash{}) {
		w.announced = tip
		w.handle(message{Type: typeGet, ID: &tip})
	}
}

// sendTipAndNewPayments sends the node's tip again, and its new payments.
func (w *gateway) sendTipAndNewPayments() {
	w.announced = chain.Hash{}
	w.sendTipIfChanged()
	for _, raw := range w.node.Payments() {
		if id := chain.SumHash(raw); !w.offered[id] {
			w.offered[id] = true
			w.send(message{Type: typePayment, Hex: raw})
		}
	}
}

// handle handles a message from a guest.
func (w *gateway) handle(m message) {
	switch m.Type {
	case typeGet:
		if raw := w.node.Block(*m.ID); raw != nil {
			w.send(message{Type: typeBlock, To: m.From, Hex: raw})
		}
	case typePayment:
		if tx, err := chain.DecodeTx(m.Hex); err == nil {
			w.node.Pay(tx)
		}
	case typeBlock:
		if b, err := chain.DecodeBlock(m.Hex); err == nil && w.node.Block(b.ID()) == nil {
			w.submitWithAncestors(b, m.From)
		}
	}
}

// submitWithAncestors submits b and its ancestors, or requests the first one that is missing. The descendants of b
// follow when the guest next sends its tip.
func (w *gateway) submitWithAncestors(b *chain.Block, from string) {
	w.orphans[b.ID()] = b
	path := []*chain.Block{b}
	for w.orphans[b.Header.Prev] != nil {
		b = w.orphans[b.Header.Prev]
		path = append(path, b)
	}
	if w.node.Block(b.Header.Prev) == nil {
		w.send(message{Type: typeGet, To: from, ID: &b.Header.Prev})
		return
	}
	for _, b := range slices.Backward(path) {
		w.node.Submit(b)
		delete(w.orphans, b.ID())
	}
}
