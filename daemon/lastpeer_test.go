package daemon

import (
	"log/slog"
	"strings"
	"testing"
	"time"
)

// watchedLog is a lastPeerLog with its own clock and output.
type watchedLog struct {
	*lastPeerLog
	now  time.Time
	out  strings.Builder
	stop chan struct{}
}

func newWatchedLog() *watchedLog {
	w := &watchedLog{now: time.Unix(1_800_000_000, 0), stop: make(chan struct{})}
	w.lastPeerLog = newLastPeerLog(slog.New(slog.NewTextHandler(&w.out, nil)), w.stop)
	return w
}

// see observes one number of peers in each second.
func (w *watchedLog) see(peers ...int) {
	for _, n := range peers {
		w.now = w.now.Add(time.Second)
		w.observe(w.now, n)
	}
}

func (w *watchedLog) lines() (losses, returns int) {
	return strings.Count(w.out.String(), "lost its last peer"), strings.Count(w.out.String(), "has a peer again")
}

func TestLastPeerLogReportsEachLossAndReturnOnce(t *testing.T) {
	for name, c := range map[string]struct {
		peers           []int
		losses, returns int
	}{
		"never a peer":      {[]int{0, 0}, 0, 0},
		"the first peer":    {[]int{0, 1}, 0, 0},
		"one of two leaves": {[]int{2, 1}, 0, 0},
		"the last leaves":   {[]int{1, 0, 0}, 1, 0},
		"it returns":        {[]int{1, 0, 1, 2}, 1, 1},
		"it leaves again":   {[]int{1, 0, 1, 0}, 2, 1},
	} {
		w := newWatchedLog()
		w.see(c.peers...)
		if losses, returns := w.lines(); losses != c.losses || returns != c.returns {
			t.Errorf("%s:\n%s", name, &w.out)
		}
	}
}

func TestLastPeerLogIsSilentAtStop(t *testing.T) {
	w := newWatchedLog()
	w.see(1)
	close(w.stop)
	w.see(0)
	if w.out.Len() > 0 {
		t.Error(&w.out)
	}
}

func TestLastPeerLogLimitsPeerThatComesAndGoes(t *testing.T) {
	w := newWatchedLog()
	for range 100 {
		w.see(0, 1)
	}
	if losses, returns := w.lines(); losses != lastPeerBurst || returns != lastPeerBurst {
		t.Fatalf("%d losses and %d returns are logged", losses, returns)
	}
	w.out.Reset()
	w.see(make([]int, lastPeerEvery/time.Second)...)
	// The first loss was in second 3, and the peer was last there in second 200.
	if losses, _ := w.lines(); losses != 1 || !strings.Contains(w.out.String(), "alone_for=6m4") {
		t.Errorf("the loss that lasts is logged as: %s", &w.out)
	}
}
