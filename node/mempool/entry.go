package mempool

import (
	"cmp"
	"maps"
	"slices"

	"cairn/chain"
)

// entry is a transaction in the pool, with links to related transactions.
type entry struct {
	tx          chain.CheckedTx
	added       chain.Time
	own         bool
	parents     []*entry // transactions in the pool whose outputs this one spends, without duplicates
	children    []*entry // transactions in the pool that spend outputs of this one, without duplicates
	ancestors   Package  // totals for this transaction and all its ancestors in the pool
	descendants Package  // totals for this transaction and all its descendants in the pool
	ownCount    int      // number of the node's own transactions among this one and its descendants

	position [queues]int // index in each queue; -1 if the entry is not in that queue
	removed  bool        // whether the entry has left the pool; it then stays in the queues until the next sweep
	due      chain.Time  // when to rebroadcast the transaction, if it is the node's own
	wait     chain.Time  // time in milliseconds from the last broadcast to the next one, if the transaction is the node's own

	visit    uint64  // number of the last graph traversal that reached this entry
	unpicked Package // used by Select: totals for this transaction and those of its ancestors that are not selected yet
	picked   bool    // used by Select: the transaction is already selected
}

func newEntry(tx chain.CheckedTx, added chain.Time, own bool) *entry {
	e := &entry{tx: tx, added: added, own: own, ancestors: single(tx), descendants: single(tx)}
	for i := range e.position {
		e.position[i] = -1
	}
	return e
}

func parentsOf(e *entry) []*entry  { return e.parents }
func childrenOf(e *entry) []*entry { return e.children }

// evictionPackage returns the package that determines when the entry is evicted: the entry alone or together with its
// descendants, whichever has the higher fee rate. This way, a child can pay for its parent, and a child with a low
// fee does not cause the eviction of its parent (as in Bitcoin Core).
func (e *entry) evictionPackage() Package {
	if own := single(e.tx); own.compareFeeRate(e.descendants) > 0 {
		return own
	}
	return e.descendants
}

// hasOwnTxInPackage reports whether the entry or one of its descendants is the node's own transaction. Such entries are
// evicted last and do not expire.
func (e *entry) hasOwnTxInPackage() bool { return e.ownCount > 0 }

func (e *entry) oneIfOwn() int {
	if e.own {
		return 1
	}
	return 0
}

// adjustOwnTxCount adds the given difference to e.ownCount, which is the number of the node's own transactions among e
// and its descendants. It then updates the position of e in the queues.
func (p *Pool) adjustOwnTxCount(e *entry, more int) {
	e.ownCount += more
	p.evictionQueue.fix(e)
	p.expiryQueue.fix(e)
	if !e.hasOwnTxInPackage() {
		p.oldest = min(p.oldest, e.added)
	}
}

// reachableEntries returns the given entries and all their direct and indirect neighbours, without duplicates. The
// function next returns the direct neighbours of an entry, for example its parents.
func (p *Pool) reachableEntries(from []*entry, next func(*entry) []*entry) []*entry {
	if len(from) == 0 {
		return nil
	}
	p.visits++
	found := p.appendUnvisited(nil, from)
	for i := 0; i < len(found); i++ {
		found = p.appendUnvisited(found, next(found[i]))
	}
	return found
}

func (p *Pool) appendUnvisited(found, list []*entry) []*entry {
	for _, e := range list {
		if e.visit != p.visits {
			e.visit = p.visits
			found = append(found, e)
		}
	}
	return found
}

// withDescendants returns the entries and all their descendants, parents first.
func (p *Pool) withDescendants(of ...*entry) []*entry {
	all := p.reachableEntries(of, childrenOf)
	slices.SortFunc(all, parentsFirst)
	return all
}

// parentsFirst compares two entries so that parents are sorted before their children: an entry always has more
// ancestors than any of its ancestors has. Ties are broken by id.
func parentsFirst(a, b *entry) int {
	return cmp.Or(cmp.Compare(a.ancestors.Count, b.ancestors.Count), a.tx.ID().Compare(b.tx.ID()))
}

