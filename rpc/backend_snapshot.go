package rpc

import (
	"context"

	"cairn/chain"
	"cairn/node"
)

// Snapshot is a consistent view of the chain at one moment. It does not change while the node continues to work. The
// caller must close it.
type Snapshot interface {
	Chain
	Index
	Close()
}

// Chain provides headers and blocks.
type Chain interface {
	Tip() (node.Entry, error)                    // returns the tip of the best chain
	Entry(chain.Hash) (node.Entry, error)        // returns the entry of a block on any branch, or node.ErrUnknown
	At(height uint64) (chain.Hash, error)        // returns the id of the best chain's block at this height, or node.ErrUnknown
	Body(chain.Hash) (chain.CheckedBlock, error) // returns a block with its transactions, or node.ErrUnknown if they are not stored
	// returns the changes that a block on the best chain made to the UTXO set; node.ErrUnknown for other blocks
	Diff(chain.CheckedBlock) (chain.Diff, error)
	Tips() ([]Branch, error) // returns the tips of all branches, including branches with missing or invalid blocks
	// ForkHeight returns the height of the last block that a block's branch has in common with the best chain. It does
	// not read all blocks of a long branch.
	ForkHeight(chain.Hash) (uint64, error)
}

// Branch is a branch of the block tree, identified by its last block.
type Branch struct {
	node.Entry
	Connected bool // whether the block was ever on the best chain, and is therefore known to be valid
	Excluded  bool // whether the branch lacks a final block, so that the node never follows it
}

// Beats reports whether the node would leave the given tip for this branch, once it has all of the branch's blocks.
func (b Branch) Beats(tip chain.State) bool {
	return b.Status != node.Condemned && !b.Excluded && b.State.Beats(tip)
}

// Index looks up transactions and coins, by id or by address.
type Index interface {
	// returns all blocks on any branch that contain a transaction; none if the transaction is unknown
	TxBlocks(chain.Hash) ([]chain.Hash, error)
	// IDsWithPrefix returns the ids of the stored blocks and of their transactions, on any branch, that begin with these
	// bytes. An id may occur more than once.
	IDsWithPrefix(prefix []byte) ([]chain.Hash, error)
	Spenders(chain.OutPoint) ([]chain.Hash, error) // returns the transactions on any branch that spend a coin
	// returns the coins at these outpoints, in the same order; nil for a coin that is not in the UTXO set
	Coins([]chain.OutPoint) ([]*chain.Coin, error)
	// Owned returns the unspent coins of an address on the best chain, in any order. It ignores the mempool, so a
	// waiting payment may already spend one of them: Pool.PoolSpender reports that.
	Owned(chain.Address) ([]chain.Coin, error)
	// EachOwned visits the coins that Owned returns, without collecting them, until visit returns false.
	EachOwned(a chain.Address, visit func(chain.Coin) (more bool)) error
	// History returns transactions on the best chain that pay to an address or spend from it, newest first. It
	// returns only transactions before the given place, and at most the given number.
	History(a chain.Address, below Place, most int) ([]node.HistoryItem, error)
	// EachHistoryItem visits the history of an address from a height on, oldest first, until visit returns false.
	EachHistoryItem(a chain.Address, from uint64, visit func(node.HistoryItem) (more bool)) error
	// TxCount returns the number of transactions in a block, including the coinbase.
	TxCount(block chain.Hash) (int, error)
	// SetInfo reads the whole UTXO set and summarises it.
	SetInfo(context.Context) (node.SetInfo, error)
}
