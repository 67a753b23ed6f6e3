package node

import (
	"cmp"

	"cairn/chain"
)

// entry is a block in the part of the header tree that is in memory. Stored entries are either complete or invalid,
// and their parents are stored as well.
type entry struct {
	*Entry   // must not be modified, because nodes in the same process share it
	delivery // belongs to the fetcher

	Status      Status // status on this node, which may differ from the status in the shared Entry
	stored      bool
	invalidated bool // whether the user invalidated this block or an ancestor
	extended    bool // whether the block has a stored child that need not be in memory

	head     int32               // index in the tree's heads plus 1; 0 if the entry is not a head
	body     *chain.CheckedBlock // the block's body, if it has arrived and is not stored yet
	seq      uint64              // order in which entries became complete; among entries with the same work, the lowest wins
	children []*entry            // all child entries that are in memory
	reason   error               // why the block is invalid; nil if it was already marked as invalid when the node started
}

func newEntry(of *Entry) *entry { return &entry{Entry: of, delivery: newDelivery()} }

func storedEntry(s Entry, invalidated bool) *entry {
	return &entry{Entry: &s, delivery: storedDelivery(), Status: s.Status, stored: true, invalidated: invalidated}
}

// snapshot returns a copy of the shared Entry, with the status that the block has in this node.
func (e *entry) snapshot() Entry { return Entry{Header: e.Header, State: e.State, Status: e.Status} }

// exported returns the entry as other packages see it: if the user invalidated the block, its status is Condemned.
func (e *entry) exported() Entry {
	s := e.snapshot()
	if e.invalidated {
		s.Status = Condemned
	}
	return s
}

func (e *entry) id() chain.Hash { return e.State.ID }

func (e *entry) parentID() chain.Hash { return e.Header.Prev }

// headerID returns the id of a header. It does not hash the header of the tip, whose id is known.
func headerID(h *chain.Header, tip *entry) chain.Hash {
	if *h == tip.Header {
		return tip.id()
	}
	return h.ID()
}

// heavier reports whether e's branch has more work than o's.
func (e *entry) heavier(o *entry) bool { return e.State.Work.Cmp(o.State.Work) > 0 }

// hasAllBodies reports whether the node has the bodies of the block and of all its ancestors.
func (e *entry) hasAllBodies() bool { return e.Status == Complete }

// awaitsBody reports whether e's header is in the tree, but its body has not arrived. e may be nil.
func (e *entry) awaitsBody() bool { return e != nil && e.Status == HeaderOnly && e.body == nil }

func (e *entry) valid() bool { return e.Status != Condemned && !e.invalidated }

// prunableLeaf reports whether the entry is only in memory and has no children.
func (e *entry) prunableLeaf() bool {
	return !e.stored && e.Status != Complete && len(e.children) == 0
}

// heaviestFirst compares two entries to sort them by descending work, then by id.
func heaviestFirst(a, b *entry) int {
	return cmp.Or(b.State.Work.Cmp(a.State.Work), a.id().Compare(b.id()))
}
