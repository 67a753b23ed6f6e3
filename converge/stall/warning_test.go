package stall

import "testing"

func TestCoversWarningOfSameCauseOrPeer(t *testing.T) {
	skew, future := Warning{Cause: Clock}, Warning{Cause: FutureTip}
	for name, c := range map[string]struct {
		changes []change
		covered Warning
		other   Warning
	}{
		"a wrong clock":         {[]change{func(w *world) { w.Clock = "wrong" }}, skew, future},
		"a block in the future": {[]change{inAnHour}, future, skew},
		"a peer's block":        {[]change{leadsInFuture("ben", 3600)}, Warning{Peer: healthy().peer("ben").ID}, future},
	} {
		cause := causeAfter(c.changes)
		if !cause.Covers(c.covered) || cause.Covers(c.other) || cause.Covers(Warning{Text: cause.Text}) {
			t.Errorf("%s: %+v must cover %+v, and nothing else", name, cause, c.covered)
		}
	}
	if (*Cause)(nil).Covers(skew) {
		t.Error("no cause covers a warning")
	}
}
