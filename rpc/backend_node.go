package rpc

import (
	"context"
	"time"

	"cairn/chain"
	"cairn/node/finality"
	"cairn/node/mempool"
)

// Node gives access to a node's mempool, chain and miner, and to what it knows about other nodes.
type Node interface {
	Pool
	Blocks
	Mining
	Observer
	Votes
	Fallible[Node]
}

// Pool accepts transactions, and describes those that wait for a block.
type Pool interface {
	// SubmitTxs validates transactions in order, adds them to the mempool as payments by this node's user, and relays
	// them. It returns one error for each: nil, or why it was rejected, as a *chain.RuleError or one of package node's
	// errors.
	SubmitTxs(context.Context, []*chain.Tx) []error
	// TryTxs returns the errors that SubmitTxs would return, but does not change the mempool.
	TryTxs(context.Context, []*chain.Tx) []error
	// returns a payment by this node's user that is currently missing from the mempool, but that the node will add again
	OwnTx(chain.Hash) (chain.CheckedTx, bool)
	HeldTxs() ([]chain.CheckedTx, error) // returns the transactions that wait for their turn to enter the mempool

	PoolTx(chain.Hash) (mempool.Entry, bool)
	PoolTxs() []mempool.Entry // returns all transactions in the mempool, in any order
	// returns the transactions in the mempool that pay to an address or spend from it, parents before children
	PoolTxsOf(chain.Address) []mempool.Entry
	PoolInfo() PoolInfo
	PoolBytesByRate() map[mempool.FeeRate]int               // returns the result of mempool.Pool.BytesByRate
	PoolSpender(chain.OutPoint) (tx chain.Hash, spent bool) // returns the id of the transaction in the mempool that spends this output
}

// Blocks accepts blocks and headers, and controls the choice of the best chain.
type Blocks interface {
	Now() time.Time         // returns the time on the node's clock, which TestControl.SetClock can change
	Moved() <-chan struct{} // returns a channel that is closed at the next change of the best chain
	// Sync returns the progress towards the known branch with the most work, and that branch's last header at the same
	// moment. If that branch is the best chain, progress is nil and heaviest is not set.
	Sync() (progress *Sync, heaviest chain.State)

	// SubmitBlock submits a solved block, and SubmitHeader a header without its block. If it is rejected, the error is
	// a *chain.RuleError or one of package node's errors.
	SubmitBlock(context.Context, *chain.Block) error
	SubmitHeader(context.Context, chain.Header) error

	// Invalidate makes the node treat a block, and all branches that contain it, as invalid until Reconsider is
	// called. It returns node.ErrUnknown if the block is unknown.
	Invalidate(context.Context, chain.Hash) error
	Reconsider(context.Context, chain.Hash) error
	// Prefer makes the node prefer the branch that ends with a block to others with equal work. It returns
	// node.ErrUnknown if the block is unknown.
	Prefer(context.Context, chain.Hash) error
	WhyInvalid(chain.Hash) string // returns why a block is invalid, or "" if it is not known to be invalid
}

// Mining controls the node's own miner, and provides work for external ones.
type Mining interface {
	MiningStatus() MiningStatus
	StartMining(ctx context.Context, threads int) error // 0 threads keeps the current number, and -1 means one per core
	StopMining(context.Context) error
	LimitHashRate(limit uint64) // limits the miner to this number of hashes per second; 0 means no limit

	// Generate mines n consecutive blocks that pay to an address, and returns their ids. If tries is not 0, it stops
	// after that many hashes in total, even if it has found fewer than n blocks.
	Generate(ctx context.Context, n int, pay chain.Address, tries uint64) ([]chain.Hash, error)
	// Solve searches for the proof of work of a block on any branch. It returns the solved block without submitting it.
	Solve(context.Context, *chain.Block) (*chain.Block, error)
	Generated() // is called after generatereorg has mined with Solve, and before it answers
	// PauseAutomaticBlocks waits for the blocks that the node is mining without a request, and prevents further ones
	// until resume is called. They then leave out the payments that were passed to resume.
	PauseAutomaticBlocks(context.Context) (resume func(withhold []chain.Hash) error, err error)

	// Template returns a new block on top of the best chain, which lacks only its proof of work. It pays to this
	// node's address. The first eight bytes of its coinbase's Extra are reserved for the extra nonce of external
	// miners. The node must not modify the block after Template has returned.
	Template(context.Context) (*chain.Block, error)
	// WorkRenewed returns a channel that is closed when earlier templates are outdated although the tip is the same,
	// because a pause has begun or the payee has changed.
	WorkRenewed() <-chan struct{}
	StratumStatus() *StratumStatus // returns the status of the Stratum server, with Expected unset; nil if there is no such server
}

// Observer reports what the node has observed about transactions, blocks and other nodes.
type Observer interface {
	// TxAgreement and BlockAgreement return the number of confirmations of a transaction or block on every known
	// node. They return node.ErrUnknown if the transaction or block is on no branch and not in the mempool.
	TxAgreement(chain.Hash) (Agreement, error)
	BlockAgreement(chain.Hash) (Agreement, error)
	// TxDepth returns the depth that TxAgreement reports for this node, at a lower cost, or nil if it is unknown.
	TxDepth(chain.Hash) (*int64, error)
	// Depths returns the number of confirmations of a transaction on the branches that end at the given tips. It
	// returns node.ErrUnknown if the transaction is on no branch and not in the mempool.
	Depths(tx chain.Hash, tips []chain.Hash) (TxDepths, error)

	// Timeline returns what this node has observed since the call that returned the cursor. If the cursor is empty,
	// too old or from before a restart, Timeline returns everything that the node remembers.
	//
	// Unless txs is AllTxs, it returns only that number of the newest transactions, and as many from or to the user's
	// wallet. It then adds the double spends and the traffic.
	Timeline(cursor string, txs int) (Timeline, error)
	ReorgRecords() []ReorgRecord // returns the latest reorganisations, newest first, each with all transactions that it disconnected
	Past(chain.Hash) Past        // returns what the node remembers about a transaction or block
	// IDsInMemory returns the ids that match, of the headers, tips of other nodes and transactions that the node has in
	// memory. An id may occur more than once. match must be quick, because the node waits for it.
	IDsInMemory(match func(chain.Hash) bool) []chain.Hash

	// Conditions returns the node's conditions. If the id is that of a payment in the mempool, they include its place.
	Conditions(id chain.Hash) (*Conditions, error)
	AddressLabels() map[string]Label // returns the labels by address; the caller must not change the map
}

// AllTxs makes Observer.Timeline return all transactions.
const AllTxs = -1

// Votes gives access to the votes of the validators. The server uses it only on a network that has validators.
type Votes interface {
	Finality() *finality.Status // returns nil if the node is shutting down
	FinalHeight() uint64        // returns the height up to which the best chain is final, in all snapshots that are opened later
	Evidence() (finality.Evidence, error)
	ResumeVoting() error // see finality.Gadget.Resume
}
