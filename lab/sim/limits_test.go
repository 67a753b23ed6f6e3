package sim

import (
	"context"
	"errors"
	"strings"
	"testing"
)

func TestPlayCanBeInterruptedWhileItLinksHosts(t *testing.T) {
	s := parse(t, "nodes 300\nuntil 10s")
	interrupted := func() error { return context.Canceled }
	allocations := testing.AllocsPerRun(1, func() {
		if _, err := Play(interrupted, s, Run{}); !errors.Is(err, context.Canceled) {
			t.Errorf("it ended with %v", err)
		}
	})
	if links := 300 * 299 / 2; allocations > float64(links) {
		t.Errorf("%.0f allocations are enough for all %d links", allocations, links)
	}
}

// Without delays, all handshakes take place in the first millisecond.
func TestRunCanBeInterruptedWithinOneMillisecond(t *testing.T) {
	p, err := newPlay(parse(t, "nodes 40\nuntil 10s"), 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = p.run(func() error {
		if p.n.Events > 0 {
			return context.Canceled
		}
		return nil
	})
	if !errors.Is(err, context.Canceled) || p.n.Events >= 40*39 {
		t.Errorf("it ended with %v after %d events", err, p.n.Events)
	}
}

func TestNewLiveRefusesTooManyLinks(t *testing.T) {
	_, err := NewLive(parse(t, "nodes 10000\nuntil 10s\ntopology random 26"), 1)
	if err == nil || !strings.HasPrefix(err.Error(), "line 3: 10000 nodes with 260000 links exceed the limit of 250000") {
		t.Error(err)
	}
}
