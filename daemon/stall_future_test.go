package daemon_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/daemon"
)

// cause returns the cause that `cairn status` would name.
func (tn *testNode) cause() stall.Cause {
	tn.t.Helper()
	return *cmp.Or(tn.convergenceOf(tn.tip().ID).StallOfNode(), &stall.Cause{})
}

// wantFutureCause checks the cause for a best block in the future. Neither it nor a warning may advise a restart or a
// dismissal.
func (tn *testNode) wantFutureCause(code string, parts ...string) {
	tn.t.Helper()
	cause := tn.cause()
	isMissing := func(part string) bool { return !strings.Contains(cause.Text, part) }
	if cause.Code != code || len(cause.Commands) > 0 || isMissing("is in the future") || slices.ContainsFunc(parts, isMissing) {
		tn.t.Errorf("got %+v, want %s with %q and no commands", cause, code, parts)
	}
	for _, text := range append(tn.warnings(), cause.Text) {
		if strings.Contains(text, "restart") || strings.Contains(text, "dismiss") {
			tn.t.Errorf("futile advice: %s", text)
		}
	}
}

// wantLoggedStall checks that the log and the metrics report a fault.
func (tn *testNode) wantLoggedStall(code string) {
	tn.t.Helper()
	value, _ := tn.counts("cairn_stall", "code", code, "fault", "true")
	if value != 1 || strings.Count(tn.log.String(), `level=WARN msg="held up" code=`+code) != 1 {
		tn.t.Errorf("the metric is %v, and the log says:\n%s", value, tn.log)
	}
}

// joinWithFutureBlock starts a node that mines a block while its clock is ahead. The clock is then corrected.
func (v *virtual) joinWithFutureBlock(ahead time.Duration) *testNode {
	clock := newClock(ahead)
	n := v.join(clock.drive)
	n.generate(1)
	clock.off.Store(0)
	return n
}

func TestCauseNamesBestBlockInFutureOnBothSides(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		v := newVirtual(t, p)
		ann := v.joinWithFutureBlock(time.Duration(p.Ahead)*time.Second + 5*time.Minute)
		ben := v.join(nil)
		time.Sleep(time.Minute) // virtual time in which each node sees the other one lag
		ann.wantFutureCause(stall.Clock, "for 4 min", "`cairn help troubleshooting`")
		ben.wantFutureCause(stall.PeerClock, "for 4 min")
		ben.wantLoggedStall(stall.PeerClock)
		if text := ben.cause().Text; strings.Contains(text, "troubleshooting") {
			t.Errorf("the cures of the manual would not help ben: %s", text)
		}

		v.within(5*time.Minute, "ben accepts the block", sameTip(ann, ben))
		for _, n := range v.nodes {
			v.within(time.Minute, "the cause ends", func() bool { return n.cause().Code == "" })
		}
		v.within(time.Minute, "ben logs the end", func() bool { return strings.Contains(ben.log.String(), "no longer held up") })
		if _, found := ben.counts("cairn_stall"); found {
			t.Error("the metric outlasts the stall")
		}
	})
}

func TestCauseKeepsCodeOfMinerThatBestBlockInFuturePauses(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Dev())
		ann := v.joinWithFutureBlock(time.Hour)
		if err := ann.Node.StartMining(t.Context(), 1); err != nil {
			t.Fatal(err)
		}
		v.within(time.Minute, "the miner is paused", func() bool { return ann.cause().Code == stall.MinerPaused })
		ann.wantFutureCause(stall.MinerPaused, "for 59 min", "`cairn help troubleshooting`")
	})
}

func TestCauseNamesGenesisBlockInFuture(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Dev()
		early := func(cfg daemon.Config) daemon.Config {
			cfg.Clock = func() time.Time { return time.Unix(int64(p.Genesis.Header.Time)-p.Ahead-90, 0) }
			return cfg
		}
		newVirtual(t, p).join(early).wantFutureCause(stall.Clock, "for 90 s", "clock is behind, correct it", "create a new network")
	})
}

func TestCauseOffersNoResetOnNetworkWithValidators(t *testing.T) {
	p, _ := withValidator(t)
	clock := newClock(5 * time.Hour)
	cfg := clock.drive(config(t, p))
	cfg.Votes = t.TempDir()
	ann := startWith(t, cfg)
	ann.generate(1)
	clock.off.Store(0)
	ann.wantFutureCause(stall.Clock)
	if text := ann.cause().Text; strings.Contains(text, "troubleshooting") {
		t.Errorf("the cures of the manual are not for validators: %s", text)
	}
}

func TestCauseIgnoresBestBlockThatIsAheadWithinRules(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		v := newVirtual(t, p)
		ann := v.joinWithFutureBlock(time.Duration(p.Ahead) * time.Second)
		if cause := ann.cause(); cause.Code != "" || ann.warns("the best block") {
			t.Errorf("cause %+v, warnings %q", cause, ann.warnings())
		}
	})
}
