package node

import (
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
)

// tree is the header tree. Recent entries and side branches are in memory; older entries are read from the store on
// demand.
//
// Such a read can fail. Most methods then return the error. lookUp and lookUpAncestor keep it in err instead, and
// treat the block as unknown: see Node.Err.
type tree struct {
	store    Store
	err      error // first error of a lookup
	m        map[chain.Hash]*entry
	leaves   map[chain.Hash]*entry // entries of m that have no children
	heads    []*entry              // entries that are not complete and have no valid children in memory, in no particular order
	bytes    int                   // total size of the bodies in memory
	maxBytes int                   // limit on bytes; see canHold
	skips    map[skip]chain.Hash   // cached jumps down side branches, each across many blocks
	maxSkips int

	invalidated map[chain.Hash]bool // stored entries that the user invalidated, and their known descendants

	stored int         // number of stored entries in m
	floor  *chain.Work // all stored entries with more work are in m; nil until the store has been searched by work
	// whether a block has been marked as invalid since the last removal of invalid branches that are only in memory
	hasInvalidBranches bool
}

func newTree(s Store, maxSkips int) tree {
	return tree{store: s, maxBytes: maxHeldBytes, maxSkips: maxSkips, m: map[chain.Hash]*entry{}, leaves: map[chain.Hash]*entry{}}
}

