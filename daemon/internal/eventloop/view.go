package eventloop

import (
	"cairn/chain"
	"cairn/node"
	"cairn/node/finality"
	"cairn/p2p/netsync"
)

// A View lets a function in the loop read the node's state.
type View struct {
	loop *Loop
	now  chain.Time
}

// Now returns the node's time at which the function began.
func (v View) Now() chain.Time { return v.now }

// Chain returns the node's queries.
func (v View) Chain() Chain { return &v.loop.chain }

// Pool returns the mempool's queries.
func (v View) Pool() Pool { return v.loop.node.Mempool() }

// Peers returns the sync protocol's queries.
func (v View) Peers() Peers { return v.loop.sync }

// Votes returns the queries on finality, or nil if the network has no validators.
func (v View) Votes() Votes {
	if v.loop.gadget == nil {
		return nil
	}
	return v.loop.gadget
}

// Finality returns the status of the votes, or nil if the network has no validators.
func (v View) Finality() *finality.Status {
	if v.loop.gadget == nil {
		return nil
	}
	return new(v.loop.gadget.Status(v.loop.node.Wall(v.now), v.loop.node))
}

// ClaimTip returns a new claim about our tip. It changes only the counter of claims, which no commit depends on.
func (v View) ClaimTip(now chain.Time) node.TipClaim {
	if s, ok := v.loop.player.(node.Speaker); ok {
		return s.OurTip(now)
	}
	return v.loop.node.OurTip(now)
}

// A Turn lets a function in the loop change the node's state. No commit or long reorganisation is half done.
type Turn struct{ view }

// view is embedded under this name, so that no other package can make a Turn from a View.
type view = View

// View returns the part of the turn that only reads.
func (t Turn) View() View { return t.view }

// Node returns the honest node. Call a method that returns a node.Outcome only inside Sync().Do, and carry out the
// resulting actions, as the daemon's callNodeInLoop does. Otherwise, peers and the miner never learn of the change.
func (t Turn) Node() *node.Node { return t.loop.node }

// Behaviour returns the node, or its wrapper that simulates Byzantine behaviour.
func (t Turn) Behaviour() node.Behaviour { return t.loop.player }

// Sync returns the sync protocol.
func (t Turn) Sync() *netsync.Machine { return t.loop.sync }

// Gadget returns the state of the votes, or nil if the network has no validators.
func (t Turn) Gadget() *finality.Gadget { return t.loop.gadget }

// SyncLater sets node.Step.SyncLater in all commits until end is called, which must happen in the same turn.
func (t Turn) SyncLater() (end func()) {
	t.loop.syncsLater = true
	return func() { t.loop.syncsLater = false }
}

// ServeLooksDuring calls work in another goroutine, and serves calls of Look until it has returned. work must not use
// the turn.
func (t Turn) ServeLooksDuring(work func() error) error { return t.loop.serveReadsDuring(work) }

// A Local contains state outside the node that only the loop may touch. Commits do not depend on it, so a View may
// change it.
type Local[T any] struct{ value T }

// In returns the state.
func (l *Local[T]) In(View) *T { return &l.value }
