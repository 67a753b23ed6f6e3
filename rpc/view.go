package rpc

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// A view is a snapshot of the chain, together with the tip of its best chain.
type view struct {
	Snapshot
	tip   node.Entry
	final *uint64 // height up to which the best chain is final; nil if the network has no validators

	void func() bool // reports whether final blocks can no longer be trusted; set together with final

	maxCoins int // maximum number of coins that the call may keep in memory
}

// maxCallCoins limits the memory of calls whose work grows with the chain. A miner on dev collects so many coins in ten
// weeks. Their list would be longer than maxAnswer.
const maxCallCoins = 3_000_000

func openView(open func() (Snapshot, error)) (*view, error) {
	s, err := open()
	if err != nil {
		return nil, err
	}
	tip, err := s.Tip()
	if err != nil {
		s.Close()
		return nil, err
	}
	return &view{Snapshot: s, tip: tip, maxCoins: maxCallCoins}, nil
}

// blockEntryByID returns the entry of a block on any branch. If the block is unknown, it returns the same error as
// Bitcoin Core.
func (v *view) blockEntryByID(id chain.Hash) (node.Entry, error) {
	e, err := v.Entry(id)
	return e, unknownBlock(err)
}

// body is like Snapshot.Body, but returns the same error as Bitcoin Core if the node does not have the block's
// transactions.
func (v *view) body(id chain.Hash) (chain.CheckedBlock, error) {
	b, err := v.Body(id)
	if errors.Is(err, node.ErrUnknown) {
		err = Errorf(Misc, "Block not available (not fully downloaded)")
	}
	return b, err
}

// blockAt returns the entry of the best chain's block at a height.
func (v *view) blockAt(height uint64) (node.Entry, error) {
	id, err := v.At(height)
	if err != nil {
		return node.Entry{}, err
	}
	return v.Entry(id)
}

// confirmations returns the number of confirmations of the best chain's block at a height.
func (v *view) confirmations(height uint64) int64 { return int64(v.tip.State.Height-height) + 1 }

// confirmationsIfOnBest returns a block's number of confirmations, or −1 if the block is not on the best chain.
func (v *view) confirmationsIfOnBest(s chain.State) (int64, error) {
	if s.Height > v.tip.State.Height {
		return -1, nil
	}
	at, err := v.At(s.Height)
	if errors.Is(err, node.ErrUnknown) || err == nil && at != s.ID {
		return -1, nil
	}
	return v.confirmations(s.Height), err
}

// blockContainingTx returns the block that contains a transaction, preferably one on the best chain, and its number of
// confirmations: 0 if there is no such block, −1 if it is on a side branch.
func (v *view) blockContainingTx(tx chain.Hash) (e node.Entry, depth int64, err error) {
	blocks, err := v.TxBlocks(tx)
	if err != nil {
		return e, 0, err
	}
	return v.preferBestChainBlock(blocks)
}

// preferBestChainBlock returns the entry of one of the given blocks, and its number of confirmations. It
// chooses the block on the best chain. If there is none, it chooses the first block, and the number is −1.
func (v *view) preferBestChainBlock(blocks []chain.Hash) (e node.Entry, depth int64, err error) {
	for _, id := range slices.Backward(blocks) {
		if e, err = v.Entry(id); err != nil {
			return e, 0, err
		}
		if depth, err = v.confirmationsIfOnBest(e.State); err != nil || depth > 0 {
			return e, depth, err
		}
	}
	return e, depth, nil
}

// medianTime returns the median timestamp of a block and the ten blocks before it. Bitcoin Core's results contain
// this value, but no consensus rule of this network uses it.
func (v *view) medianTime(e node.Entry) (uint32, error) {
	times := []uint32{e.State.Time}
	for len(times) < 11 && e.State.Height > 0 {
		var err error
		if e, err = v.Entry(e.Header.Prev); err != nil {
			return 0, err
		}
		times = append(times, e.State.Time)
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}

// longBranch is the number of blocks after which branchLength calls ForkHeight.
const longBranch = 256

// branchLength returns the number of blocks between the best chain and e, including e. It returns 0 if e is on the
// best chain.
func (v *view) branchLength(e node.Entry) (n uint64, err error) {
	for ; ; n++ {
		depth, err := v.confirmationsIfOnBest(e.State)
		if err != nil || depth > 0 {
			return n, err
		}
		if n == longBranch {
			fork, err := v.ForkHeight(e.State.ID)
			return n + e.State.Height - fork, err
		}
		if e, err = v.Entry(e.Header.Prev); err != nil {
			return n, err
		}
	}
}
