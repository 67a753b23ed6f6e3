package sim

import (
	"testing"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/node/timeouts"
	"cairn/test/testenv"
)

// Eve is the only link between ann and ben, so they agree only if they accept her again.
func TestBanEndsAfterAMinute(t *testing.T) {
	r := playSeed(t, parseAgreeing(t, "nodes ann eve ben; topology edges ann-eve eve-ben; blocks every 10s; until 6m; "+
		"at 2s turn eve spamming; at 10s turn eve honest; at 90s ann pays ben 1 as LATE; "+
		"expect eve is banned; expect LATE is confirmed"), 1)
	if r.Report.Verdict != judge.Pass {
		t.Errorf("%s: %+v", r.Report.Verdict, r.Report.Checks)
	}
	for _, e := range r.Record[0] {
		if e.Is == history.Banned && e.Lasts != 60_000 {
			t.Errorf("the history says that the ban lasts %d ms", e.Lasts)
		}
	}
}

func TestBanIsRenewedIfPeerMisbehavesAgain(t *testing.T) {
	testenv.SkipIfShort(t)
	s := parseAgreeing(t, "nodes ann eve; until 75s; at 2s turn eve spamming; at 8s turn eve honest; at 66s turn eve spamming")
	var times []int64
	for _, e := range playSeed(t, s, 1).Record[0] {
		if e.Is == history.Banned {
			times = append(times, e.Time)
		}
	}
	if len(times) != 2 || times[1]-times[0] < 60_000 {
		t.Errorf("ann banned eve at %v, want twice, and a minute apart", times)
	}
}

func TestPeerFaultsDecay(t *testing.T) {
	const half = timeouts.FaultHalfLife
	for age, hundredths := range map[chain.Time]int64{0: 400, half / 2: 282, half: 200, 2 * half: 100, 1000 * half: 0} {
		if got := (peerFaults{count: 4 * oneFault, at: 7}).decayedCount(7+age) * 100 / oneFault; got != hundredths {
			t.Errorf("after %d ms, %d hundredths of 4 faults are left, want %d", age, got, hundredths)
		}
	}
}
