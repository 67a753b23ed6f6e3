package node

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
