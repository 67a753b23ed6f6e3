package miner

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
)

func TestNewRejectsInvalidConfig(t *testing.T) {
	w := newFakeNode(easy)
	good := Config{Params: regtest, Source: w, Found: w.take}
	for name, spoil := range map[string]func(*Config){
		"no params":         func(c *Config) { c.Params = nil },
		"no source":         func(c *Config) { c.Source = nil },
		"no Found":          func(c *Config) { c.Found = nil },
		"negative threads":  func(c *Config) { c.Threads = -1 },
		"negative niceness": func(c *Config) { c.Nice = -1 },
		"too nice":          func(c *Config) { c.Nice = 20 },
		"negative rate":     func(c *Config) { c.HashRate = -1 },
		"rate is NaN":       func(c *Config) { c.HashRate = math.NaN() },
	} {
		c := good
		spoil(&c)
		if m, err := New(c); err == nil {
			m.Close()
			t.Errorf("%s: accepted", name)
		}
	}
}

// The miner extends a chain block by block, each with valid proof of work.
func TestMinerExtendsChainWithValidProofOfWork(t *testing.T) {
	const enough = 40
	w := newFakeNode(some)
	m := w.miner(t, 4, 0)
	done := w.grow(m, enough)
	m.Start()
	<-done
	m.Close()
	tip, extras := parentID("genesis"), map[uint64]bool{}
	for _, b := range w.blocks() {
		if b.Header.Prev != tip {
			t.Fatalf("block on %v, tip is %v", b.Header.Prev, tip)
		}
		mustProve(t, w.templates[tip], b)
		tip, extras[extra(b)] = b.ID(), true
	}
	if len(extras) != enough {
		t.Errorf("%d blocks have %d extra nonces", enough, len(extras))
	}
	if st := m.Status(); st.Blocks != enough || st.Hashes == 0 {
		t.Errorf("status %+v", st)
	}
}

// Each hash counts at the difficulty of its own template, and a batch for one block at most.
func TestExpectedFollowsDifficultyOfEachBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rare chain.Bits = 0x1700ffff // 2⁸⁰ hashes
		w := newFakeNode(rare)
		m := w.miner(t, 2, 10_000)
		m.Start()
		time.Sleep(time.Second)
		m.Stop()
		synctest.Wait()
		before := m.Status()
		if want := float64(before.Hashes) / (1 << 80); want == 0 || math.Abs(before.Expected/want-1) > 0.001 {
			t.Errorf("%d hashes are expected to find %g blocks, want %g", before.Hashes, before.Expected, want)
		}
		w.set(func() { w.bits = easy })
		m.SetThreads(1)
		done := w.grow(m, 10)
		m.Start()
		<-done
		synctest.Wait()
		if st := m.Status(); math.Abs(st.Expected-10) > 0.001 {
			t.Errorf("after 10 batches that were sure to find a block, the status is %+v", st)
		}
	})
}

// If the tip moves during a hopeless search, the next block is on the new tip.
func TestRenewSwitchesEveryThreadToNewTip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(never)
		m := w.miner(t, 3, 10_000)
		m.Start()
		time.Sleep(4*longestNap - 50*time.Millisecond) // at the end of a nap, the threads could begin the next before Renew
		w.set(func() { w.tip, w.bits = parentID("theirs"), easy })
		before := time.Now()
		w.onFound = func(*chain.Block) {
			if took := time.Since(before); took > 100*time.Millisecond {
				t.Errorf("the first block on the new tip took %v", took)
			}
		}
		m.Renew()
		time.Sleep(500 * time.Millisecond)
		if got := w.blocks(); len(got) != 1 || got[0].Header.Prev != parentID("theirs") {
			t.Fatalf("found %v", got)
		}
	})
}

// solvedDuringRenewal returns a miner whose threads have all solved the first template, while the second one is
// still being fetched. The fetch continues when w.gate receives a value.
func solvedDuringRenewal(t *testing.T, threads int) (*fakeNode, *Miner) {
	w := newFakeNode(easy)
	w.gate = make(chan struct{})
	m := w.miner(t, threads, 1e6)
	m.Start()
	synctest.Wait()
	m.Renew() // the first template is still being fetched, so a second fetch will follow
	synctest.Wait()
	w.gate <- struct{}{} // the first is on genesis
	synctest.Wait()
	return w, m
}

