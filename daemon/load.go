package daemon

import (
	"runtime"
	"runtime/metrics"

	"cairn/rpc"
)

// Names of the metrics that Load reads from package runtime/metrics.
const (
	heapLive  = "/memory/classes/heap/objects:bytes"
	lockWaits = "/sync/mutex/wait/total:seconds"
)

func (c controlBackend) Load() rpc.Load {
	samples := []metrics.Sample{{Name: heapLive}, {Name: lockWaits}}
	metrics.Read(samples)
	return rpc.Load{
		Goroutines: runtime.NumGoroutine(),
		Heap:       samples[0].Value.Uint64(),
		LockWait:   samples[1].Value.Float64(),
		Longest:    c.d.loop.LongestRecentCall().Seconds(),
	}
}
