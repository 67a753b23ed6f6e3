package noderun

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"

	"cairn/daemon"
)

// The Go runtime returns freed memory to the operating system only slowly. After a burst of allocations, such as a
// sync, the node would keep that memory for a long time. memoryReleaser therefore makes the runtime return it at
// once.

const releaseEvery = time.Minute

// labGCPercent replaces daemon.GCPercent in a lab, whose nodes share one computer. The collector counts Badger's empty
// memory table as live, so even this lets a node collect 17 MB of garbage.
const labGCPercent = 20

// collectorTuned is set by the first node of a process. Tests run many.
var collectorTuned atomic.Bool

// collectSooner makes garbage collections more frequent than by default, unless the user has set GOGC. Call it before
// the store is opened.
//
// It postpones the next collection until Badger has allocated its memory table. That table occupies memory only as it
// fills, unless it begins in freed pages at the end of the heap: Go then clears all of its 83 MB. A fence takes the
// pages that are already free, and its cleanup shows that the collection is over.
func collectSooner(inLab bool) {
	if os.Getenv("GOGC") != "" || collectorTuned.Swap(true) {
		return
	}
	percent := daemon.GCPercent
	if inLab {
		percent = labGCPercent
	}
	debug.SetGCPercent(800) // no collection below 32 MB
	fence := new([4 << 20]byte)
	runtime.AddCleanup(fence, func(most int) { adjustCollector(most, 0) }, percent)
}

// adjustCollector sets the collector's percentage for the current heap, and repeats that after each collection. current
// is the percentage that it has set before.
func adjustCollector(most, current int) {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	metrics.Read(s)
	percent := gcPercentFor(most, s[0].Value.Uint64(), s[1].Value.Uint64())
	if percent != current { // the call pauses all goroutines
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new([64]byte), func(set int) { adjustCollector(most, set) }, percent)
}

// usualGarbage is the number of bytes of garbage that a node with one memory table collects at daemon.GCPercent.
const usualGarbage = 48 << 20

// gcPercentFor returns the collector's percentage for a heap with the given number of live bytes. Only the scanned
// bytes, which contain pointers, make a collection expensive, so only they justify more than usualGarbage. Otherwise,
// the buffers with which Badger writes a table would allow over 100 MB of garbage, just when the heap is largest.
func gcPercentFor(most int, live, scanned uint64) int {
	garbage := max(usualGarbage, scanned*uint64(most)/100)
	return int(min(uint64(most), max(1, 100*garbage/max(live, 1))))
}

// memoryReleaser returns freed memory to the operating system after a burst of allocations. Its fields are values of
// the total number of bytes that the program has allocated: at the last check, and when memory was last returned.
type memoryReleaser struct{ lastAllocated, releasedAt uint64 }

const (
	// minBurst is in bytes. After a smaller burst, returning memory is not worth a full garbage collection.
	minBurst      = 64 << 20
	burstFraction = 16 // a burst is over if the program has allocated at most 1/burstFraction of the burst's bytes since the last check
)

// isReleaseDue reports whether a burst of allocations is over, so that the program should return memory. Call it at
// intervals of releaseEvery, with the total number of bytes allocated so far.
func (r *memoryReleaser) isReleaseDue(allocated uint64) bool {
	all, last := allocated-r.releasedAt, allocated-r.lastAllocated
	r.lastAllocated = allocated
	if all < minBurst || last > all/burstFraction {
		return false
	}
	r.releasedAt = allocated
	return true
}

func (r *memoryReleaser) releaseIfDue() {
	s := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(s)
	if r.isReleaseDue(s[0].Value.Uint64()) {
		debug.FreeOSMemory()
	}
}
