package daemon_test

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"cairn/chain"
	"cairn/daemon"
	"cairn/node"
)

// settableClock is a clock that the test can set.
type settableClock struct{ off atomic.Int64 }

func newClock(off time.Duration) *settableClock {
	c := &settableClock{}
	c.off.Store(int64(off))
	return c
}

// drive makes a node use the clock.
func (c *settableClock) drive(cfg daemon.Config) daemon.Config {
	right := cfg.Clock
	if right == nil {
		right = time.Now
	}
	cfg.Clock = func() time.Time { return right().Add(time.Duration(c.off.Load())) }
	return cfg
}

// The clock is set forward, back and far back, and then jumps like after an hour of sleep. The node keeps its
// peer, mines valid blocks, and accepts the peer's blocks. It warns when its clock went back.
func TestNodeKeepsPeerAndMinesAfterClockJumps(t *testing.T) {
	p := chain.Regtest()
	clock := newClock(0)
	a, b := startPair(t, clock.drive(config(t, p)))
	for _, at := range []struct {
		name  string
		off   time.Duration
		warns bool
	}{
		{"right", 0, false},
		{"forward an hour", time.Hour, false},
		{"back to right", 0, true},
		{"back another hour", -time.Hour, true},
		{"right again", 0, true},
		{"an hour asleep", time.Hour + time.Minute, false},
	} {
		clock.off.Store(int64(at.off))
		a.generate(2)
		until(t, at.name+": b takes a's blocks", sameTip(a, b))
		b.generate(1)
		until(t, at.name+": a takes b's block", sameTip(a, b))
		a.submit(pay(p, int(a.tip().Height/3)-1, 1000, 5))
		until(t, at.name+": the payment reaches b", func() bool { return b.Node.PoolInfo().Count == a.Node.PoolInfo().Count })
		if got := a.warns("the clock went back"); got != at.warns {
			t.Errorf("%s: warning that the clock went back: %v", at.name, got)
		}
	}
	a.wantNoBlame()
	b.wantNoBlame()
}

// If a node's clock is far ahead, its peers postpone its blocks but do not condemn them. The blocks win once their
// time has come, unless the others found more work meanwhile.
func TestPeersPostponeBlocksWithFutureTimestamps(t *testing.T) {
	p := chain.Regtest()
	clock := newClock(0)
	a, b := startPair(t, clock.drive(config(t, p)))
	a.generate(1)
	until(t, "one chain", sameTip(a, b))
	clock.off.Store(int64(time.Duration(p.Ahead)*time.Second + time.Hour))
	a.generate(1)
	clock.off.Store(0)
	b.generate(2)
	until(t, "a follows b's heavier branch", sameTip(a, b))
	a.generate(1)
	until(t, "and mines on it", sameTip(a, b))
}

// warns reports whether one of the node's warnings starts with text.
func (tn *testNode) warns(text string) bool {
	return slices.ContainsFunc(tn.warnings(), func(w string) bool { return strings.HasPrefix(w, text) })
}

// With only two clocks it is impossible to know which one is wrong. Both nodes warn and continue to mine. Once one
// clock is corrected, both warnings end. Time is virtual, because a delayed hello changes the measured difference.
func TestTwoNodesWithClockSkewWarnAndKeepMining(t *testing.T) {
	for _, off := range []time.Duration{time.Minute, -time.Minute} {
		inBubble(t, func(t *testing.T) {
			v, clock := newVirtual(t, chain.Dev()), newClock(off)
			a, b := v.join(clock.drive), v.join(nil)
			linked(t, 1, a, b)
			for name, one := range map[string]*testNode{"the wrong one": a, "the right one": b} {
				until(t, name+" warns", func() bool { return one.warns("your clock and your peer's differ by 60 s") })
				if _, err := one.Daemon.Work().Template(t.Context()); err != nil {
					t.Errorf("off by %v, %s does not mine: %v", off, name, err)
				}
			}
			clock.off.Store(0)
			for name, one := range map[string]*testNode{"the one that was set": a, "its peer": b} {
				until(t, name+" warns no more", func() bool { return !one.warns("your clock and") })
			}
		})
	}
}

// If most of several peers disagree with a node's clock, the node warns and does not mine, while the others do.
// Once the clock is corrected, the node mines again, with the same peers.
func TestMiningPausesWhileClockDiffersFromMostPeers(t *testing.T) {
	for text, off := range map[string]time.Duration{
		"your clock is 1800 s ahead of your peers': set it": 30 * time.Minute,
		"your clock is 1800 s behind your peers': set it":   -30 * time.Minute,
	} {
		inBubble(t, func(t *testing.T) {
			v, clock := newVirtual(t, chain.Dev()), newClock(off)
			b := v.join(nil)
			v.join(dialling())
			a := v.join(clock.drive)
			linked(t, 2, a)
			until(t, "it warns: "+text, func() bool { return a.warns(text) })
			why := map[bool]error{true: node.ErrClockAhead, false: node.ErrClockBehind}[off > 0]
			if _, err := a.Daemon.Work().Template(t.Context()); !errors.Is(err, why) {
				t.Errorf("off by %v, the error of mining is %v, want %v", off, err, why)
			}
			if _, err := b.Daemon.Work().Template(t.Context()); err != nil {
				t.Errorf("the node with the correct clock does not mine: %v", err)
			}
			clock.off.Store(0)
			until(t, "it warns no more", func() bool { return !a.warns("your clock is") })
			if _, err := a.Daemon.Work().Template(t.Context()); err != nil {
				t.Errorf("after the correction, it does not mine: %v", err)
			}
		})
	}
}

// After a clock that was ahead is corrected, the best block is in the future, and the node warns that it cannot
// mine.
func TestNodeWarnsIfTipTimestampIsInTheFuture(t *testing.T) {
	clock := newClock(5 * time.Hour)
	a := startWith(t, clock.drive(config(t, chain.Regtest())))
	a.generate(1)
	if a.warns("the best block is") {
		t.Errorf("it warns of a block of its own time: %q", a.warnings())
	}
	clock.off.Store(0)
	if !a.warns("the best block is in the future, so no block can follow it for 3 h") { // regtest allows 2 h
		t.Errorf("it warns of %q", a.warnings())
	}
	if _, err := a.Daemon.Work().Template(t.Context()); !errors.Is(err, node.ErrFuture) {
		t.Errorf("it mines on a block from the future: %v", err)
	}
}

// The recorded times are in order, even if the clock went back.
func TestTimelineIsOrderedAfterClockWentBack(t *testing.T) {
	clock := newClock(time.Hour)
	a := startWith(t, clock.drive(config(t, chain.Regtest())))
	a.generate(1)
	until(t, "the block was noted", func() bool { return len(a.timeline("").Moves) > 0 })
	clock.off.Store(0)
	told := a.timeline("")
	for _, m := range told.Moves {
		if m[0] > told.Now {
			t.Errorf("a node moved %d ms after now", m[0]-told.Now)
		}
	}
}
