package node

import (
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// Reorg describes a reorganisation of this node's best chain. Undone and Applied may be cut short: to visit all blocks,
// walk from From and To down to Fork.
type Reorg struct {
	Time     chain.Time
	From, To chain.State    // the tips before and after the reorg
	Fork     chain.State    // the last block that both branches have in common
	Undone   []chain.Hash   // disconnected blocks, newest first; with an Isolator, at most 10,000
	Applied  []chain.Hash   // connected blocks, oldest first; with an Isolator, at most 10,000
	Fates    []mempool.Fate // what happened to each transaction in a disconnected block, oldest first

	OmittedFates int // number of the oldest disconnected transactions that Fates omits, because a long reorg had too many
	NoRoom       int // number of disconnected transactions that are still payable, but for which a long reorg found no room
}

// Depth returns the number of disconnected blocks.
func (r *Reorg) Depth() int { return int(r.From.Height - r.Fork.Height) }

// Length returns the number of connected blocks.
func (r *Reorg) Length() int { return int(r.To.Height - r.Fork.Height) }

// listBlocks sets Undone and Applied to the blocks of a plan.
func (r *Reorg) listBlocks(p *reorgPlan) {
	for _, e := range p.undone {
		r.Undone = append(r.Undone, e.id())
	}
	for _, e := range p.applied {
		r.Applied = append(r.Applied, e.id())
	}
}

// ReorgStats summarises the reorgs since the node started.
type ReorgStats struct {
	Count   uint64
	Deepest int        // largest number of blocks disconnected by one reorg
	Last    chain.Time // time of the last reorg; 0 if there was none
}

// reorgLog counts all reorgs, and remembers the latest ones.
type reorgLog struct {
	latest []Reorg // oldest first
	fates  int     // number of fates in latest
	stats  ReorgStats

	maxReorgs, maxFates int // see Config.Reorgs and Config.Fates
}

// add appends a reorg, and removes the oldest ones beyond the limits. The newest may exceed maxFates on its own.
func (l *reorgLog) add(r Reorg) {
	l.stats = ReorgStats{Count: l.stats.Count + 1, Deepest: max(l.stats.Deepest, r.Depth()), Last: r.Time}
	l.latest = append(l.latest, r)
	l.fates += len(r.Fates)
	for len(l.latest) > l.maxReorgs || (l.fates > l.maxFates && len(l.latest) > 1) {
		l.fates -= len(l.latest[0].Fates)
		l.latest = slices.Delete(l.latest, 0, 1)
	}
}

func (l *reorgLog) since(seq uint64) []Reorg {
	if seq >= l.stats.Count {
		return nil
	}
	first := l.stats.Count - uint64(len(l.latest))
	return slices.Clone(l.latest[max(seq, first)-first:])
}