// insertAndLink adds e to the pool and links it with its parents. The field e.parents must be set.
func (p *Pool) insertAndLink(e *entry) {
	if p.entries == nil {
		p.entries, p.spends = map[chain.Hash]*entry{}, map[chain.OutPoint]spend{}
	}
	p.entries[e.tx.ID()] = e
	p.bytes += e.tx.Size()
	p.fees += e.tx.Fee()
	p.indexAddresses(e)
	for i := range e.tx.Tx().Inputs {
		p.spends[e.tx.Tx().Inputs[i].Prev] = spend{by: e, input: int32(i)}
	}
	for _, parent := range e.parents {
		parent.children = append(parent.children, e)
	}
	e.ownCount = e.oneIfOwn()
	for _, a := range p.reachableEntries(e.parents, parentsOf) {
		e.ancestors = e.ancestors.plus(single(a.tx))
		a.descendants = a.descendants.plus(single(e.tx))
		p.adjustOwnTxCount(a, e.ownCount)
	}
	p.evictionQueue.add(e)
	p.expiryQueue.add(e)
	p.oldest = min(p.oldest, e.added)
	if e.own {
		p.republishQueue.add(e)
	}
}

// removeAndUnlink removes e from the pool. e must not have both ancestors and descendants in the pool, because their
// totals would then be wrong.
func (p *Pool) removeAndUnlink(e *entry) {
	for _, a := range p.reachableEntries(e.parents, parentsOf) {
		a.descendants = a.descendants.minus(single(e.tx))
		p.adjustOwnTxCount(a, -e.oneIfOwn())
	}
	for _, d := range p.reachableEntries(e.children, childrenOf) {
		d.ancestors = d.ancestors.minus(single(e.tx))
	}
	for _, parent := range e.parents {
		parent.children = without(parent.children, e)
	}
	for _, child := range e.children {
		child.parents = without(child.parents, e)
	}
	e.removed = true
	p.removed++
	delete(p.entries, e.tx.ID())
	p.bytes -= e.tx.Size()
	p.fees -= e.tx.Fee()
}

// purgeRemoved deletes removed entries from the queues, the map spends and the address index. It waits until the number
// of removed entries exceeds half the number of remaining ones: deleting each entry immediately would take more time
// than everything else when a block is connected.
func (p *Pool) purgeRemoved() {
	if p.removed <= len(p.entries)/2 {
		return
	}
	for _, q := range []*queue{&p.evictionQueue, &p.expiryQueue, &p.republishQueue} {
		q.purgeRemoved()
	}
	maps.DeleteFunc(p.spends, func(_ chain.OutPoint, s spend) bool { return s.by.removed })
	p.pruneAddressIndex()
	p.removed = 0
}

func without(list []*entry, e *entry) []*entry {
	return slices.DeleteFunc(list, func(o *entry) bool { return o == e })
}

// parents returns the transactions in the pool whose outputs tx spends, in the order of its inputs and without
// duplicates.
func (p *Pool) parents(tx chain.CheckedTx) []*entry {
	ins := tx.Tx().Inputs
	return p.collectDistinctEntries(len(ins), func(i int) *entry { return p.entries[ins[i].Prev.Tx] })
}

// conflicting returns the transactions in the pool that spend the same coins as tx, without duplicates.
func (p *Pool) conflicting(tx chain.CheckedTx) []*entry {
	ins := tx.Tx().Inputs
	return p.collectDistinctEntries(len(ins), func(i int) *entry { return p.spender(ins[i].Prev).by })
}

// spendersOf returns the transactions in the pool that spend any of the first n outputs of a transaction, without
// duplicates.
func (p *Pool) spendersOf(id chain.Hash, n int) []*entry {
	return p.collectDistinctEntries(n, func(i int) *entry { return p.spender(chain.OutPoint{Tx: id, Index: uint32(i)}).by })
}

// collectDistinctEntries calls the given function with the numbers from 0 to n−1. It returns the resulting entries
// without nil and without duplicates.
func (p *Pool) collectDistinctEntries(n int, entryAt func(int) *entry) (found []*entry) {
	p.visits++
	for i := range n {
		if e := entryAt(i); e != nil && e.visit != p.visits {
			e.visit = p.visits
			found = append(found, e)
		}
	}
	return found
}
