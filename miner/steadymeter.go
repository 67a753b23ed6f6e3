package miner

import (
	"sync/atomic"
	"time"
)

const (
	// sampleInterval is the time between two samples of the hash counters.
	sampleInterval = time.Second
	// longestInterval is the most that two samples may be apart. If they are further apart, the process was suspended,
	// or the coordinator has waited for the node, for example during a commit to a full disk.
	longestInterval = sampleInterval * 5 / 4
	// warmUp is the time that a steadyMeter must have measured. An earlier result would be too low.
	warmUp = 3 * time.Second
)

// steadyMeter measures the hash rate that a miner has while nothing interrupts it. It leaves out each interval with an
// interruption, so its result does not change during one, however long that lasts.
type steadyMeter struct {
	hashes    atomic.Uint64 // the threads add to it without a lock
	last      sample
	intervals []interval // the latest ones without an interruption, oldest first; no more than cover window
}

// interval is the difference between two samples.
type interval struct {
	hashes uint64
	length time.Duration
}

func newSteadyMeter(at time.Time) *steadyMeter { return &steadyMeter{last: sample{at: at}} }

// addSample ends an interval. wasPaused says whether the miner was paused for any part of it.
func (m *steadyMeter) addSample(now sample, wasPaused bool) {
	latest := interval{hashes: now.total - m.last.total, length: now.at.Sub(m.last.at)}
	m.last = now
	if wasPaused || latest.length > longestInterval {
		return
	}
	m.intervals = append(m.intervals, latest)
	for m.sum().length-m.intervals[0].length >= window {
		m.intervals = m.intervals[1:]
	}
}

// rate returns the hashes per second, or 0 before the end of warmUp.
func (m *steadyMeter) rate() float64 {
	sum := m.sum()
	if sum.length < warmUp {
		return 0
	}
	return float64(sum.hashes) / sum.length.Seconds()
}

func (m *steadyMeter) sum() (sum interval) {
	for _, i := range m.intervals {
		sum.hashes += i.hashes
		sum.length += i.length
	}
	return sum
}
