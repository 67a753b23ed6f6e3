package node

import (
	"slices"

	"cairn/chain"
)

// Stored entries are in memory only as a cache, but the fork choice reads only the memory. That suffices while the tip
// gains work, because each new block enters the memory first. Before the tip loses work, the node loads the stored
// entries that can then win. Their height does not matter, because a slow miner's branch can be thousands of blocks
// higher than the heaviest one. The node does not search for them at its start, because that would take time in
// proportion to the chain.

// Scanner is a Store that can search its entries without reading them all into memory. With other stores, the node
// calls Recent instead, and the first Invalidate or Reconsider reads the entries of all blocks.
type Scanner interface {
	// ScanRecent calls visit for each entry that Recent would return, in the same order.
	ScanRecent(n int, visit func(Entry)) error
	// Heavier returns the stored entries of all branches that have more than the given work, sorted by height.
	Heavier(than chain.Work) ([]Entry, error)
}

// scannerOf returns the store as a Scanner.
func scannerOf(s Store) Scanner {
	if scanner, ok := s.(Scanner); ok {
		return scanner
	}
	return plainScanner{s}
}

// plainScanner implements Scanner with Store.Recent.
type plainScanner struct{ store Store }

func (s plainScanner) ScanRecent(n int, visit func(Entry)) error {
	recent, err := s.store.Recent(n)
	for _, e := range recent {
		visit(e)
	}
	return err
}

func (s plainScanner) Heavier(than chain.Work) ([]Entry, error) {
	all, err := entriesFromHeight(s.store, 0)
	return slices.DeleteFunc(all, func(e Entry) bool { return e.State.Work.Cmp(than) <= 0 }), err
}

// loadRecentEntries loads the entries at the highest stored heights, when the node starts. They need not include the
// tip, because a lighter branch can be much longer. A crash may have prevented the switch to a heavier branch below
// these heights. The node then switches when a peer claims that branch, or after Reconsider of any block.
func (bc *blockchain) loadRecentEntries() error {
	return scannerOf(bc.store).ScanRecent(int(bc.window), func(s Entry) {
		if s.State.ID == bc.tip.id() {
			bc.tree.linkParent(bc.tip)
			return
		}
		bc.tree.put(storedEntry(s, false))
		bc.limitStoredEntries()
	})
}

// loadEntriesHeavierThan ensures that all stored entries with more work than e, a complete block, are in memory. The
// store has no index by work, so a search visits every height. It therefore includes a window of blocks below e, and
// later calls rarely need one.
func (bc *blockchain) loadEntriesHeavierThan(e *entry) error {
	if bc.tree.holdsAllAbove(e.State.Work) {
		return nil
	}
	floor, err := bc.tree.ancestor(e, e.State.Height-min(e.State.Height, bc.window))
	if err != nil {
		return err
	}
	stored, err := scannerOf(bc.store).Heavier(floor.State.Work)
	if err != nil {
		return err
	}
	bc.tree.load(stored)
	bc.tree.floor = new(floor.State.Work)
	return nil
}

// loadEntriesFromHeight loads all stored entries at or above the given height. These include all descendants of a
// block at that height.
func (bc *blockchain) loadEntriesFromHeight(height uint64) error {
	stored, err := entriesFromHeight(bc.store, height)
	if err == nil {
		bc.tree.load(stored)
	}
	return err
}

// entriesFromHeight returns all stored entries at or above the given height.
func entriesFromHeight(s Store, height uint64) ([]Entry, error) {
	var top uint64
	if err := scannerOf(s).ScanRecent(1, func(e Entry) { top = e.State.Height }); err != nil {
		return nil, err
	}
	return s.Recent(int(top - min(top, height) + 1))
}

// load adds stored entries to memory, unless they are already there.
func (t *tree) load(stored []Entry) {
	list := make([]*entry, len(stored))
	for i, s := range stored {
		list[i] = storedEntry(s, t.invalidated[s.State.ID])
	}
	t.putMissing(list)
}

// holdsAllAbove reports whether all stored entries with more than the given work are known to be in memory.
func (t *tree) holdsAllAbove(w chain.Work) bool { return t.floor != nil && t.floor.Cmp(w) <= 0 }

// limitStoredEntries keeps stored entries from taking more than half of the tree. Those of side branches would
// otherwise stay until the tip has passed their height, which it cannot do without room for its headers. It removes the
// least valuable half of them at once, so that sorting them is rare. There must be no candidates.
func (bc *blockchain) limitStoredEntries() {
	if bc.tree.stored <= bc.maxEntries/2 {
		return
	}
	var stored []*entry
	for _, e := range bc.tree.m {
		if e.stored && e != bc.tip {
			stored = append(stored, e)
		}
	}
	slices.SortFunc(stored, leastWorth)
	for _, e := range stored[:len(stored)-bc.maxEntries/4] {
		bc.tree.remove(e)
		bc.tree.noteChild(e)
	}
}
