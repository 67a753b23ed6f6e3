package mempool

import (
	"maps"
	"slices"
)

// Snapshot returns a copy of the pool that later changes do not affect. It is meant for queries: it lacks the coins for
// Recall and the schedule of Due. Do not call it between Undo and Settle.
func (p *Pool) Snapshot() *Pool {
	s := New(p.cfg)
	s.now, s.minFee, s.journal = p.now, p.minFee, p.journal
	s.journal.ring = slices.Clone(p.journal.ring)
	s.confirmedFates, s.removedFates = p.confirmedFates.clone(), p.removedFates.clone()
	for _, old := range p.sortedEntries() {
		e := newEntry(old.tx, old.added, old.own)
		e.parents = s.parents(e.tx)
		s.insertAndLink(e)
	}
	return s
}

func (fc *fateCache) clone() fateCache {
	c := *fc
	c.ring, c.byID = slices.Clone(fc.ring), maps.Clone(fc.byID)
	return c
}
