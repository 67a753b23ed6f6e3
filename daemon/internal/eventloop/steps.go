package eventloop

import (
	"sync"
	"time"
)

// steps records the duration of the longest recent call in the event loop. During such a call, all other callers must
// wait.
type steps struct {
	mu     sync.Mutex
	minute time.Time     // start of the current minute; guarded by mu
	now    time.Duration // duration of the longest call that has ended in the current minute; guarded by mu
	last   time.Duration // duration of the longest call that ended in the previous minute; guarded by mu
}

// recordCall records the duration of a call in the event loop, and the time at which the call ended.
func (s *steps) recordCall(long time.Duration, end time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rotateMinute(end)
	s.now = max(s.now, long)
}

// longestRecentCall returns the duration of the longest call in the current minute and the previous one.
func (s *steps) longestRecentCall(at time.Time) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rotateMinute(at)
	return max(s.now, s.last)
}

// rotateMinute starts a new minute if the current one is over. The old one then becomes the previous minute.
func (s *steps) rotateMinute(at time.Time) {
	past := at.Sub(s.minute)
	if past < time.Minute {
		return
	}
	s.last = s.now
	if past >= 2*time.Minute {
		s.last = 0
	}
	s.minute, s.now = at, 0
}

// LongestRecentCall returns the duration of the longest call in the current minute and the previous one.
func (l *Loop) LongestRecentCall() time.Duration { return l.steps.longestRecentCall(time.Now()) }
