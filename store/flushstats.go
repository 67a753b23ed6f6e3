package store

import (
	"sync"
	"time"
)

// FlushStats describes the unflushed changes in the write-back cache. It also contains statistics about flushes since
// the store was opened.
type FlushStats struct {
	Blocks   int
	Bytes    int64         // estimated memory use of the unflushed changes in bytes
	Flushes  uint64        // number of flushed layers
	Failures uint64        // number of failed flushes, including those on a full disk
	Took     time.Duration // total duration of all flushes
}

// A flushTracker holds FlushStats under a mutex of its own, so that it can be read while a flush holds other locks.
type flushTracker struct {
	mu  sync.Mutex
	due FlushStats // the statistics; guarded by mu
}

// FlushStats returns the state of the write-back cache. It does not wait for writes to end.
func (db *chainDB) FlushStats() FlushStats {
	db.stats.mu.Lock()
	defer db.stats.mu.Unlock()
	return db.stats.due
}

// setUnflushed updates the number of unflushed blocks and their memory use.
func (t *flushTracker) setUnflushed(layers []*dirtyLayer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.due.Blocks, t.due.Bytes = 0, 0
	for _, l := range layers {
		t.due.Blocks += l.blockCount()
		t.due.Bytes += l.weight
	}
}

// recordFlush records the duration and the result of a flush.
func (t *flushTracker) recordFlush(began time.Time, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.due.Took += time.Since(began)
	if err != nil {
		t.due.Failures++
	} else {
		t.due.Flushes++
	}
}
