package miner

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
)

// Other nodes would underestimate a miner whose rate included the time in which it could not search.
func TestSteadyRateOutlastsEveryInterruption(t *testing.T) {
	const limit = 1000
	errFault := errors.New("a fault")
	for name, interrupt := range map[string]func(w *fakeNode, commit chan struct{}){
		"a pause":             func(w *fakeNode, _ chan struct{}) { w.trouble = errPaused },
		"a fault of Source":   func(w *fakeNode, _ chan struct{}) { w.trouble = errFault },
		"an invalid template": func(w *fakeNode, _ chan struct{}) { w.bits = 0 },
		"refused blocks":      func(w *fakeNode, _ chan struct{}) { w.bits, w.refuse = easy, errFault },
		"a blocked commit":    func(w *fakeNode, commit chan struct{}) { w.bits, w.onFound = easy, func(*chain.Block) { <-commit } },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, commit := newFakeNode(never), make(chan struct{})
				m := w.miner(t, 1, limit)
				watch := func(when string) {
					for range 400 {
						time.Sleep(100 * time.Millisecond)
						if got := m.Status().Steady; got < 0.8*limit || got > 1.2*limit {
							t.Errorf("%s, the steady rate is %.0f", when, got)
							return
						}
					}
				}
				m.Start()
				time.Sleep(5500 * time.Millisecond)
				w.set(func() { interrupt(w, commit) })
				m.Renew()
				watch("during it")
				w.set(func() { w.trouble, w.refuse, w.bits = nil, nil, never })
				close(commit)
				watch("after it")
			})
		})
	}
}

// The process is suspended directly after a sample, and before the meter has enough samples to dilute that.
func TestSteadyMeterKeepsHalfTheRateAfterAnySuspension(t *testing.T) {
	for suspended := 50 * time.Millisecond; suspended < time.Minute; suspended += 50 * time.Millisecond {
		var m steadyMeter
		resumed := sampleInterval + suspended
		for due := sampleInterval; due < resumed+window; due += sampleInterval {
			at, idle := due, time.Duration(0)
			if due > sampleInterval {
				at, idle = max(due, resumed), suspended
			}
			m.addSample(sample{at: time.Time{}.Add(at), total: uint64((at - idle).Milliseconds())}, false)
			if got := m.rate(); got != 0 && got < 500 {
				t.Fatalf("suspended for %v: the rate is %.0f at %v", suspended, got, at)
			}
		}
		if got := m.rate(); got < 850 || got > 1001 {
			t.Fatalf("suspended for %v: the rate ends at %.0f", suspended, got)
		}
	}
}
