package node_test

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// catchUp syncs a new node from peers. paces holds the milliseconds that each peer needs
// per body. It returns the time in milliseconds and the number of bodies from each peer.
func catchUp(t *testing.T, blocks int, paces ...chain.Time) (took chain.Time, given []int) {
	t.Helper()
	w := spin(t, chaintest.Easy(), 1+len(paces), 7)
	fresh, first := w.hosts[0], w.hosts[1]
	for _, h := range w.hosts[2:] {
		w.link(first, h)
	}
	first.mine(blocks)
	for range 600 {
		w.run(1000)
		if first.n.Best().Height == w.hosts[len(w.hosts)-1].n.Best().Height {
			break
		}
	}
	for i, pace := range paces {
		w.hosts[1+i].pace, w.hosts[1+i].given = pace, 0
	}
	for _, h := range w.hosts[2:] {
		w.cut(first, h)
	}
	for _, h := range w.hosts[1:] {
		w.link(fresh, h)
	}
	for start := w.now; fresh.n.Best().ID != first.n.Best().ID; took = w.now - start {
		w.run(10)
		if w.now-start > 3_600_000 {
			t.Fatalf("after an hour, the new node is at height %d", fresh.n.Best().Height)
		}
	}
	w.check()
	for _, h := range w.hosts[1:] {
		given = append(given, h.given)
	}
	return took, given
}

func TestFasterPeersGetMoreRequests(t *testing.T) {
	testenv.SkipIfShort(t)
	took, given := catchUp(t, 2000, 10, 20, 40)
	t.Logf("%d ms, bodies %v", took, given)
	if ideal := chain.Time(2000 * 40 / 7); took > ideal*3/2 {
		t.Errorf("took %d ms, at full use of all peers it is %d", took, ideal)
	}
	if given[0] <= given[1] || given[1] <= given[2] || given[2] == 0 {
		t.Errorf("each peer is twice as fast as the next, but they sent %v", given)
	}
}

func TestSlowPeerDoesNotDelaySync(t *testing.T) {
	testenv.SkipIfShort(t)
	alone, _ := catchUp(t, 1000, 20)
	for _, slow := range []chain.Time{200, 3000, 30_000} {
		took, given := catchUp(t, 1000, slow, 20)
		t.Logf("with a peer that takes %d ms a body: %d ms instead of %d, bodies %v", slow, took, alone, given)
		if took > alone*5/4+6000 {
			t.Errorf("a peer that takes %d ms a body makes it %d ms instead of %d", slow, took, alone)
		}
		if given[0]+given[1] > 1000*11/10+16 {
			t.Errorf("%v bodies for 1000 blocks", given)
		}
	}
}

func TestSyncUsesFullCapacityOfSinglePeer(t *testing.T) {
	took, given := catchUp(t, 1000, 20)
	if took > 1000*20*5/4 || given[0] > 1000+128 {
		t.Errorf("%d ms, %v bodies", took, given)
	}
}

// A lost message can contain many bodies, but counts as one failure.
func TestLostRequestShrinksDownloadWindowOnlyOnce(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 100)
	s.Fork("0", names...)
	s.meet("one", "a100")
	s.meet("two", "a100")
	s.done(s.n.Headers(s.now, "one", s.headers(names...)))
	before := s.asked(node.WantBodies)["one"]
	for _, a := range s.out.Ask {
		if a.From == "one" && a.Request.Want == node.WantBodies {
			s.done(s.n.Failed(s.now, a.From, a.Request))
		}
	}
	if after := s.asked(node.WantBodies)["one"]; len(before) != 16 || len(after) != 12 {
		t.Errorf("%d bodies were requested from the peer, and %d after the request was lost; want 16 and 12", len(before), len(after))
	}
	s.wait(node.BodyWait + 1)
	if again := s.asked(node.WantBodies)["one"]; len(again) != 9 {
		t.Errorf("%d bodies were requested from the peer after a timeout, want 9", len(again))
	}
}
