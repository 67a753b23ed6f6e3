package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// awaitingWithheldBodies returns a node that has requested the bodies of two branches from five peers for a minute.
func awaitingWithheldBodies(t *testing.T) *harness {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.Fork("0", "b1")
	for _, p := range []node.Peer{"p1", "p2", "p3", "p4", "p5"} {
		s.offer(p, "a1", "a2")
		s.failBodyRequests(s.out.Ask)
	}
	s.done(s.n.Headers(s.now, "p1", s.headers("b1")))
	s.failBodyRequests(s.out.Ask)
	s.failRequestsFor(60)
	return s
}

// failRequestsFor lets some seconds pass, and calls Tick when it is due. It returns the requests for bodies, which all
// fail, and the number of ticks.
func (hn *harness) failRequestsFor(seconds chain.Time) (requests []string, ticks int) {
	end := hn.now + seconds*1000
	for ; hn.n.Due(hn.now) <= end; ticks++ {
		asks := hn.wait(hn.n.Due(hn.now) - hn.now).Ask
		for _, a := range asks {
			for _, name := range hn.list(a.Request.IDs) {
				requests = append(requests, fmt.Sprintf("%d %s %s", hn.now, a.From, name))
			}
		}
		hn.failBodyRequests(asks)
	}
	hn.now = end
	return requests, ticks
}

func TestSuspendRetriesKeepsLaterRequests(t *testing.T) {
	for _, seconds := range []chain.Time{10, 130, 3700} {
		whole, quick := awaitingWithheldBodies(t), awaitingWithheldBodies(t)
		whole.failRequestsFor(seconds)
		quick.n.SuspendPolls()
		if err := quick.n.SuspendRetries(func(chain.Hash) bool { return true }); err != nil {
			t.Fatal(err)
		}
		if _, ticks := quick.failRequestsFor(seconds); ticks > 0 {
			t.Errorf("%d ticks in %d s", ticks, seconds)
		}
		quick.n.ResumePolls(quick.now)
		got, _ := quick.failRequestsFor(600)
		if want, _ := whole.failRequestsFor(600); len(want) != 20 || !slices.Equal(got, want) {
			t.Errorf("requests after %d s: %v, want %v", seconds, got, want)
		}
	}
}

func TestSuspendRetriesKeepsRequestsForAvailableBodies(t *testing.T) {
	whole, quick := awaitingWithheldBodies(t), awaitingWithheldBodies(t)
	quick.n.SuspendPolls()
	if err := quick.n.SuspendRetries(func(id chain.Hash) bool { return quick.name(id) == "a1" }); err != nil {
		t.Fatal(err)
	}
	got, _ := quick.failRequestsFor(600)
	all, _ := whole.failRequestsFor(600)
	want := slices.DeleteFunc(all, func(request string) bool { return strings.HasSuffix(request, "a1") })
	if len(want) != 10 || !slices.Equal(got, want) {
		t.Errorf("requests: %v, want %v", got, want)
	}
}
