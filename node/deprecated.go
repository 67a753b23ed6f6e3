package node

import "cairn/chain"

// Former names, kept so that programs written for earlier versions still compile.

// Player is the former name of Behaviour.
//
// Deprecated: use Behaviour.
type Player = Behaviour

// Headed is the former name of HeaderOnly.
//
// Deprecated: use HeaderOnly.
const Headed = HeaderOnly

// ErrJoins is the former name of ErrSyncing.
//
// Deprecated: use ErrSyncing.
var ErrJoins = ErrSyncing

// ErrClock is the former name of ErrClockBehind.
//
// Deprecated: use ErrClockBehind.
var ErrClock = ErrClockBehind

// ErrEarly is the former name of ErrClockAhead.
//
// Deprecated: use ErrClockAhead.
var ErrEarly = ErrClockAhead

// Way is the former name of BlockRange.
//
// Deprecated: use BlockRange.
type Way = BlockRange

// Defer is like Keep.
//
// Deprecated: use Keep, and Forget.
func (n *Node) Defer(tx chain.CheckedTx) {
	n.Adopt(tx.ID())
	n.Keep(tx)
}

// Deferred reports whether a payment that was passed to Defer, or that a long reorg has disconnected, is unconfirmed.
//
// Deprecated: use TakeRescued to find the payments that the driver must save.
func (n *Node) Deferred(id chain.Hash) bool {
	_, kept := n.OwnTx(id)
	return n.waiting.adopted[id] && (kept || n.pool.Has(id))
}
