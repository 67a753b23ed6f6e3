package node

import (
	"testing"

	"cairn/chain"
)

func TestTipAnnouncementDelayIsEstimatedFromPeerClock(t *testing.T) {
	const start, ahead, week = chain.Time(1e12), 7000, 7 * 24 * 3600_000 // the peer's clock is 7 s ahead
	timed := Hello{Time: start + ahead, Tip: TipClaim{Counter: uint64(start + ahead)}}
	for _, c := range []struct {
		name          string
		hello         Hello
		arrival, made chain.Time // time since the hello
		connected     bool
		want          chain.Time
	}{
		{"prompt", timed, 10_000, 10_000, true, 0},
		{"faster than the hello", timed, 10_000, 10_200, true, 0},
		{"held back", timed, 50_000, 10_000, true, 40_000 - 50_000/maxDrift},
		{"the peer's clock loses a minute in a week", timed, week, week - 60_000, true, 0},
		{"relayed", timed, 50_000, 10_000, false, 0},
		{"the counter is not a time", Hello{Time: start + ahead, Tip: TipClaim{Counter: 1}}, 50_000, 10_000, true, 0},
	} {
		var d claimDelay
		d.reset(start, c.hello)
		d.estimate(start+c.arrival, uint64(start+ahead+c.made), c.connected)
		if d.latest != c.want {
			t.Errorf("%s: delay %d ms, want %d", c.name, d.latest, c.want)
		}
	}
}
