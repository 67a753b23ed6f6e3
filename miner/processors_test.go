package miner

import (
	"runtime"
	"testing"
	"testing/synctest"

	"cairn/test/testproc"
)

func TestSearchThreadsAddNoProcessorInBubbleWithRaceDetector(t *testing.T) {
	if !testproc.RaceDetector() {
		t.Skip("needs -race")
	}
	testproc.InBubble(t, func(t *testing.T) {
		m := newFakeNode(never).miner(t, 2, 1)
		m.Start()
		synctest.Wait()
		if got := runtime.GOMAXPROCS(0); got != 1 {
			t.Errorf("GOMAXPROCS is %d, so two threads can run the bubble's timers at once", got)
		}
	})
}

// Each search thread adds a processor while it runs, and another miner does not count those as cores.
func TestSearchThreadsRaiseGOMAXPROCSWhileRunning(t *testing.T) {
	before := runtime.GOMAXPROCS(0)
	if raceDetector && before == 1 {
		t.Skip("with -race, a single processor stays single")
	}
	m := newFakeNode(never).miner(t, 3, 0)
	m.Start()
	for m.Status().Hashes == 0 {
		runtime.Gosched()
	}
	other := newFakeNode(never).miner(t, 0, 0)
	if got := other.Status().Threads; got != before {
		t.Errorf("a second miner has %d threads, want %d", got, before)
	}
	m.SetThreads(2)
	m.Close()
	if got := runtime.GOMAXPROCS(0); got != before {
		t.Errorf("GOMAXPROCS is %d after Close, want %d", got, before)
	}
	away := addProcessor()
	if got := runtime.GOMAXPROCS(0); got != before+1 {
		t.Errorf("GOMAXPROCS is %d, want one more than %d", got, before)
	}
	away()
	away() // has no effect
	if got := runtime.GOMAXPROCS(0); got != before {
		t.Errorf("GOMAXPROCS is %d, want %d", got, before)
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(before + 5))
	addProcessor()()
	if got := runtime.GOMAXPROCS(0); got != before+5 {
		t.Errorf("GOMAXPROCS is %d after the program set it to %d", got, before+5)
	}
}
