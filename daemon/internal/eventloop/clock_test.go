package eventloop

import (
	"testing"
	"time"

	"cairn/chain"
)

// Whatever the machine's clock does, the node's time never goes back and never stops, and it agrees with the clock
// again later.
func TestNodeTimeAdvancesWhenSystemClockGoesBack(t *testing.T) {
	clock, moment := time.UnixMilli(5000), time.Now()
	line := Clock{clock: func() time.Time { return clock }}
	for _, at := range []struct{ passed, clock, want, ahead int64 }{
		{0, 5000, 5000, 0},
		{0, 4000, 5000, 1000}, // the clock is set back by a second
		{500, 4500, 5250, 750},
		{500, 5000, 5500, 500},
		{500, 3000, 5750, 2750}, // and again before the time has caught up
		{3000, 5700, 7250, 1550},
		{5000, 11000, 11000, 0},      // caught up
		{10, 90_000, 90_000, 0},      // the machine slept, or the clock was set forward
		{10, 10_000, 90_000, 80_000}, // and back
		{20, 10_020, 90_010, 79_990},
	} {
		moment, clock = moment.Add(time.Duration(at.passed)*time.Millisecond), time.UnixMilli(at.clock)
		if got := line.now(moment); got != chain.Time(at.want) {
			t.Errorf("the clock shows %d: the time is %d, want %d", at.clock, got, at.want)
		}
		if got := line.LeadOverWallClock(); got != chain.Time(at.ahead) {
			t.Errorf("the clock shows %d: it is %d behind, want %d", at.clock, got, at.ahead)
		}
	}
}
