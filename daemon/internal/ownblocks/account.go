package ownblocks

import (
	"sync/atomic"

	"cairn/chain"
	"cairn/node"
)

const (
	// shareWindow is the maximum of Summary.Window. The network's hash rate is estimated from as many blocks.
	shareWindow = 120

	// keptStale is how many of the latest stale blocks are sure to be recognised if they return. Older ones stay stale.
	keptStale = 100_000

	// keptSubmitted is the same for blocks that the node has not stored yet, such as those whose parent is missing.
	keptSubmitted = 1000
)

// An Account counts a node's own blocks, from the moment at which they are stored. Only the event loop may call its
// methods, except Summary.
type Account struct {
	submitted recentIDs[Origin] // blocks that are not stored yet
	onChain   heights
	stale     recentIDs[Source]
	lowest    uint64 // height of the lowest own block; 0 if there is none

	sum     Summary // without Recent and Window
	changes Changes // of the current turn
	isDirty bool    // whether there was a commit in the current turn
	shown   atomic.Pointer[Summary]
}

// A Source is a way by which an own block reaches the node.
type Source uint8

// The sources.
const (
	Other   Source = iota // generate, submitblock, getwork and automatic blocks
	Miner                 // the built-in miner
	Stratum               // the Stratum server
	sources
)

// Origin identifies the source and the worker of an own block.
type Origin struct {
	Source Source
	Worker string // the login name, if Source is Stratum
}

// Summary is the state of the own blocks at the end of a turn.
type Summary struct {
	OnChain, Stale Counts
	Rewards        chain.Amount // what the blocks on the best chain pay, including fees

	// Recent of the best chain's last Window blocks are own blocks. The window ends at the height of the lowest own
	// block, because the node may not have mined before.
	Recent, Window uint64
}

// Counts contains a number of blocks for each Source.
type Counts [sources]uint64

// Total returns the sum of all sources.
func (c Counts) Total() (sum uint64) {
	for _, n := range c {
		sum += n
	}
	return sum
}

// Changes describes what a turn has done to the own blocks.
type Changes struct {
	Stored   map[chain.Hash]Origin // the blocks that were stored for the first time, on any branch
	Undone   int                   // number of blocks that have left the best chain
	Restored int                   // number of stale blocks that have joined it
}

// New returns an empty account.
func New() *Account {
	a := &Account{submitted: newRecentIDs[Origin](keptSubmitted), stale: newRecentIDs[Source](keptStale)}
	a.shown.Store(new(Summary))
	return a
}

// Summary returns the state at the last call of EndTurn. During a long reorganisation, it therefore describes the old
// chain, like all other queries. It may be called from any goroutine.
func (a *Account) Summary() Summary { return *a.shown.Load() }

// Submitted notes a block that is about to be passed to the node. It has no effect if the block is already stored, or
// never will be.
func (a *Account) Submitted(id chain.Hash, from Origin) { a.submitted.put(id, from) }

// Committed follows the steps of a commit. Unlike a node.Reorg, they name every block that joins or leaves the best
// chain.
func (a *Account) Committed(steps []node.Step) {
	a.isDirty = true
	for i := range steps {
		step := &steps[i]
		if len(step.Bodies) == 0 { // it marks a block as invalid
			continue
		}
		switch block := &step.Bodies[0]; {
		case step.Undo:
			a.undo(block)
		case len(step.Entries) > 0:
			a.store(block, step.Tip == block.ID())
		default:
			a.restore(block)
		}
	}
}

func (a *Account) store(b *chain.CheckedBlock, isTip bool) {
	from, isOwn := a.submitted.take(b.ID())
	if !isOwn {
		return
	}
	if a.changes.Stored == nil {
		a.changes.Stored = map[chain.Hash]Origin{}
	}
	a.changes.Stored[b.ID()] = from
	if a.lowest == 0 || heightOf(b) < a.lowest {
		a.lowest = heightOf(b)
	}
	if isTip {
		a.addOnChain(b, from.Source)
	} else {
		a.addStale(b, from.Source)
	}
}

func (a *Account) undo(b *chain.CheckedBlock) {
	source, isOwn := a.onChain.at(heightOf(b))
	if !isOwn {
		return
	}
	a.onChain.remove(heightOf(b))
	a.sum.OnChain[source]--
	a.sum.Rewards -= rewardOf(b)
	a.addStale(b, source)
	a.changes.Undone++
}

func (a *Account) restore(b *chain.CheckedBlock) {
	source, isOwn := a.stale.take(b.ID())
	if !isOwn {
		return
	}
	a.sum.Stale[source]--
	a.addOnChain(b, source)
	a.changes.Restored++
}

func (a *Account) addOnChain(b *chain.CheckedBlock, source Source) {
	a.onChain.add(heightOf(b), source)
	a.sum.OnChain[source]++
	a.sum.Rewards += rewardOf(b)
}

func (a *Account) addStale(b *chain.CheckedBlock, source Source) {
	a.stale.put(b.ID(), source)
	a.sum.Stale[source]++
}

func heightOf(b *chain.CheckedBlock) uint64 { return b.Block().Coinbase.Height }

func rewardOf(b *chain.CheckedBlock) (sum chain.Amount) {
	for _, out := range b.Block().Coinbase.Outputs {
		sum += out.Value
	}
	return sum
}

// EndTurn updates the Summary, given the height of the tip, and returns the changes since its last call.
func (a *Account) EndTurn(tip uint64) Changes {
	if !a.isDirty || a.lowest == 0 {
		return Changes{}
	}
	sum := a.sum
	for height := tip; height >= a.lowest && sum.Window < shareWindow; height-- {
		sum.Window++
		if _, isOwn := a.onChain.at(height); isOwn {
			sum.Recent++
		}
	}
	a.shown.Store(&sum)
	changes := a.changes
	a.changes = Changes{}
	a.isDirty = false
	return changes
}
