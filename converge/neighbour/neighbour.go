// Package neighbour describes the user's other nodes of one network on this computer, as one node sees their folders.
//
// Package neighbourhood reads the folders, and returns a List. Verdicts, stalls and messages all derive from it.
package neighbour

import (
	"iter"
	"slices"

	"cairn/chain"
)

// State says whether a folder's node is running, stopped or killed. That decides how current its noted chain is.
type State int

// The states. Killed must be the zero value: the census uses the zero Folder for a node whose folder it does not know,
// which must pass neither for running nor for stopped.
const (
	Killed  State = iota // it has ended without noting that, so its chain may have grown beyond the noted one
	Running              // its noted chain may be a moment old
	Stopped              // it has stopped cleanly with the noted chain
)

// Relation says whether the nodes of two folders would connect, as far as their settings and locations show.
type Relation int

// The relations. If several fit, the last one applies.
const (
	Unrelated  Relation = iota // nothing connects them automatically
	Remembered                 // one has the other in its address book, which outlasts a reset of the chain
	Copy                       // it is in a --data-dir, and may belong with another copy of this node's folder
	KeptApart                  // one of them belongs to a class, and Cairn never connects them automatically
	Dials                      // it names this node's folder in a --peer
	Linked                     // starting one of them connects them automatically, as with named nodes
)

// Folder describes the data directory of another node. Copies of a folder have the same PeerID.
type Folder struct {
	Dir    string
	Name   string // "" if it has none
	PeerID string // in text form; "" if an early version has started it
	Pair   string // hash of its path and that of this node's folder; changes if either is copied or moved

	State    State
	Relation Relation
	Mines    bool // whether it was mining when it stopped, or mines when it starts
	Chain

	// When its node last started, noted its chain, and stopped cleanly. Each is 0 if it is unknown.
	StartedAt, NotedAt, StoppedAt chain.Time
}

// Chain describes the best chain that a node has noted.
type Chain struct {
	Tip    chain.Hash
	Height uint64
	Work   chain.Work
	Bits   chain.Bits // of the tip; 0 if any lead in work may win

	Final       chain.Hash
	FinalHeight uint64 // 0 if no block is known to be final

	// Blocks returns a sample of the chain's blocks. The arguments describe the caller's own chain: its height, and the
	// id at each height. The sample is densest where the two chains fork. Blocks reads the disk, and is nil if only the
	// tip is known.
	Blocks func(height uint64, at func(height uint64) (chain.Hash, error)) Blocks
}

// Blocks contains the first bytes of some blocks' ids, by height.
type Blocks = map[uint64][8]byte

// Beats reports whether the chain has enough work to replace the one that ends at a tip.
func (c Chain) Beats(tip chain.State) bool { return chain.State{Work: c.Work, Bits: c.Bits}.Beats(tip) }

// List is an immutable list of folders. nil is the empty list.
type List struct{ folders []Folder }

// NewList returns a list with a copy of the folders.
func NewList(folders ...Folder) *List { return &List{slices.Clone(folders)} }

// All returns the folders.
func (l *List) All() iter.Seq[Folder] {
	if l == nil {
		return slices.Values([]Folder{})
	}
	return slices.Values(l.folders)
}

// IsEmpty reports whether there are no folders.
func (l *List) IsEmpty() bool { return l == nil || len(l.folders) == 0 }
