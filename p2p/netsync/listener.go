package netsync

import (
	"cairn/chain"
	"cairn/node"
)

// Listener is a Byzantine node.Behaviour that needs the header of each gossiped block, even if its node refuses the
// block. Overhear is called for the headers that arrive while Listens returns true.
type Listener interface {
	Listens() bool
	Overhear(h chain.Header) node.Outcome
}

// reactionTime is the time in milliseconds after which a Listener hears a header. Without it, a simulated Listener
// could undo a block at the moment at which it is found, so that no node would have had it as its tip.
const reactionTime = 1

func (m *Machine) passHeaderToListener(h *chain.Header) {
	if m.listener == nil || !m.listener.Listens() {
		return
	}
	header := *h
	m.scheduleAfter(reactionTime, func(now chain.Time) {
		m.callPlayer(now, func(node.Behaviour) (node.Outcome, error) { return m.listener.Overhear(header), nil })
	})
}
