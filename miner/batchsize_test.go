package miner

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/test/testenv"
)

// These tests run in synctest bubbles, where time advances only while every goroutine sleeps. Hashing takes no
// time there, so the number of hashes that the cap allows is exact, and a thread that spins instead of sleeping
// hangs the test.
func TestHashRateCapIsRespected(t *testing.T) {
	for _, c := range []struct {
		rate    float64
		threads int
		seconds int
	}{
		{rate: 0.5, threads: 1, seconds: 600},
		{rate: 1, threads: 3, seconds: 300},
		{rate: 999, threads: 2, seconds: 60},
		{rate: 100_000, threads: 1, seconds: 5},
		{rate: 100_000, threads: 5, seconds: 5},
	} {
		for _, width := range []int{1, 16} {
			t.Run(fmt.Sprintf("%v with %d, %d together", c.rate, c.threads, width), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					m := newFakeNode(never).miner(t, c.threads, c.rate)
					m.width = width
					m.Start()
					time.Sleep(time.Duration(c.seconds) * time.Second)
					got, want := float64(m.Status().Hashes), c.rate*float64(c.seconds)
					burst := max(1, c.rate*capBurst.Seconds())
					saved := c.rate * longestNap.Seconds() // hashes that a sleeping thread will compute when it wakes
					if got < want-burst-saved || got > want+burst {
						t.Errorf("%v hashes in %d s, cap allows %v", got, c.seconds, want)
					}
				})
			})
		}
	}
}

// Under a cap, headers are searched together only if a batch fills the lanes of the kernel, and only hashes that
// are computed count against the cap.
func TestHashRateCapLimitsHeadersSearchedPerBatch(t *testing.T) {
	for r, want := range map[float64]int{0: 16, 1: 1, 12_000: 1, 13_000: 16, 333_333: 16, 1e9: 16} {
		l := newRateLimiter(r)
		wide := l.headersPerBatch(16)
		if wide != want {
			t.Errorf("at %v/s %d headers together, want %d", r, wide, want)
		}
		if n, err := l.acquireHashes(t.Context(), 1600, uint64(wide)); err != nil || n == 0 || n%uint64(wide) != 0 {
			t.Errorf("at %v/s took %d for %d headers: %v", r, n, wide, err)
		}
	}
}

// A batch is worth at most 50 ms of the cap. Larger ones would make blocks arrive at regular intervals.
func TestHashRateCapLimitsBatchSize(t *testing.T) {
	for _, r := range []float64{1e-9, 1, 30, 333_333, 1e9, 1e300} {
		l := newRateLimiter(r)
		if worth := float64(l.batch) / r; l.batch > 1 && worth > 0.05 {
			t.Errorf("at %v/s a batch is worth %v s", r, worth)
		}
		if burst := l.bucket.Burst(); burst < int(l.batch) || l.batch < 1 {
			t.Errorf("at %v/s a batch of %d never fits a burst of %d", r, l.batch, burst)
		}
		if n, err := l.acquireHashes(t.Context(), math.MaxUint64, 1); err != nil || n != l.batch {
			t.Errorf("at %v/s took %d: %v", r, n, err)
		}
	}
	for _, r := range []float64{0, -1, math.NaN(), math.Inf(1)} {
		if newRateLimiter(r) != nil {
			t.Errorf("%v gives a rate limiter, want none", r)
		}
	}
}

func TestNapLastsOnlyWhileBlockIsUnlikely(t *testing.T) {
	const rate = 10_000
	for blockTime, want := range map[float64]time.Duration{2: 0, 10: 100 * time.Millisecond, 128: longestNap} {
		synctest.Test(t, func(t *testing.T) {
			l, job := newRateLimiter(rate), &job{hashes: blockTime * rate}
			var longest time.Duration
			hashes, began := uint64(0), time.Now()
			for time.Since(began) < time.Minute {
				before := time.Now()
				l.sleepToRefill(t.Context(), job, 1000)
				longest = max(longest, time.Since(before))
				n, _ := l.acquireHashes(t.Context(), 1000, 1)
				hashes += n
			}
			if got := float64(hashes) / time.Since(began).Seconds(); longest != want || math.Abs(got/rate-1) > 0.01 {
				t.Errorf("a block every %v s: naps of %v, %v hashes per second", blockTime, longest, got)
			}
		})
	}
}

func TestStatusCurrentForgetsEarlierLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newFakeNode(never).miner(t, 2, 5000)
		m.Start()
		time.Sleep(2 * time.Second)
		m.SetHashRate(500)
		time.Sleep(4 * time.Second)
		if st := m.Status(); min(st.Current, st.Steady) < 400 || max(st.Current, st.Steady) > 600 {
			t.Errorf("status %+v", st)
		}
		m.Close()
	})
}

// A thread that sleeps for a quarter of an hour reacts to a new cap immediately.
func TestHashRateCapChangeWakesSleepingThread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newFakeNode(never).miner(t, 2, 0.001)
		m.Start()
		time.Sleep(time.Minute)
		if n := m.Status().Hashes; n > 1 {
			t.Fatalf("%d hashes", n)
		}
		m.SetHashRate(1000)
		time.Sleep(30 * time.Second)
		if st := m.Status(); st.Hashes < 29_700 || st.Hashes > 30_100 || st.Cap != 1000 {
			t.Errorf("status %+v", st)
		}
		m.SetHashRate(0.001)
		synctest.Wait()
		m.Stop()
		begin := time.Now()
		m.Close()
		if d := time.Since(begin); d != 0 {
			t.Errorf("Close waited %v for sleeping threads", d)
		}
	})
}

func TestStatusReportsHashRateOfLastTenSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newFakeNode(never).miner(t, 2, 20_000)
		near := func(want float64) {
			t.Helper()
			synctest.Wait() // the sample of this second is due at the same instant
			st := m.Status()
			if got := st.Current; math.Abs(got-want) > 0.05*want {
				t.Errorf("measured %v, expected %v", got, want)
			}
			sum := 0.0
			for _, r := range st.Rates {
				sum += r
			}
			if len(st.Rates) != 2 {
				t.Errorf("rates of %d threads", len(st.Rates))
			}
			if sum != st.Current {
				t.Errorf("the threads did %v together, expected %v", sum, st.Current)
			}
		}
		m.Start()
		time.Sleep(7 * time.Second)
		near(20_000)
		time.Sleep(20 * time.Second)
		near(20_000)
		m.SetHashRate(10_000)
		time.Sleep(5 * time.Second)
		near(10_000) // the measurement has restarted with the new cap
		time.Sleep(7 * time.Second)
		near(10_000)
	})
}

func TestHashRateMeterDropsOldSamples(t *testing.T) {
	begin := time.Unix(1_800_000_000, 0)
	m := newRateMeter(begin)
	if r := m.rate(begin); r != 0 {
		t.Errorf("rate %v in no time", r)
	}
	for s := 1; s <= 1000; s++ {
		m.hashes.Store(uint64(s * s))
		m.addSample(begin.Add(time.Duration(s) * time.Second))
	}
	want := float64(1000*1000-990*990) / 10
	if r := m.rate(begin.Add(1000 * time.Second)); r != want {
		t.Errorf("rate %v, expected %v", r, want)
	}
	if n := len(m.samples); n != 11 {
		t.Errorf("kept %d samples", n)
	}
}

// A batch takes about a millisecond at any hash rate and any clock resolution.
func TestNonceBatchIsSizedToTakeAboutOneMillisecond(t *testing.T) {
	const tick = 15 * time.Millisecond // the coarsest clock in use
	for _, wide := range []int{1, 16} {
		for _, perSecond := range []float64{2e4, 5e5, 5e6, 1e8} {
			p, clock := newBatchSize(wide), time.Duration(0)
			for range 10_000 {
				before := clock.Truncate(tick)
				clock += time.Duration(float64(p.size) / perSecond * float64(time.Second))
				p.adjust(p.size, clock.Truncate(tick)-before)
			}
			if d := float64(p.size) / perSecond; d > 5e-3 || d < 0.2e-3 {
				t.Errorf("at %v/s a batch takes %v s", perSecond, d)
			}
		}
	}
}

// At any hash rate, a batch has the same number of nonces for each header.
func TestNonceBatchSizeIsBounded(t *testing.T) {
	for _, wide := range []uint64{1, 3, 16} {
		p := newBatchSize(int(wide))
		p.adjust(1, time.Hour)
		if p.size != wide {
			t.Errorf("at the slowest a batch of %d on %d headers", p.size, wide)
		}
		p.adjust(12_345, measureTime)
		if p.size == 0 || p.size%wide != 0 {
			t.Errorf("a batch of %d on %d headers", p.size, wide)
		}
		p.adjust(math.MaxUint32, measureTime)
		if p.size > maxBatch || p.size%wide != 0 {
			t.Errorf("at the fastest a batch of %d on %d headers", p.size, wide)
		}
	}
}

// Under a cap the time to a block must be memoryless. The Kolmogorov-Smirnov distance between the measured times
// and the exponential distribution must stay below a bound that a correct miner exceeds about once in ten million
// runs.
func TestBlockTimesAreExponentiallyDistributed(t *testing.T) {
	testenv.SkipIfShort(t)
	synctest.Test(t, func(t *testing.T) {
		const enough, rate = 400, 8192
		w := newFakeNode(some)
		m := w.miner(t, 2, rate)
		done := w.grow(m, enough)
		var took []float64 // seconds
		last, grow := time.Now(), w.onFound
		w.onFound = func(b *chain.Block) {
			took = append(took, time.Since(last).Seconds())
			last = time.Now()
			grow(b)
		}
		m.Start()
		<-done
		m.Close()
		mean := 4096.0 / rate
		if d, bound := distance(took, mean), 2.9/math.Sqrt(enough)+capBatch.Seconds()/mean; d > bound {
			t.Errorf("distance %v from the exponential distribution, allowed %v: %v", d, bound, took)
		}
	})
}

// distance returns the greatest difference between the samples' distribution and the exponential distribution with
// the given mean.
func distance(samples []float64, mean float64) (most float64) {
	slices.Sort(samples)
	for i, x := range samples {
		f, n := 1-math.Exp(-x/mean), float64(len(samples))
		most = max(most, math.Abs(f-float64(i)/n), math.Abs(f-float64(i+1)/n))
	}
	return most
}

// The distance detects blocks at regular intervals, so the test above would fail on them.
func TestKolmogorovSmirnovDetectsRegularIntervals(t *testing.T) {
	beat := slices.Repeat([]float64{0.5}, 400)
	if d := distance(beat, 0.5); d < 0.5 {
		t.Errorf("the distance of regular intervals is %v", d)
	}
}
