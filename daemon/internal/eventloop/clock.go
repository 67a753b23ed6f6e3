package eventloop

import (
	"sync"
	"time"

	"cairn/chain"
	"cairn/node/timeouts"
)

// Clock is the node's clock. It never goes back, even if the machine's clock is set back. It never stops
// either, because requests would then not time out, and payments would not be resent. Instead, it runs at half speed
// until the machine's clock has caught up, like adjtime (RFC 5905 §11.3).
type Clock struct {
	clock func() time.Time

	mu    sync.Mutex // guards the fields below
	last  chain.Time
	slow  bool       // whether this clock runs at half speed, because the machine's clock was set back
	from  chain.Time // time that this clock showed when the machine's clock was set back
	since time.Time  // when the machine's clock was set back; only the monotonic reading is used

	start time.Time     // when this clock was created
	set   time.Duration // difference between the machine's clock and the monotonic clock, at start or after the last jump
}

// DetectWallClockJump reports whether the machine's clock was set or the machine slept since the last call. In both
// cases, the wall clock and the monotonic clock have advanced by different amounts.
func (c *Clock) DetectWallClockJump(moment time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	set := time.Duration(c.WallTime())*time.Millisecond - moment.Sub(c.start)
	if (set - c.set).Abs() < leap {
		return false
	}
	c.set = set
	return true
}

// leap is the smallest change of the machine's clock that DetectWallClockJump reports.
const leap = time.Duration(timeouts.ClockJump) * time.Millisecond

// now returns the node's time. The argument is the current time, of which only the monotonic reading is used.
func (c *Clock) now(moment time.Time) chain.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	clock := c.WallTime()
	if clock >= c.last {
		c.last, c.slow = clock, false
		return clock
	}
	if !c.slow {
		c.slow, c.from, c.since = true, c.last, moment
	}
	c.last = max(c.last, c.from+chain.Time(moment.Sub(c.since).Milliseconds()/2))
	return c.last
}

// LeadOverWallClock returns how far the node's clock is ahead of the machine's clock. The result is 0 unless the
// machine's clock was set back.
func (c *Clock) LeadOverWallClock() chain.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return max(0, c.last-c.WallTime())
}

// WallTime returns the time of the machine's clock, which may have been set back.
func (c *Clock) WallTime() chain.Time { return chain.Time(c.clock().UnixMilli()) }

// Now returns the node's time. All recorded events use it, so an event never has an earlier time than the one before
// it, even if the machine's clock is set back.
func (c *Clock) Now() chain.Time { return c.now(time.Now()) }
