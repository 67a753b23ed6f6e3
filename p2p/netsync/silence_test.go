package netsync_test

import (
	"slices"
	"testing"

	"cairn/node"
	"cairn/p2p/netsync"
)

// watched is a Machine with the peer "a", which answers hellos for as long as answers is set.
type watched struct {
	*harness
	answers bool
	hellos  int
}

func newWatched(t *testing.T, outbound bool) *watched {
	w := &watched{answers: true, harness: newHarness(t, func(c *netsync.Config) {
		c.WatchClaims, c.Outbound = true, func(node.Peer) bool { return outbound }
	})}
	w.do(w.m.Met(w.now, "a"))
	return w
}

// untilReconnect runs for the given number of seconds, or until the Machine reconnects, and returns how many have
// passed.
func (w *watched) untilReconnect(most int, eachSecond func(int)) int {
	for second := range most {
		for _, a := range take[*netsync.Ask](w.harness) {
			if a.Request.Want == node.WantHello && w.answers {
				w.hellos++
				w.answer(a, w.hello(), nil)
			}
		}
		if len(take[netsync.Reconnect](w.harness)) > 0 {
			return second
		}
		if eachSecond != nil {
			eachSecond(second)
		}
		w.pass(1000)
	}
	return most
}

func TestPeerWhoseClaimsArriveIsLeftAlone(t *testing.T) {
	w := newWatched(t, true)
	ran := w.untilReconnect(300, func(second int) {
		if second%11 == 0 {
			w.hearClaim("a", "a")
		}
		if silent := w.m.SilentPeers(w.now); silent != nil {
			t.Fatalf("silent after %d s: %v", second, silent)
		}
	})
	if ran != 300 || w.hellos != 1 {
		t.Errorf("%d hellos in %d s", w.hellos, ran)
	}
}

func TestPeerWhoseClaimsStopIsAskedAndThenReconnected(t *testing.T) {
	w := newWatched(t, true)
	for _, want := range []int{25, 53, 101} { // reconnections that do not help become rarer
		if ran := w.untilReconnect(300, nil); ran != want {
			t.Errorf("reconnected after %d s, want %d", ran, want)
		}
		if age := w.now - w.n.Claims()[0].Seen; age > 5000 || !slices.Equal(w.m.SilentPeers(w.now), []node.Peer{"a"}) {
			t.Errorf("the peer's tip is %d ms old; silent peers: %v", age, w.m.SilentPeers(w.now))
		}
		w.do(w.m.Left(w.now, "a"))
		w.do(w.m.Met(w.now, "a"))
	}
}

// During a cut, the driver must be the first to close the connection.
func TestPeerThatAnswersNothingIsReconnectedLate(t *testing.T) {
	w := newWatched(t, true)
	if ran := w.untilReconnect(300, func(int) { w.answers = false }); ran != 53 {
		t.Errorf("reconnected after %d s", ran)
	}
	if silent := w.m.SilentPeers(w.now); silent != nil {
		t.Errorf("a cut is taken for broken gossip from %v", silent)
	}
}

func TestInboundClientWithoutClaimsStaysConnected(t *testing.T) {
	w := newWatched(t, false)
	if ran := w.untilReconnect(300, nil); ran != 300 || w.m.SilentPeers(w.now) != nil {
		t.Errorf("after %d s, the silent peers are %v", ran, w.m.SilentPeers(w.now))
	}
	w.hearClaim("a", "a")
	if ran := w.untilReconnect(300, nil); ran > 30 {
		t.Errorf("a peer that has claimed a tip once is reconnected after %d s", ran)
	}
}
