package miner

import (
	"context"
	"math"
	"time"

	"golang.org/x/time/rate"
)

// If the hash rate is limited, a batch contains no more hashes than the limit allows in the time capBatch. With
// larger batches, blocks would arrive at regular intervals instead of at random. A thread that slept too long can
// make up for at most capBurst of lost time.
const (
	capBatch = 20 * time.Millisecond
	capBurst = 50 * time.Millisecond
)

// Waking a thread costs more than a slow miner's batch. A thread therefore sleeps for up to longestNap, and then
// computes several batches, as long as their chance of finding a block is at most napChance.
const (
	longestNap = 250 * time.Millisecond
	napChance  = 0.01
)

// rateLimiter limits the hash rate of all threads together. A nil *rateLimiter means no limit.
type rateLimiter struct {
	bucket *rate.Limiter
	batch  uint64
}

// newRateLimiter returns a limiter for r hashes per second. It returns nil, which means no limit, if r is not a
// positive finite number.
func newRateLimiter(r float64) *rateLimiter {
	if !(r > 0) || math.IsInf(r, 1) {
		return nil
	}
	worth := func(d time.Duration) int { return int(min(max(r*d.Seconds(), 1), math.MaxInt32)) }
	batch := worth(capBatch)
	return &rateLimiter{
		bucket: rate.NewLimiter(rate.Limit(r), max(batch, worth(capBurst))),
		batch:  uint64(batch),
	}
}

// lanes is the number of nonces that a kernel hashes at once.
const lanes = 16

// headersPerBatch returns how many headers a thread should search together. This is the wanted number, unless a batch
// has too few hashes to fill all lanes of the kernel for that many headers; the method then returns 1.
func (l *rateLimiter) headersPerBatch(want int) int {
	if l != nil && l.batch < lanes*uint64(want) {
		return 1
	}
	return want
}

// sleepToRefill sleeps while the limit saves up hashes, unless there are enough for another batch of the given size.
// The job may be nil.
func (l *rateLimiter) sleepToRefill(ctx context.Context, t *job, want uint64) {
	if l == nil || t == nil || l.bucket.Tokens() >= float64(min(want, l.batch)) {
		return
	}
	r := float64(l.bucket.Limit())
	d := time.Duration(min(napChance*t.hashes/r, longestNap.Seconds()) * float64(time.Second))
	l.bucket.SetBurst(int(min(max(r*(d+capBurst).Seconds(), 1), math.MaxInt32)))
	if d <= capBatch {
		return
	}
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// acquireHashes blocks until the thread may compute more hashes, and returns how many. This is at most the wanted
// number, and a multiple of wide, the number of headers that the thread searches together.
func (l *rateLimiter) acquireHashes(ctx context.Context, want, wide uint64) (uint64, error) {
	if l == nil {
		return want, ctx.Err()
	}
	n := min(want, l.batch)
	n -= n % wide
	return n, l.bucket.WaitN(ctx, int(n))
}