// Blocks that the threads find on the old tip are dropped while the new template is being fetched.
func TestBlocksOnOldTipAreDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, m := solvedDuringRenewal(t, 3)
		if n := len(w.blocks()); n != 0 {
			t.Fatalf("Found received %d blocks while a renewal was pending", n)
		}
		w.set(func() { w.tip = parentID("theirs") })
		w.gate <- struct{}{}
		synctest.Wait()
		if got := w.blocks(); len(got) != 1 || got[0].Header.Prev != parentID("theirs") {
			t.Fatalf("found %v", got)
		}
		if st := m.Status(); st.Dropped < 3 || st.Blocks != 1 {
			t.Errorf("status %+v", st)
		}
	})
}

// If a block and a renewal reach the coordinator at the same time, the renewal is handled first.
func TestTemplateRenewalTakesPriorityOverFoundBlock(t *testing.T) {
	w := newFakeNode(easy)
	s := newSession(w.miner(t, 1, 0))
	defer s.end()
	s.again = time.NewTimer(retry)
	s.refreshTemplate()
	old, _ := w.Template(t.Context())
	w.set(func() { w.tip = parentID("theirs") })
	s.renew <- struct{}{}
	s.submitIfCurrent(old)
	if n, st := len(w.blocks()), s.m.Status(); n != 0 || st.Dropped != 1 {
		t.Errorf("Found received %d blocks, status %+v", n, st)
	}
}

// If only the fees grew, a block found on the old template is still valid.
func TestBlockOnOldTemplateIsKeptIfOnlyFeesGrew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, m := solvedDuringRenewal(t, 1)
		w.set(func() { w.bits = never }) // no block can be found on the second template
		w.gate <- struct{}{}
		synctest.Wait()
		if got := w.blocks(); len(got) != 1 || got[0].Header.Bits != easy {
			t.Fatalf("found %v", got)
		}
		if st := m.Status(); st.Dropped != 0 || st.Blocks != 1 {
			t.Errorf("status %+v", st)
		}
	})
}

// The miner does not search for a sibling of the block that it just found.
func TestMinerPausesAfterFindingBlockUntilRenew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(easy)
		m := w.miner(t, 4, 0)
		m.Start()
		time.Sleep(retry - time.Millisecond)
		if n, st := len(w.blocks()), m.Status(); n != 1 || !strings.Contains(st.Waiting, "tip") {
			t.Fatalf("%d blocks from one template, status %+v", n, st)
		}
		m.Renew()
		synctest.Wait()
		if n := len(w.blocks()); n != 2 {
			t.Fatalf("%d blocks after one renewal", n)
		}
		time.Sleep(retry) // without Renew it fetches a template after a second
		synctest.Wait()
		if n := len(w.blocks()); n != 3 {
			t.Errorf("%d blocks after waiting", n)
		}
	})
}

func TestMinerContinuesAfterRejectedBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(easy)
		m := w.miner(t, 1, 0)
		w.refuse = errors.New("disk is full")
		m.Start()
		synctest.Wait()
		if st := m.Status(); st.Waiting != "disk is full" || st.Dropped != 1 || st.Blocks != 0 {
			t.Fatalf("status %+v", st)
		}
		m.SetHashRate(1000)
		w.set(func() { w.refuse, w.bits = nil, never })
		time.Sleep(retry)
		synctest.Wait()
		if st := m.Status(); st.Waiting != "" || st.Refused != "disk is full" {
			t.Errorf("during the next search, status %+v", st)
		}
		w.set(func() { w.bits = easy })
		m.Renew()
		time.Sleep(retry / 2)
		if st := m.Status(); st.Dropped != 1 || st.Blocks != 1 || st.Refused != "" {
			t.Errorf("status %+v", st)
		}
	})
}

// While the source returns errors, Status shows the latest one, the log has one line although the text changes,
// and the miner retries every second.
func TestTemplateFetchErrorIsReportedAndRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(easy)
		w.trouble = errors.New("your clock is 40 s behind")
		var log strings.Builder
		m := w.miner(t, 0, 0, func(c *Config) { c.Log = slog.New(slog.NewTextHandler(&log, nil)) })
		m.Start()
		time.Sleep(10*time.Second + time.Millisecond)
		if st := m.Status(); st.Waiting != "your clock is 40 s behind, asked 11 times" || !st.On || st.Hashes != 0 {
			t.Errorf("status %+v", st)
		}
		if n := w.times(); n != 11 {
			t.Errorf("%d calls of Template in 10 s", n)
		}
		w.set(func() { w.trouble = nil })
		time.Sleep(time.Second)
		m.Close()
		if n := len(w.blocks()); n == 0 {
			t.Error("no block after the source recovered")
		}
		if n := strings.Count(log.String(), "40 s behind"); n != 1 {
			t.Errorf("logged %d times: %s", n, log.String())
		}
	})
}

