package sim

import "cairn/lab/history"

// Former names, kept so that programs written for earlier versions still compile.

// News is the former name of Update.
//
// Deprecated: use Update.
type News = Update

// NewsNode is the former name of NodeUpdate.
//
// Deprecated: use NodeUpdate.
type NewsNode = NodeUpdate

// NewsLink is the former name of LinkUpdate.
//
// Deprecated: use LinkUpdate.
type NewsLink = LinkUpdate

// NewsBlock is the former name of BlockUpdate.
//
// Deprecated: use BlockUpdate.
type NewsBlock = BlockUpdate

// NewsTx is the former name of TxUpdate.
//
// Deprecated: use TxUpdate.
type NewsTx = TxUpdate

// NewsCoin is the former name of CoinUpdate.
//
// Deprecated: use CoinUpdate.
type NewsCoin = CoinUpdate

// Act is the former name of TimedEvent.
//
// Deprecated: use TimedEvent.
type Act = TimedEvent

// Way is the former name of Direction.
//
// Deprecated: use Direction.
type Way = Direction

// Follow is the former name of ReplayHistory.
//
// Deprecated: use ReplayHistory.
func Follow(lines []*history.Record) (*Followed, error) { return ReplayHistory(lines) }
