package daemon

import (
	"testing"
	"time"
)

func TestBanTimesRoundToWholeSeconds(t *testing.T) {
	at := time.Unix(1_800_000_000, 0)
	for stray, want := range map[time.Duration]int64{
		0: 0, -time.Microsecond: 0, time.Microsecond: 0,
		500 * time.Millisecond: 0, -500 * time.Millisecond: -1,
	} {
		if got := wholeSeconds(at.Add(stray)) - at.Unix(); got != want {
			t.Errorf("%v from a whole second: %d, want %d", stray, got, want)
		}
	}
}
