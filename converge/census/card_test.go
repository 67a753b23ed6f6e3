package census

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

func TestRateIsUnknownOnceCardsStopArriving(t *testing.T) {
	o := newObserver("self")
	o.Merge(o.now, cardOf("ann", o.now, 0))
	for _, known := range []bool{true, true, false} {
		o.run(timeouts.Card)
		o.hear("ann", 1)
		if m := o.member("ann"); (m.Rate != nil) != known {
			t.Errorf("after %d ms: %+v", o.now-start, m)
		}
	}
}

func TestRestatePublishesDangerousChangesAtOnce(t *testing.T) {
	c, now := newObserver("self").Census, start
	for i, step := range []struct {
		rate  *uint64
		after chain.Time
	}{
		{nil, 1000},
		{new(uint64(0)), 1000},
		{new(uint64(0)), timeouts.Claim},
		{nil, 1000},
		{new(uint64(100)), timeouts.Claim},
		{new(uint64(110)), timeouts.Card},
		{new(uint64(70)), timeouts.ClaimLife},
		{new(uint64(150)), 1000},
		{new(uint64(150)), timeouts.Claim},
		{new(uint64(0)), timeouts.Claim},
	} {
		began := now
		for now += 1000; !c.Restate(now, step.rate, func() Card { return Card{Counter: 1} }); {
			now += 1000
		}
		if now-began != step.after || c.Card().Rate != step.rate {
			t.Errorf("step %d: published after %d ms, want %d", i, now-began, step.after)
		}
	}
}

func TestRestatePublishesKnownRateSoonAfterUnknownOne(t *testing.T) {
	c := newObserver("self").Census
	c.own = ownCard{at: start, measured: true}
	issue := func() Card { return Card{Counter: 1} }
	if c.Restate(start+timeouts.Card-1, nil, issue) || !c.Restate(start+timeouts.Claim, new(uint64(5)), issue) {
		t.Error("an unknown rate was repeated early, or a known one was late")
	}
}

func TestRestateRepeatsTheFirstCard(t *testing.T) {
	c := newObserver("self").Census
	var published []chain.Time
	for now := start; now < start+timeouts.Card; now += 1000 {
		if c.Restate(now, nil, func() Card { return Card{Counter: 1} }) {
			published = append(published, now-start)
		}
	}
	if !slices.Equal(published, []chain.Time{0, timeouts.Claim}) {
		t.Errorf("published after %v ms", published)
	}
}

// The clock of a simulation starts near 0, where the counter of a missing card is close to that of any claim.
func TestCardWithoutCounterNeverHolds(t *testing.T) {
	if new(Card).holdsAt(1) {
		t.Error("a missing card holds")
	}
}

func TestForgetRatesLastsUntilTheNextCard(t *testing.T) {
	o := newObserver("self")
	card := cardOf("ann", longAgo, 0)
	o.Merge(o.now, card)
	o.saves(false)
	for _, changed := range []bool{true, false} {
		o.forgetRates(o.now)
		if o.saves(false) != changed {
			t.Errorf("a save is due: %v", !changed)
		}
	}
	o = o.restarted(t, 1)
	if m := o.member("ann"); !m.Missing() || m.Rate != nil || m.Agent != "cairn(ann)" {
		t.Errorf("after a restart: %+v", m)
	}
	o.Merge(o.now, card)
	if m := o.member("ann"); m.Rate == nil {
		t.Errorf("after a handover: %+v", m)
	}
}

func TestForgetRatesIgnoresOldCardUntilItsAuthorIsHeard(t *testing.T) {
	o := newObserver("self")
	card := cardOf("ann", recently, 0)
	o.Merge(o.now, card)
	o.forgetRates(o.now)
	o.Merge(o.now, card)
	if m := o.member("ann"); m.Rate != nil {
		t.Errorf("after a handover: %+v", m)
	}
	o.hear("ann", 1)
	if m := o.member("ann"); m.Rate == nil {
		t.Errorf("after a claim: %+v", m)
	}
}

// Ann and ben are behind the hub, but ben was silent before. Cyd is another peer.
func TestLeftDistrustsRatesBehindPeerThatCutsItselfOff(t *testing.T) {
	for name, c := range map[string]struct {
		card    *Card // the hub's
		unknown []node.Peer
	}{
		"the hub has withdrawn its rate": {&Card{Counter: uint64(start)}, []node.Peer{"ann"}},
		"it states a rate":               {&Card{Counter: uint64(start), Rate: new(uint64(5))}, nil},
		"it has never sent a card":       {nil, nil},
	} {
		o := newObserver("self")
		o.meet("hub", 1)
		o.meet("cyd", 1)
		for _, r := range []Report{cardOf("ann", recently, 0), cardOf("ben", longAgo, 0), cardOf("cyd", o.now, 0)} {
			o.Merge(o.now, r)
		}
		if c.card != nil {
			hub := cardOf("hub", o.now, 0)
			hub.Card = *c.card
			o.Merge(o.now, hub)
		}
		o.Left(o.now+1, "hub", true)
		unknown := slices.DeleteFunc([]node.Peer{"ann", "ben", "cyd"}, func(p node.Peer) bool { return o.member(p).Rate != nil })
		if !slices.Equal(unknown, c.unknown) {
			t.Errorf("%s: the rates of %q are unknown, want %q", name, unknown, c.unknown)
		}
	}
}
