package testproc

import "runtime"

// Allocated returns the number of bytes that this process allocates on the heap while f runs.
func Allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// AllocatesMore reports whether f allocates more than limit bytes, and how many. It repeats a measurement that is too
// high, because the runtime allocates about 5 kB whenever it starts a thread.
func AllocatesMore(limit int, f func()) (took uint64, more bool) {
	for range 100 {
		if took = Allocated(f); took <= uint64(limit) {
			return took, false
		}
	}
	return took, true
}

// LiveHeap returns the number of bytes on this process's heap after a garbage collection.
func LiveHeap() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}
