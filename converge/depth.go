package converge

import (
	"encoding/json"
	"fmt"
	"strconv"

	"cairn/chain"
)

// Tree gives access to the headers of all blocks that a node knows.
type Tree interface {
	// Header returns the parent and height of a block. ok is false if its header is unknown. If complete is true, the
	// transactions of the block and all its ancestors are indexed, so a transaction that is not in the index is not
	// on that branch.
	Header(id chain.Hash) (parent chain.Hash, height uint64, complete, ok bool)
	// Ancestor returns the block at the given height on the branch that ends at tip. The height must not exceed that
	// of tip. The result is false if the block is unknown.
	Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool)
}

// Where lists the blocks, on all branches, that contain a transaction or one that conflicts with it.
type Where struct {
	Blocks []chain.Hash // blocks that contain the transaction
	// confirmed transactions that spend the same coin as the transaction, or the same coin as one of its unconfirmed
	// ancestors
	Conflicts []Conflict

	// Rewards lists, for each block reward that the transaction is or descends from, the blocks that contain the
	// reward; there is at least one. Rewards that all branches contain may be omitted.
	Rewards [][]chain.Hash
}

// Conflict describes a confirmed transaction that conflicts with the one in question.
type Conflict struct {
	Block chain.Hash
	By    chain.Hash // id of the conflicting transaction
}

// Off is the depth of a block or transaction that a branch can no longer include.
const Off = -1

// Depth is the number of confirmations that a block or transaction has on one branch. The zero value means that the
// number is unknown.
type Depth struct {
	// number of confirmations, which is 1 in the branch's last block; 0 if the branch does not include the block or
	// transaction yet; Off if it cannot include it
	N int64
	// whether N is known; false if the header of the branch's last block is unknown, or if a missing block body could
	// contain the transaction
	Known bool
	Block chain.Hash // block that contains the transaction or, if N is Off, the conflicting transaction
	By    chain.Hash // id of the conflicting transaction, if N is Off and there is one
}

// String returns the number of confirmations, or "?" if it is unknown.
func (d Depth) String() string {
	if !d.Known {
		return "?"
	}
	return strconv.FormatInt(d.N, 10)
}

// MarshalJSON encodes the number of confirmations, or null if it is unknown.
func (d Depth) MarshalJSON() ([]byte, error) {
	if !d.Known {
		return []byte("null"), nil
	}
	return strconv.AppendInt(nil, d.N, 10), nil
}

// UnmarshalJSON decodes the output of MarshalJSON.
func (d *Depth) UnmarshalJSON(b []byte) error {
	var n *int64
	if err := json.Unmarshal(b, &n); err != nil {
		return fmt.Errorf("depth: %w", err)
	}
	*d = Depth{}
	if n != nil {
		d.N, d.Known = *n, true
	}
	return nil
}

// Reaches reports whether the depth is known and at least n.
func (d Depth) Reaches(n int64) bool { return d.Known && d.N >= n }

// OfTx returns the depth of a transaction on the branch that ends at tip: its number of confirmations, 0 if the
// branch can still confirm it, or Off if the branch confirms a conflicting transaction or excludes a reward that the
// transaction needs. The depth is unknown if the header of tip is unknown, or if a missing block body on the branch
// could contain either transaction.
func OfTx(t Tree, tip chain.Hash, w Where) Depth {
	_, height, complete, ok := t.Header(tip)
	if !ok {
		return Depth{}
	}
	for _, b := range w.Blocks {
		if n := confirmations(t, tip, height, b); n > 0 {
			return Depth{N: n, Known: true, Block: b}
		}
	}
	for _, c := range w.Conflicts {
		if confirmations(t, tip, height, c.Block) > 0 {
			return Depth{N: Off, Known: true, Block: c.Block, By: c.By}
		}
	}
	if complete && TxAgainst(t, tip, w) > 0 {
		return Depth{N: Off, Known: true}
	}
	return Depth{Known: complete}
}

// confirmations returns the number of confirmations of a block on the branch that ends at tip, or 0 if the branch
// does not contain the block.
func confirmations(t Tree, tip chain.Hash, height uint64, block chain.Hash) int64 {
	_, at, _, ok := t.Header(block)
	if !ok || at > height {
		return 0
	}
	if a, ok := t.Ancestor(tip, at); !ok || a != block {
		return 0
	}
	return int64(height-at) + 1
}

// OfBlock returns the depth of a block on the branch that ends at tip: its number of confirmations, 0 if the block
// builds on tip, so that the branch may still include it, or Off if it is on another branch. The depth is unknown if
// the header of tip or that of the block is unknown.
func OfBlock(t Tree, tip, block chain.Hash) Depth {
	_, height, _, ok := t.Header(tip)
	_, at, _, known := t.Header(block)
	if !ok || !known {
		return Depth{}
	}
	if n := confirmations(t, tip, height, block); n > 0 {
		return Depth{N: n, Known: true, Block: block}
	}
	if confirmations(t, block, at, tip) > 0 {
		return Depth{Known: true}
	}
	return Depth{N: Off, Known: true}
}
