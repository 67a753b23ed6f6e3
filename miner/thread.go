package miner

import (
	"sync/atomic"
	"time"
)

// thread counts the hashes of one search thread, to measure its hash rate.
type thread struct {
	hashes atomic.Uint64
	meter  *rateMeter
}

func newThread(now time.Time) *thread { return &thread{meter: newRateMeter(now, 0)} }

// sampleHashRates adds the current hash count of each thread to its rate meter.
func (m *Miner) sampleHashRates(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, h := range m.searching {
		h.meter.addSample(now, h.hashes.Load())
	}
}

// threadHashRates returns the hash rate of each thread in hashes per second, over the last window or since the thread started.
// The caller must hold m.mu.
func (m *Miner) threadHashRates(now time.Time) []float64 {
	list := make([]float64, len(m.searching))
	for i, h := range m.searching {
		list[i] = h.meter.rate(now, h.hashes.Load())
	}
	return list
}
