package miner

import (
	"sync"
	"sync/atomic"
	"time"
)

// window is the period over which hash rates are measured.
const window = 10 * time.Second

// rateMeter counts hashes, and computes the rate at which the counter grows.
type rateMeter struct {
	hashes atomic.Uint64

	mu      sync.Mutex
	samples []sample // values of the counter, oldest first, starting with the last one from before the window, or with the initial one
}

type sample struct {
	at    time.Time
	total uint64
}

func newRateMeter(at time.Time) *rateMeter {
	return &rateMeter{samples: []sample{{at: at}}}
}

// addSample adds the counter's value at the given time to the samples, and removes those that are no longer needed.
func (m *rateMeter) addSample(at time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.samples = append(m.samples, sample{at, m.hashes.Load()})
	for len(m.samples) > 1 && at.Sub(m.samples[1].at) >= window {
		m.samples = m.samples[1:]
	}
}

// rate returns the counter's growth per second, over the last window or since the initial sample.
func (m *rateMeter) rate(at time.Time) float64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	since := m.samples[0]
	d := at.Sub(since.at).Seconds()
	if d <= 0 {
		return 0
	}
	return float64(m.hashes.Load()-since.total) / d
}
