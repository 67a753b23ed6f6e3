// Package mempool holds unconfirmed transactions. It orders them by fee rate, handles conflicts and replacement
// (BIP125), and evicts the transactions with the lowest fee rates when it is full.
//
// A Pool is not safe for concurrent use and reads no clock. Before calling Add, callers must call chain.Admit with
// the coins from the chain and from the pool (Pool.Coin).
//
// When the best chain grows, call Confirm with each new block. On a reorg, call Undo with each disconnected block,
// newest first, then Confirm with each connected block, oldest first, and finally Settle. This puts the transactions
// from the disconnected blocks back into the pool if they can still be confirmed. Fate returns why a transaction left
// the mempool, and Since returns a journal of all additions and removals.
package mempool