func TestInvalidTemplatesAreRejectedWithReason(t *testing.T) {
	for part, spoil := range map[string]func(*chain.Block){
		"extra":                  func(b *chain.Block) { b.Coinbase.Extra = b.Coinbase.Extra[:ExtraNonce-1] },
		"without":                func(b *chain.Block) { b.Coinbase = nil },
		string(chain.BadBits):    func(b *chain.Block) { b.Header.Bits = 0 },
		string(chain.BadVersion): func(b *chain.Block) { b.Header.Version = 2 },
	} {
		b := template(parentID("a"), easy, "")
		spoil(b)
		if _, err := newJob(regtest, b); err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("%s: %v", part, err)
		}
	}
}

func TestTemplatesAreRefreshedPeriodically(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(never)
		m := w.miner(t, 2, 1000)
		m.Start()
		time.Sleep(6*fresh + time.Millisecond)
		if n := w.times(); n != 7 {
			t.Errorf("%d calls of Template in %v", n, 6*fresh)
		}
	})
}

func TestMinerCanBeStoppedAndRestartedUntilClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(never)
		m := w.miner(t, 2, 1000)
		m.Renew() // has no effect while off
		m.Stop()
		if st := m.Status(); st.On || !st.Since.IsZero() || st.Threads != 2 || st.Cap != 1000 {
			t.Errorf("off: %+v", st)
		}
		begin := time.Now()
		m.Start()
		time.Sleep(time.Second)
		m.Start()
		if st := m.Status(); !st.On || !st.Since.Equal(begin) || st.Waiting != "" {
			t.Errorf("on: %+v", st)
		}
		m.Stop()
		m.Stop()
		synctest.Wait()
		before := m.Status().Hashes
		time.Sleep(time.Minute)
		if st := m.Status(); st.On || st.Hashes != before || st.Current != 0 {
			t.Errorf("off again: %+v, had %d hashes", st, before)
		}
		m.Start()
		time.Sleep(time.Second)
		if st := m.Status(); st.Hashes <= before {
			t.Errorf("on again: %+v", st)
		}
		m.Close()
		m.Start()
		if m.Status().On {
			t.Error("on after Close")
		}
	})
}

// searching returns the number of search threads of all miners.
func searching() int {
	processors.mu.Lock()
	defer processors.mu.Unlock()
	return processors.more
}

func TestThreadCountCanBeChangedWhileMining(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(never)
		m := w.miner(t, 1, 10_000)
		m.Start()
		synctest.Wait()
		for _, n := range []int{5, 2, 1, 7} {
			m.SetThreads(n)
			time.Sleep(time.Second)
			if st := m.Status(); st.Threads != n || st.Waiting != "" {
				t.Errorf("%d threads: %+v", n, st)
			}
			if got := searching(); got != n {
				t.Errorf("%d threads are searching, expected %d", got, n)
			}
		}
		m.SetThreads(0)
		if st := m.Status(); st.Threads < 1 {
			t.Errorf("all cores: %+v", st)
		}
		if n := w.times(); n != 1 {
			t.Errorf("fetched %d templates, want 1", n)
		}
	})
}

// Close ends Found's context and waits until Found has returned.
func TestCloseWaitsForFoundCallback(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		release, cancelled, closed := make(chan struct{}), false, make(chan struct{})
		found := func(ctx context.Context, _ *chain.Block) error {
			<-ctx.Done()
			cancelled = true
			<-release
			return ctx.Err()
		}
		m := newFakeNode(easy).miner(t, 0, 0, func(c *Config) { c.Found = found })
		m.Start()
		synctest.Wait()
		m.Stop() // does not interrupt a running call of Found
		synctest.Wait()
		if cancelled {
			t.Fatal("Stop ended the context of Found")
		}
		go func() { m.Close(); close(closed) }()
		synctest.Wait()
		select {
		case <-closed:
			t.Fatal("Close did not wait")
		default:
		}
		close(release)
		<-closed
		if !cancelled {
			t.Error("Found's context did not end")
		}
		m.Close() // has no effect
	})
}

