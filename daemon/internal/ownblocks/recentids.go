package ownblocks

import (
	"encoding/binary"

	"cairn/chain"
)

// recentIDs maps the ids of blocks to values. It keeps at least the latest keep entries, and at most twice as many.
type recentIDs[V any] struct {
	keep         int
	newer, older map[shortID]V // newer replaces older when it is full
}

// A shortID is the end of a block's id that the proof of work leaves random.
type shortID uint64

func shorten(id chain.Hash) shortID { return shortID(binary.LittleEndian.Uint64(id[:])) }

func newRecentIDs[V any](keep int) recentIDs[V] {
	return recentIDs[V]{keep: keep, newer: map[shortID]V{}}
}

func (r *recentIDs[V]) put(id chain.Hash, value V) {
	if len(r.newer) >= r.keep {
		r.older = r.newer
		r.newer = map[shortID]V{}
	}
	r.newer[shorten(id)] = value
}

// take removes an entry, and returns its value.
func (r *recentIDs[V]) take(id chain.Hash) (value V, ok bool) {
	key := shorten(id)
	if value, ok = r.newer[key]; !ok {
		value, ok = r.older[key]
	}
	if ok {
		delete(r.newer, key)
		delete(r.older, key)
	}
	return value, ok
}
