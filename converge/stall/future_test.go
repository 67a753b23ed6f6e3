package stall

import (
	"strings"
	"testing"
)

const seeManual = "or see \"Blocks in the future\" in `cairn help troubleshooting`"

func inAnHour(w *world) { w.Future = &Future{Wait: 3600} }

func paused(w *world) {
	nobodyMines(w)
	w.Miner = Miner{On: true, Paused: "why"}
	w.Idle = shortIdle
}

func leadsInFuture(name string, seconds int64) change {
	return has(name, Trouble{Lag: longLag, Heavier: true, Future: seconds})
}

func TestOfFindsBestBlockInFuture(t *testing.T) {
	const sentence = "the best block is in the future, so no block can follow it for 60 min: " +
		"if this node's clock is behind, correct it; otherwise wait, " + seeManual
	stuck := has("ben", Trouble{Lag: 60})
	checkCauses(t, []causeCase{
		{"at once", []change{inAnHour, starting}, Clock, sentence, ""},
		{"no miner could help", []change{inAnHour, nobodyMines, idle(60)}, Clock, sentence, ""},
		{"no request could help", []change{inAnHour, regtest, paidAt(1), timedOut}, Clock, sentence, ""},
		{"ben is right not to follow", []change{inAnHour, stuck}, Clock, sentence, ""},
		{"an unknown payment", []change{inAnHour, stuck, unseen}, Clock, sentence, ""},
		{"a paused miner keeps its code", []change{inAnHour, paused}, MinerPaused, sentence, ""},
		{"a paused miner beside a peer that lags", []change{inAnHour, paused, stuck}, Clock, sentence, ""},
		{"the peers know that the clock is behind", []change{inAnHour, func(w *world) { w.Clock = "set it" }}, Clock, "set it", ""},
		{"a heavier branch will replace it", []change{inAnHour, downloading, leads}, CatchingUp, "wait until it has finished", ""},
	})
}

func TestFutureOffersNoResetThatWouldFail(t *testing.T) {
	for future, end := range map[Future]string{
		{Wait: 1, Genesis: true}:                   "wait, or create a new network, because even the genesis block is in the future",
		{Wait: 1, Genesis: true, Validators: true}: "wait, or create a new network, because even the genesis block is in the future",
		{Wait: 1, Validators: true}:                "otherwise wait",
	} {
		if text := future.String(); !strings.HasSuffix(text, end) || strings.Contains(text, "reset") {
			t.Errorf("%+v: %s", future, text)
		}
	}
}

func TestOfFindsPeerWithBestBlockInFuture(t *testing.T) {
	const sentence = "the best block of ben is in the future, so this node cannot accept it for 60 min: " +
		"if this node's clock is behind, correct it; otherwise wait"
	const dismiss = "cairn peers; cairn peers dismiss ben"
	ben, cat := leadsInFuture("ben", 3600), joins("cat", 500e3)
	checkCauses(t, []causeCase{
		{"one peer", []change{ben}, PeerClock, sentence, ""},
		{"the later of two", []change{cat, leadsInFuture("ben", 5), leadsInFuture("cat", 9)}, PeerClock, "accept it for 9 s", ""},
		{"beside a stuck peer", []change{cat, ben, has("cat", Trouble{Lag: 60})}, PeerClock, sentence, ""},
		{"its time has come", []change{leadsInFuture("ben", 0)}, CatchingUp, "has not received its blocks", ""},
		{"a lighter branch is no excuse", []change{has("ben", Trouble{Lag: 15, Future: 3600})}, PeerStuck, "ben has not followed", dismiss},
		{
			"its clock is still ahead",
			[]change{has("ben", Trouble{Lag: 15, Heavier: true, Future: 3576, Offset: 3600})},
			PeerClock, "the clock of ben is 60 min ahead", dismiss,
		},
	})
}

// A running wait must print the new cure once the user has corrected a clock.
func TestSameNoticesThatOnlyBlocksRemainInFuture(t *testing.T) {
	wrongHere, wrongThere := func(w *world) { w.Clock = "set it" }, has("ben", Trouble{Lag: 15, Offset: 3600})
	if causeAfter([]change{wrongHere}).Same(causeAfter([]change{inAnHour})) {
		t.Error("a wrong clock is the same as a best block in the future")
	}
	if causeAfter([]change{wrongThere}).Same(causeAfter([]change{leadsInFuture("ben", 3600)})) {
		t.Error("a peer's wrong clock is the same as its best block in the future")
	}
	if !causeAfter([]change{leadsInFuture("ben", 9)}).Same(causeAfter([]change{leadsInFuture("ben", 3600)})) {
		t.Error("the remaining time makes another cause")
	}
}
