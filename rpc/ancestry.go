package rpc

import (
	"errors"

	"cairn/chain"
	"cairn/node"
)

// maxBranch is the maximum number of ids in a result of getbranch.
const maxBranch = 10_000

func ancestryMethod() method {
	return onChain("getbranch", "Returns the ids of a block on any branch and of its ancestors, newest first, at most 10,000. "+
		"For more, call it again with the last id. With from or to of getreorgs and the height of the ancestor, "+
		"it lists all blocks that a reorganisation has disconnected or connected.", getBranch,
		param{name: "blockhash", kind: id, doc: "id of the newest block"},
		param{name: "above", kind: number, optional: true, doc: "list only blocks above this height; default 0"})
}

func getBranch(c *call, v *view) ([]chain.Hash, error) {
	above := argOr(c, 1, int64(0))
	if above < 0 {
		return nil, Errorf(InvalidParameter, "above must not be negative")
	}
	ids := []chain.Hash{}
	e, err := v.blockEntryByID(arg[chain.Hash](c, 0))
	for err == nil && e.State.Height > uint64(above) && len(ids) < maxBranch {
		ids = append(ids, e.State.ID)
		e, err = v.Entry(e.Header.Prev)
	}
	return ids, err
}

// ancestry finds out which branches contain a block. It remembers its answers, because a branch can be very long.
type ancestry struct {
	v     *view
	known map[[2]chain.Hash]bool // by the ids of the tip and the block
}

// contains reports whether a block is the given tip, or an ancestor of it above the given height.
func (a ancestry) contains(tip BlockName, above uint64, block BlockName) (found bool, err error) {
	if block.Height <= above || block.Height > tip.Height {
		return false, nil
	}
	key := [2]chain.Hash{tip.ID, block.ID}
	if found, ok := a.known[key]; ok {
		return found, nil
	}
	id, err := a.v.ancestorAt(tip.ID, block.Height)
	if err != nil && !errors.Is(err, node.ErrUnknown) { // a repair may have lost the branch of an old reorganisation
		return false, err
	}
	a.known[key] = err == nil && id == block.ID
	return a.known[key], nil
}

// ancestorAt returns the id of a block's ancestor at a height.
func (v *view) ancestorAt(id chain.Hash, height uint64) (chain.Hash, error) {
	for {
		e, err := v.Entry(id)
		if err != nil || e.State.Height <= height {
			return id, err
		}
		switch depth, err := v.confirmationsIfOnBest(e.State); {
		case err != nil:
			return id, err
		case depth > 0:
			return v.At(height)
		}
		id = e.Header.Prev
	}
}