// TestMinerMethodsAreSafeForConcurrentUse calls all methods concurrently, for the race detector.
func TestMinerMethodsAreSafeForConcurrentUse(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	w := newFakeNode(some)
	m := w.miner(t, 2, 0)
	more := make(chan struct{}, 1)
	w.onFound = func(b *chain.Block) {
		w.set(func() { w.tip = b.ID() })
		m.Renew()
		select {
		case more <- struct{}{}:
		default:
		}
	}
	const turns = 200
	var g sync.WaitGroup
	g.Go(func() {
		for i := range turns {
			m.Start()
			m.SetThreads(1 + i%4)
		}
	})
	g.Go(func() {
		for i := range turns {
			m.SetHashRate(float64(i%3) * 1e6)
			m.Renew()
			m.Status()
		}
	})
	g.Go(func() {
		for range turns / 10 {
			m.Stop()
			tmpl := template(parentID("side"), easy, "")
			if b, err := m.Solve(t.Context(), tmpl); err != nil {
				t.Error(err)
			} else {
				mustProve(t, tmpl, b)
			}
		}
	})
	g.Wait()
	m.SetHashRate(0)
	m.Start()
	for range 2 { // the first may have been found before Start
		<-more
	}
	m.Close()
	for _, b := range w.blocks() {
		mustProve(t, w.templates[b.Header.Prev], b)
	}
}

// A rate that included the pause would be too low, and other nodes would underestimate the miner.
func TestPauseIsNeitherLoggedNorMeasured(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(never)
		var log strings.Builder
		m := w.miner(t, 1, 1000, func(c *Config) { c.Log = slog.New(slog.NewTextHandler(&log, nil)) })
		change := func(trouble error, lasts time.Duration) Status {
			w.set(func() { w.trouble = trouble })
			m.Renew()
			time.Sleep(lasts)
			return m.Status()
		}
		m.Start()
		change(nil, 20*time.Second)
		if st := change(errPaused, time.Second); st.Current != 0 || !strings.HasPrefix(st.Waiting, "alone") {
			t.Errorf("after a second of the pause: %+v", st)
		}
		time.Sleep(20 * time.Second)
		if st := change(nil, 3*time.Second); st.Current < 800 || st.Steady < 800 {
			t.Errorf("three seconds after the pause: %+v", st)
		}
		m.Close()
		if log.Len() > 0 {
			t.Errorf("the miner has logged %s", &log)
		}
	})
}

func TestBlockThatPauseDiscardsIsNoFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(easy)
		w.refuse = errPaused
		var log strings.Builder
		m := w.miner(t, 1, 0, func(c *Config) { c.Log = slog.New(slog.NewTextHandler(&log, nil)) })
		m.Start()
		synctest.Wait()
		st := m.Status()
		m.Close()
		if st.Waiting != "alone" || st.Refused != "" || st.Dropped != 1 || log.Len() > 0 {
			t.Errorf("status %+v, and the log %q", st, &log)
		}
	})
}

func TestSteadyRateOutlastsPausesButNotNewSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeNode(never)
		m := w.miner(t, 1, 1000)
		defer m.Close()
		pause := func(trouble error) func() {
			return func() {
				w.set(func() { w.trouble = trouble })
				m.Renew()
			}
		}
		for _, step := range []struct {
			name  string
			do    func()
			lasts time.Duration
			want  float64
		}{
			{"start", m.Start, 2 * time.Second, 0},
			{"measured", func() {}, 20 * time.Second, 1000},
			{"long pause", pause(errPaused), time.Minute, 1000},
			{"brief return", pause(nil), 2 * time.Second, 1000},
			{"second pause", pause(errPaused), time.Minute, 1000},
			{"same limit", func() { m.SetHashRate(1000) }, time.Minute, 1000},
			{"new limit", func() { m.SetHashRate(4000) }, time.Minute, 0},
			{"return with it", pause(nil), 2 * time.Second, 0},
			{"measured again", func() {}, 20 * time.Second, 4000},
			{"third pause", pause(errPaused), time.Minute, 4000},
			{"new threads", func() { m.SetThreads(2) }, time.Minute, 0},
			{"stop", m.Stop, time.Second, 0},
		} {
			step.do()
			time.Sleep(step.lasts)
			if got := m.Status().Steady; got < 0.8*step.want || got > 1.2*step.want {
				t.Errorf("%s: the steady rate is %.0f, want %.0f", step.name, got, step.want)
			}
		}
	})
}
