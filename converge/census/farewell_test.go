package census

import (
	"encoding/base64"
	"fmt"
	"math"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// farewellCase is a node, ann, that stops at height 9, while our chain has the height 8 and the work 9.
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

func newFarewellCase() *farewellCase {
	c := &farewellCase{observer: newObserver("self")}
	c.height = 8
	c.last = claimAt("ann", 9, c.now)
	c.last.Header.Bits = c.Best().Bits
	return c
}

func (c *farewellCase) sayGoodbye() {
	c.Goodbye(c.now, c.last.Farewell(), make([]byte, sigBytes))
	c.Left(c.now, "ann", false)
}

func TestFarewellCountsOnlyWhileItsChainCanWin(t *testing.T) {
	type steps []func(*farewellCase)
	var (
		stops    = (*farewellCase).sayGoodbye
		grows    = func(c *farewellCase) { c.height = 9 }
		named    = func(c *farewellCase) { c.named() }
		fills    = func(c *farewellCase) { c.fillDisk(true) }
		frees    = func(c *farewellCase) { c.fillDisk(false) }
		early    = func(c *farewellCase) { c.last.Header.Time = uint32(c.now.Seconds()) + 60 }
		invents  = func(c *farewellCase) { c.last.Height = math.MaxUint64 }
		extends  = func(c *farewellCase) { c.last.Header.Prev = c.Best().ID }
		holds    = func(c *farewellCase) { c.postponed = c.last.Header.ID() }
		dismiss  = func(c *farewellCase) { c.Dismiss(c.now, c.member("ann")) }
		deleted  = func(c *farewellCase) { c.records["ann"].Local = true }
		restarts = func(c *farewellCase) { c.observer = c.restarted(t, 2*timeouts.Absence) }
		hello    = func(c *farewellCase) { // its claim is not signed, so Attest does not see it
			claim := claimAt("ann", 9, c.now)
			claim.Work = chain.NewWork(20)
			c.receive(heard(claim))
		}
		runs     = func(d chain.Time) func(*farewellCase) { return func(c *farewellCase) { c.run(d) } }
		reported = func(age, absent chain.Time) func(*farewellCase) {
			return func(c *farewellCase) {
				c.Merge(c.now, Report{Made: c.now - age, Absent: absent, Claim: c.last.Farewell(), ClaimSig: make([]byte, sigBytes)})
			}
		}
	)
	const limit = timeouts.Absence
	for name, c := range map[string]struct {
		steps   steps
		want    Reason
		expires chain.Time
	}{
		"higher":          {steps{stops}, Unfetched, limit},
		"from the future": {steps{early, stops}, Future, limit},
		"its time came":   {steps{early, stops, runs(60_000)}, Unfetched, limit - 60_000},
		"outgrown":        {steps{stops, grows}, "", 0},
		"our next block":  {steps{extends, stops}, "", 0},
		"held here":       {steps{stops, holds}, "", 0},
		"dismissed":       {steps{stops, dismiss}, "", 0},
		"deleted":         {steps{stops, deleted}, "", 0},

		"nearly expired":     {steps{stops, runs(limit - 1)}, Unfetched, 1},
		"expired":            {steps{stops, runs(limit)}, "", 0},
		"named":              {steps{named, stops}, Unfetched, limit},
		"named, and expired": {steps{named, stops, runs(limit)}, "", 0},
		"full for long":      {steps{fills, stops, runs(limit), frees}, Unfetched, limit},
		"restarted":          {steps{stops, runs(1000), restarts}, Unfetched, limit - 1000},

		"invented":            {steps{claimed(8, 9, 0), invents, stops, runs(limit - 1)}, Unfetched, 1},
		"invented, expired":   {steps{claimed(8, 9, 0), invents, stops, runs(limit)}, "", 0},
		"invented, dismissed": {steps{claimed(8, 9, 0), invents, stops, dismiss, reported(0, 0)}, "", 0},

		"reported":              {steps{reported(limit-1, 0)}, Unfetched, 1},
		"reported late":         {steps{reported(limit, 0)}, "", 0},
		"reported, and a night": {steps{reported(0, 0), restarts}, "", 0},
		"a false absence":       {steps{reported(0, limit)}, Unfetched, limit},

		"higher, lighter":    {steps{claimed(9, 8, 0), stops}, "", 0},
		"lighter, restarted": {steps{claimed(9, 8, 0), stops, restarts}, "", 0},
		"heavier, as high":   {steps{claimed(9, 20, 0), stops, grows}, Unfetched, limit},
		"heavier, restarted": {steps{claimed(9, 20, 0), stops, grows, restarts}, Unfetched, limit},
		"heavier in a hello": {steps{hello, stops, grows}, Unfetched, limit},
		"as heavy by now":    {steps{claimed(7, 5, timeouts.ClaimLife-1), stops}, "", 0},
		"heavier by now":     {steps{claimed(7, 6, 1000), stops}, Unfetched, limit},
		"old claim":          {steps{claimed(9, 8, timeouts.ClaimLife), stops}, Unfetched, limit},
		"other branch":       {steps{claimed(10, 20, 1000), stops, grows}, "", 0},
	} {
		f := newFarewellCase()
		for _, step := range c.steps {
			step(f)
		}
		m := f.member("ann")
		if m.Reason != c.want || m.Expires != c.expires {
			t.Errorf("%s: the reason is %q for %d ms, want %q for %d ms", name, m.Reason, m.Expires, c.want, c.expires)
		}
		if m.Counted && m.Tip != f.last.Header.ID() {
			t.Errorf("%s: the tip is not that of the farewell", name)
		}
	}
}

func TestFarewellKeepsTheBlockThatThisNodeRejected(t *testing.T) {
	bad := &node.InvalidBlock{ID: chain.Hash{7}}
	for _, want := range []*node.InvalidBlock{nil, bad} {
		c := newFarewellCase()
		c.rejected = want
		c.sayGoodbye()
		o := c.restarted(t, 0)
		o.rejected = bad
		if m := o.member("ann"); m.Reason != Unfetched || m.Invalid != want {
			t.Errorf("want %v: %+v", want, m)
		}
	}
}

func TestUpdateEstimatesNoWorkThatAClaimStates(t *testing.T) {
	o := newObserver("self")
	o.hear("ann", 1)
	claim := claimAt("ann", 2, o.now+1)
	claim.Work = chain.NewWork(77)
	o.receive(heard(claim))
	if got := o.member("ann").Work; got != claim.Work {
		t.Errorf("the work is %v", got)
	}
}

// Version 0.28.0 has marked the farewells that counted, and has saved no work for them.
func TestRestoreKeepsFarewellThatWasSavedAsUnfetched(t *testing.T) {
	c := newFarewellCase()
	farewell := Report{Claim: c.last.Farewell(), ClaimSig: make([]byte, sigBytes)}
	saved := fmt.Sprintf(`[{"peer":"ann","state":"gone","heard":%d,"absent":7,"height":9,"unfetched":true,"report":%q,"made":%[1]d}]`,
		longAgo, base64.StdEncoding.EncodeToString(farewell.Append(nil, 0)))
	if err := c.Restore(c.now, []byte(saved), func(name string) node.Peer { return node.Peer(name) }); err != nil {
		t.Fatal(err)
	}
	if m := c.member("ann"); m.Reason != Unfetched || m.Expires != timeouts.Absence-7 || m.Tip != c.last.Header.ID() {
		t.Errorf("%+v", m)
	}
}
