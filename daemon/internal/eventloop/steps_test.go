package eventloop

import (
	"testing"
	"time"
)

func TestLongestStepDurationExpiresAfterTwoMinutes(t *testing.T) {
	var s steps
	began := time.Unix(1_900_000_000, 0)
	at := func(seconds int) time.Time { return began.Add(time.Duration(seconds) * time.Second) }
	for _, c := range []struct {
		second     int
		took, want time.Duration
	}{
		{0, 5, 5}, {30, 9, 9}, {59, 2, 9}, // in the first minute
		{61, 3, 9}, {119, 1, 9}, // in the second minute, the first still counts
		{122, 4, 4}, // in the third minute, only the second still counts, whose longest was 3
		{400, 1, 1}, // after a longer pause
	} {
		s.recordCall(c.took, at(c.second))
		if got := s.longestRecentCall(at(c.second)); got != c.want {
			t.Errorf("second %d: the longest is %d, want %d", c.second, got, c.want)
		}
	}
	if got := s.longestRecentCall(at(10_000)); got != 0 {
		t.Errorf("long after, the longest is %d", got)
	}
}