// set stores a value in a map, and creates the map if necessary. Maps that most nodes in a simulation never need are
// created only on first use.
func set[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

// get returns an entry from memory or the store, or nil if it is unknown.
func (t *tree) get(id chain.Hash) (*entry, error) {
	if e := t.m[id]; e != nil {
		return e, nil
	}
	return t.readFromStore(id)
}

// lookUp is like get, for callers that cannot return an error.
func (t *tree) lookUp(id chain.Hash) *entry {
	e, err := t.get(id)
	if err != nil && t.err == nil {
		t.err = fmt.Errorf("read the header of block %v: %w", id, err)
	}
	return e
}

// lookUpAncestor is like ancestor, for callers that cannot return an error. After one, it returns nil.
func (t *tree) lookUpAncestor(e *entry, height uint64) *entry {
	at, err := t.ancestor(e, height)
	if err == nil {
		return at
	}
	if t.err == nil {
		t.err = fmt.Errorf("find the ancestors of block %v: %w", e.id(), err)
	}
	return nil
}

// descendsFrom reports whether e is the given block or one of its descendants.
func (t *tree) descendsFrom(e *entry, from chain.State) bool {
	if e.State.Height < from.Height {
		return false
	}
	at := t.lookUpAncestor(e, from.Height)
	return at != nil && at.id() == from.ID
}

// readFromStore returns an entry from the store, or nil if it is unknown.
func (t *tree) readFromStore(id chain.Hash) (*entry, error) {
	stored, err := t.store.Entry(id)
	if errors.Is(err, ErrUnknown) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return storedEntry(stored, t.invalidated[id]), nil
}

// findWithParent returns a block and its parent, or nil for those that are unknown. It reads the block from the store
// only if the parent is stored, which saves reads during the initial sync.
func (t *tree) findWithParent(h chain.Header, id chain.Hash) (parent, e *entry, err error) {
	if parent, err = t.get(h.Prev); err != nil {
		return nil, nil, err
	}
	if e = t.m[id]; e == nil && parent != nil && parent.stored {
		e, err = t.readFromStore(id)
	}
	return parent, e, err
}

// put adds an entry to memory. Its children must not be there.
func (t *tree) put(e *entry) {
	t.m[e.id()] = e
	if e.stored {
		t.stored++
	}
	t.updateLeafMembership(e)
	t.updateHeadMembership(e)
	t.linkParent(e)
}

// putMissing adds those of the entries to memory that are not there yet, and links them with their children. Parents
// must precede their children in the list. If an entry is missing, putMissing scans the tree.
func (t *tree) putMissing(list []*entry) {
	var missing map[chain.Hash]bool
	for _, e := range list {
		if t.m[e.id()] == nil {
			set(&missing, e.id(), true)
		}
	}
	if len(missing) == 0 {
		return
	}
	var children []*entry
	for _, e := range t.m {
		if missing[e.parentID()] {
			children = append(children, e)
		}
	}
	for _, e := range list {
		if missing[e.id()] {
			t.put(e)
		}
	}
	slices.SortFunc(children, func(a, b *entry) int { return a.id().Compare(b.id()) })
	for _, e := range children {
		t.linkParent(e)
	}
}

// linkParent adds an entry to the children of its parent, if that is in memory. It must be called once, as soon as both
// are there.
func (t *tree) linkParent(e *entry) {
	if p := t.m[e.parentID()]; p != nil {
		p.children = append(p.children, e)
		t.updateLeafMembership(p)
		t.updateHeadMembership(p)
	}
}

// updateLeafMembership adds an entry in memory to the leaves or removes it, after a change of its children.
func (t *tree) updateLeafMembership(e *entry) {
	if len(e.children) == 0 && !e.extended {
		t.leaves[e.id()] = e
	} else {
		delete(t.leaves, e.id())
	}
}

// updateHeadMembership adds e to the heads or removes it, as necessary after a change of e or one of its children.
func (t *tree) updateHeadMembership(e *entry) {
	switch head := e.Status == HeaderOnly && !slices.ContainsFunc(e.children, (*entry).valid); {
	case !head:
		t.removeHead(e)
	case e.head == 0:
		t.heads = append(t.heads, e)
		e.head = int32(len(t.heads))
	}
}

// removeHead removes e from the heads if it is one. The last head takes its place in the slice.
func (t *tree) removeHead(e *entry) {
	if e.head == 0 {
		return
	}
	end := len(t.heads) - 1
	last := t.heads[end]
	t.heads[e.head-1], last.head = last, e.head
	t.heads[end], e.head = nil, 0
	t.heads = t.heads[:end]
}

// isOnBestChain reports whether the entry is on the best chain in the store.
func (t *tree) isOnBestChain(e *entry) (bool, error) {
	if e.Status != Complete {
		return false, nil
	}
	id, err := t.store.At(e.State.Height)
	if errors.Is(err, ErrUnknown) {
		return false, nil
	}
	return err == nil && id == e.id(), err
}

// commonAncestor returns the last block that two branches have in common. If that block is below the height lowest, the
// error is errLong.
func (t *tree) commonAncestor(a, b *entry, lowest uint64) (*entry, error) {
	var err error
	for a.id() != b.id() {
		if a.State.Height < b.State.Height {
			a, b = b, a
		}
		if a.State.Height <= lowest {
			return nil, errLong
		}
		if a, err = t.requireEntry(a.parentID()); err != nil {
			return nil, err
		}
	}
	return a, nil
}

// requireEntry is like get, but returns an error if the entry is unknown. It is for entries that must exist, such as
// the parent of a known one.
func (t *tree) requireEntry(id chain.Hash) (*entry, error) {
	e, err := t.get(id)
	if err == nil && e == nil {
		err = errors.New("the tree lacks block " + id.String())
	}
	return e, err
}

// entriesBetween returns the entries after fork up to and including end, oldest first.
func (t *tree) entriesBetween(fork, end *entry) ([]*entry, error) {
	var list []*entry
	for e := end; e.id() != fork.id(); {
		list = append(list, e)
		var err error
		if e, err = t.requireEntry(e.parentID()); err != nil {
			return nil, err
		}
	}
	slices.Reverse(list)
	return list, nil
}

// newestIDs returns the ids of the last count blocks of the branch that ends at e, newest first.
func (t *tree) newestIDs(e *entry, count int) (ids []chain.Hash, err error) {
	for err == nil && len(ids) < count {
		ids = append(ids, e.id())
		e, err = t.requireEntry(e.parentID())
	}
	return ids, err
}

// oldestAncestorInMemory returns the oldest block, not below the given height, from which a path in memory leads to e.
func (t *tree) oldestAncestorInMemory(e *entry, lowest uint64) *entry {
	for e.State.Height > lowest {
		parent := t.m[e.parentID()]
		if parent == nil || !slices.Contains(parent.children, e) {
			break
		}
		e = parent
	}
	return e
}

// keep adds an entry to memory unless its block is already there, and returns the entry in memory.
func (t *tree) keep(e *entry) *entry {
	t.putMissing([]*entry{e})
	return t.m[e.id()]
}

// markStored records that the store has an entry and, if the entry is complete, its body.
func (t *tree) markStored(e *entry) {
	if !e.stored && t.m[e.id()] == e {
		t.stored++
	}
	e.stored = true
	t.dropBody(e)
}

// noteChild keeps the parent of a stored entry from being a leaf if the entry itself is not in memory. Otherwise, a
// block of the best chain could be listed as the tip of a side branch.
func (t *tree) noteChild(e *entry) {
	if t.m[e.id()] != nil {
		return
	}
	if parent := t.m[e.parentID()]; parent != nil {
		parent.extended = true
		t.updateLeafMembership(parent)
	}
}

// holdBody keeps a body in memory.
func (t *tree) holdBody(e *entry, b *chain.CheckedBlock) {
	t.dropBody(e)
	e.body = b
	t.bytes += b.Size()
}

func (t *tree) dropBody(e *entry) {
	if e.body != nil {
		t.bytes -= e.body.Size()
		e.body = nil
	}
}

// body returns the body of an entry from memory or the store.
func (t *tree) body(e *entry) (chain.CheckedBlock, error) {
	if e.body != nil {
		return *e.body, nil
	}
	return t.store.Body(e.id())
}

// remove removes an entry that is in memory.
func (t *tree) remove(e *entry) {
	if e.stored {
		t.stored--
		if t.floor != nil && e.State.Work.Cmp(*t.floor) > 0 {
			*t.floor = e.State.Work
		}
	}
	t.dropBody(e)
	e.children = nil
	delete(t.m, e.id())
	delete(t.leaves, e.id())
	t.removeHead(e)
	if p := t.m[e.parentID()]; p != nil {
		p.children = slices.DeleteFunc(p.children, func(c *entry) bool { return c == e })
		t.updateLeafMembership(p)
		t.updateHeadMembership(p)
	}
}

// canHold reports whether a body that arrived before an earlier one fits into memory.
func (t *tree) canHold(b *chain.CheckedBlock) bool { return t.bytes+b.Size() <= t.maxBytes }
