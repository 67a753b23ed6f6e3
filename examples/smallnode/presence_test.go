package main

import (
	"testing"
	"time"

	"golang.org/x/time/rate"
)

// The peer allows a burst of two. A late claim arrives just before the next one, and they use it up.
func TestPresenceIntervalLeavesRoomForGoodbyeAfterLateClaim(t *testing.T) {
	limit := rate.NewLimiter(rate.Every(time.Second), 2)
	now := time.Now()
	limit.AllowN(now, 2)
	now = now.Add(presenceInterval)
	if !limit.AllowN(now, 2) {
		t.Error("the peer drops the next claim, or a goodbye that follows it at once")
	}
}
