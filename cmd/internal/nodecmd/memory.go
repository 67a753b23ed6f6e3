package nodecmd

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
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

// collectSooner makes garbage collections more frequent than by default, unless the user has set GOGC. Call it before
// the store is opened.
//
// It postpones the next collection until Badger has allocated its memory table. That table occupies memory only as it
// fills, unless it begins in freed pages at the end of the heap: Go then clears all of its 83 MB. A fence takes the
// pages that are already free, and its cleanup shows that the collection is over.
func collectSooner(inLab bool) {
	if os.Getenv("GOGC") != "" {
		return
	}
	percent := daemon.GCPercent
	if inLab {
		percent = labGCPercent
	}
	debug.SetGCPercent(800) // no collection below 32 MB
	fence := new([4 << 20]byte)
	runtime.AddCleanup(fence, func(percent int) { debug.SetGCPercent(percent) }, percent)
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
