package sim

import (
	"testing"

	"cairn/chain"
)

// Real nodes with links of 1 s reconnected 7.06 and 7.08 s after a heal.
func TestReconnectingTakesSevenLinkDelays(t *testing.T) {
	for links, want := range map[string]chain.Time{"0ms": 350, "50ms": 700, "1s": 7350} {
		for _, faults := range []string{"at 5s cut ann | ben; at 55s heal", "at 5s stop ben; at 55s start ben"} {
			live := open(t, parseAgreeing(t, "nodes ann ben; until 95s; links "+links+"; "+faults).Text, 1)
			for _, after := range []chain.Time{want - 1, want} {
				live.pass(t, 55_000+int64(after))
				if got := live.p.n.edges[0].alive(); got != (after == want) {
					t.Errorf("links %s, %s: connected is %v after %d ms", links, faults, got, after)
				}
			}
		}
	}
}

func TestClockThatWasSetBackRunsAtHalfSpeedHoweverOftenItIsRead(t *testing.T) {
	var c monotonicClock
	c.set(100_000, -10_000)
	for after := range chain.Time(30_000) {
		if got, want := c.at(100_000+after), 100_000+max(after/2, after-10_000); got != want {
			t.Fatalf("after %d ms, the clock shows %d instead of %d", after, got, want)
		}
	}
}
