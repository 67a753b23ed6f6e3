package sha256d

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// fakeCore runs kernels in virtual time. They compute nothing.
type fakeCore struct {
	Tuner
	family  *Family
	elapsed time.Duration
	perHash map[string]time.Duration
	tick    time.Duration                          // resolution of the clock; 0 if it is exact
	disturb func(took time.Duration) time.Duration // returns how long a search takes under other load; may be nil
}

// newFakeCore returns a core with kernels that are about as fast as those of a Zen 4. Its Tuner begins with the given
// kernel.
func newFakeCore(t *testing.T, first string) *fakeCore {
	c := &fakeCore{
		family:  mustFamily(t, make([]Header, usual), new(Target)),
		perHash: map[string]time.Duration{"best": 21, "second": 24, "third": 27, "slow": 70, "slower": 120, "slowest": 300},
	}
	var ranked []Kernel
	for _, name := range []string{"slowest", "slower", "slow", "third", "second", "best"} {
		if name != first {
			ranked = append(ranked, c.kernel(name))
		}
	}
	c.start(append(ranked, c.kernel(first)), func() time.Time { return time.Time{}.Add(c.elapsed.Truncate(c.tick)) })
	return c
}

func (c *fakeCore) kernel(name string) Kernel {
	return Kernel{Name: name, SearchFamily: func(f *Family, _ uint32, n uint64, hits []Hit) []Hit {
		took := time.Duration(n) * time.Duration(len(f.jobs)) * c.perHash[name]
		if c.disturb != nil {
			took = c.disturb(took)
		}
		c.elapsed += took
		return hits
	}}
}

// mine searches for the given virtual time. It returns the share of all batches after which the named kernel was the
// current one, and the hash rate as a share of that kernel's undisturbed rate.
func (c *fakeCore) mine(d time.Duration, name string) (current, rate float64) {
	const n = 1 << 11
	began, batches := c.elapsed, 0.0
	for ; c.elapsed-began < d; batches++ {
		c.Search(c.family, 0, n, nil)
		if c.kernels[0].Name == name {
			current++
		}
	}
	return current / batches, batches * n * usual * float64(c.perHash[name]) / float64(c.elapsed-began)
}

func TestTunerFindsFastestKernelWithinAMinute(t *testing.T) {
	for _, first := range []string{"best", "second", "third", "slow", "slower"} {
		c := newFakeCore(t, first)
		c.mine(time.Minute, "best")
		if current, rate := c.mine(10*time.Second, "best"); current < 1 || rate < 0.995 {
			t.Errorf("after a start with %s, it uses %s, at %.3f of the best rate", first, c.kernels[0].Name, rate)
		}
	}
}

func TestTunerFollowsChangeOfRanking(t *testing.T) {
	c := newFakeCore(t, "best")
	c.mine(time.Minute, "best")
	c.perHash["best"] = 30
	c.mine(15*time.Second, "second")
	if current, _ := c.mine(10*time.Second, "second"); current < 1 {
		t.Errorf("it uses %s", c.kernels[0].Name)
	}
}

func TestTunerIsNotMisledByOtherLoad(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	slowdown := 1.0
	for name, disturb := range map[string]func(time.Duration) time.Duration{
		"another process takes turns of 4 ms": func(took time.Duration) time.Duration {
			if r.Int64N(int64(4*time.Millisecond)) < int64(took) {
				return took + 4*time.Millisecond
			}
			return took
		},
		"a fifth of all searches are interrupted": func(took time.Duration) time.Duration {
			if r.IntN(5) == 0 {
				return took + time.Millisecond
			}
			return took
		},
		"the speed of the core changes every few searches": func(took time.Duration) time.Duration {
			if r.IntN(8) == 0 {
				slowdown = 1 + r.Float64()
			}
			return time.Duration(float64(took) * slowdown)
		},
	} {
		c := newFakeCore(t, "third")
		c.disturb = disturb
		c.mine(time.Minute, "best")
		if current, _ := c.mine(5*time.Minute, "best"); current < 1 {
			t.Errorf("%s: the best kernel had %.3f of the batches", name, current)
		}
	}
}

func TestTunerKeepsKernelIfClockIsCoarse(t *testing.T) {
	for _, tick := range []time.Duration{500 * time.Microsecond, 15625 * time.Microsecond} {
		c := newFakeCore(t, "best")
		c.tick = tick
		if current, _ := c.mine(5*time.Minute, "best"); current < 1 {
			t.Errorf("ticks of %v: the best kernel had %.3f of the batches", tick, current)
		}
	}
}

// A trial splits the range among real kernels, which must together try each nonce exactly once.
func TestTunerFindsSameHitsAsFamily(t *testing.T) {
	target := compact(0x2007ffff)
	for _, wide := range []int{1, 3, usual} {
		headers := make([]Header, wide)
		for i := range headers {
			headers[i][1] = byte(i)
		}
		f := mustFamily(t, headers, &target)
		var tuner Tuner
		for _, n := range []uint64{0, 127, 128, 129, 1024, 1500, 1501} {
			const first = 1<<32 - 200
			tuner.hashes = trialEvery
			got, want := sorted(tuner.Search(f, first, n, nil), first), sorted(f.Search(first, n, nil), first)
			if !slices.Equal(got, want) {
				t.Errorf("%d headers, %d nonces: %d hits, want %d", wide, n, len(got), len(want))
			}
		}
		if tuner.trials != 5 {
			t.Errorf("%d headers: %d trials, want one for each range of at least 128 nonces", wide, tuner.trials)
		}
	}
}
