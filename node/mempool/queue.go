package mempool

import (
	"container/heap"
	"slices"
)

// These constants identify the queues that can contain an entry.
const (
	byEviction = iota
	byExpiry
	byRepublish
	byMining
	queues
)

// queue is a priority queue, implemented as a heap. Entries know their index in the heap, so an entry whose priority
// has changed can be moved in logarithmic time. No two entries have the same priority, so the order of insertion does
// not matter.
//
// New entries are moved to the heap only when the first entry is needed, because most transactions are confirmed
// before that.
type queue struct {
	list   []*entry
	fresh  []*entry // new entries that are not in the heap yet
	which  int
	before func(a, b *entry) bool
}

// Len, Less, Swap, Push and Pop implement heap.Interface.
func (q *queue) Len() int           { return len(q.list) }
func (q *queue) Less(i, j int) bool { return q.before(q.list[i], q.list[j]) }

func (q *queue) Swap(i, j int) {
	q.list[i], q.list[j] = q.list[j], q.list[i]
	q.list[i].position[q.which] = i
	q.list[j].position[q.which] = j
}

func (q *queue) Push(x any) {
	e := x.(*entry)
	e.position[q.which] = len(q.list)
	q.list = append(q.list, e)
}

func (q *queue) Pop() any {
	last := len(q.list) - 1
	e := q.list[last]
	q.list[last] = nil
	q.list = q.list[:last]
	e.position[q.which] = -1
	return e
}

// add adds a new entry to the queue, but not yet to the heap.
func (q *queue) add(e *entry) { q.fresh = append(q.fresh, e) }

// heapifyNew moves the new entries to the heap.
func (q *queue) heapifyNew() {
	for _, e := range q.fresh {
		if !e.removed {
			heap.Push(q, e)
		}
	}
	clear(q.fresh)
	q.fresh = q.fresh[:0]
}

// top returns the entry with the highest priority that is still in the pool, or nil if there is none.
func (q *queue) top() *entry {
	q.heapifyNew()
	for q.Len() > 0 && q.list[0].removed {
		q.popTop()
	}
	if q.Len() == 0 {
		return nil
	}
	return q.list[0]
}

func (q *queue) popTop() *entry { return heap.Pop(q).(*entry) }

// purgeRemoved deletes the entries that are no longer in the pool.
func (q *queue) purgeRemoved() {
	q.fresh = slices.DeleteFunc(q.fresh, func(e *entry) bool { return e.removed })
	q.list = slices.DeleteFunc(q.list, func(e *entry) bool { return e.removed })
	for i, e := range q.list {
		e.position[q.which] = i
	}
	heap.Init(q)
}

// fix restores the order of the heap after the priority of e has changed. It does nothing if e is not in the heap.
func (q *queue) fix(e *entry) {
	if i := e.position[q.which]; i >= 0 {
		heap.Fix(q, i)
	}
}

func (q *queue) remove(e *entry) {
	if i := e.position[q.which]; i >= 0 {
		heap.Remove(q, i)
	}
}

// pushOrFix adds e to the heap. If e is already in the heap, pushOrFix moves it to its current priority.
func (q *queue) pushOrFix(e *entry) {
	if e.position[q.which] >= 0 {
		q.fix(e)
		return
	}
	heap.Push(q, e)
}

func lowerID(a, b *entry) bool { return a.tx.ID().Compare(b.tx.ID()) < 0 }

// evictedBefore reports whether a is evicted before b. The lowest fee rate comes first, but the node's own
// transactions and their ancestors come last.
func evictedBefore(a, b *entry) bool {
	if a.hasOwnTxInPackage() != b.hasOwnTxInPackage() {
		return b.hasOwnTxInPackage()
	}
	if c := a.evictionPackage().compareFeeRate(b.evictionPackage()); c != 0 {
		return c < 0
	}
	return lowerID(b, a)
}

// expiresBefore reports whether a expires before b. The oldest entry comes first, but the node's own transactions and
// their ancestors come last.
func expiresBefore(a, b *entry) bool {
	if a.hasOwnTxInPackage() != b.hasOwnTxInPackage() {
		return b.hasOwnTxInPackage()
	}
	if a.added != b.added {
		return a.added < b.added
	}
	return lowerID(a, b)
}

func republishedBefore(a, b *entry) bool {
	if a.due != b.due {
		return a.due < b.due
	}
	return lowerID(a, b)
}

// minedBefore reports whether Select considers a before b. The entry with the highest fee rate comes first; the rate
// includes its ancestors that are not selected yet.
func minedBefore(a, b *entry) bool {
	if c := a.unpicked.compareFeeRate(b.unpicked); c != 0 {
		return c > 0
	}
	return lowerID(a, b)
}
