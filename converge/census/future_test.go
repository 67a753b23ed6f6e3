package census

import (
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// farewellCase is a distant node that stops at height 9, while our chain has the height 8 and the work 9.
type farewellCase struct {
	*observer
	last node.TipClaim
}

// claimed returns a step in which the node claims a tip, some time before its farewell. Each block has the work 2.
func claimed(height, work uint64, before chain.Time) func(*farewellCase) {
	return func(c *farewellCase) {
		t := c.last
		t.Height = height
		t.Work = chain.NewWork(work)
		t.Counter -= uint64(before)
		c.Attest(c.now, t, make([]byte, sigBytes))
	}
}

func (c *farewellCase) hearFarewell() {
	c.Merge(c.now, Report{Made: c.now, Claim: c.last.Farewell(), ClaimSig: make([]byte, sigBytes)})
}

func TestFutureCountsOnlyWhileTheChainOfAFarewellCanWin(t *testing.T) {
	const hour = 3_600_000
	nothing := func(*farewellCase) {}
	for name, c := range map[string]struct {
		before, after func(*farewellCase)
		want          Reason
	}{
		"higher":           {nothing, nothing, Future},
		"outgrown":         {nothing, func(c *farewellCase) { c.height = 9 }, ""},
		"right clock":      {func(c *farewellCase) { c.last.Header.Time = uint32(c.now.Seconds()) }, nothing, ""},
		"nearly expired":   {nothing, func(c *farewellCase) { c.run(timeouts.Absence - 1) }, Future},
		"expired":          {nothing, func(c *farewellCase) { c.run(timeouts.Absence) }, ""},
		"held here":        {nothing, func(c *farewellCase) { c.postponed = c.last.Header.ID() }, ""},
		"dismissed":        {nothing, func(c *farewellCase) { c.Dismiss(c.now, c.member("fast")) }, ""},
		"restarted":        {nothing, func(c *farewellCase) { c.observer = c.restarted(t, 1000) }, Future},
		"higher, lighter":  {claimed(9, 8, 0), nothing, ""},
		"heavier, as high": {claimed(9, 20, 0), func(c *farewellCase) { c.height = 9 }, Future},
		"as heavy by now":  {claimed(7, 5, timeouts.ClaimLife-1), nothing, ""},
		"heavier by now":   {claimed(7, 6, 1000), nothing, Future},
		"old claim":        {claimed(9, 8, timeouts.ClaimLife), nothing, Future},
		"other branch":     {claimed(10, 20, 1000), func(c *farewellCase) { c.height = 9 }, ""},
	} {
		f := &farewellCase{observer: newObserver("me")}
		f.height = 8
		f.last = claimAt("fast", 9, f.now)
		f.last.Header.Time = uint32((f.now + hour).Seconds())
		f.last.Header.Bits = f.Best().Bits
		c.before(f)
		f.hearFarewell()
		c.after(f)
		if got := f.reason("fast"); got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
}
