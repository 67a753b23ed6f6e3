package census

import (
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

type hashRates map[node.Peer]uint64

// runHearing runs while the given nodes keep stating their tips and hash rates.
func (o *observer) runHearing(d chain.Time, nodes hashRates) {
	for end := o.now + d; o.now < end; o.run(timeouts.Claim) {
		for p, rate := range nodes {
			o.hear(p, 1)
			o.Merge(o.now, cardOf(p, o.now, rate))
		}
	}
}

// behindHub returns an observer that hears cat and the miner bob through its only peer, hub.
func behindHub() *observer {
	o := newObserver("self")
	o.meet("hub", 1)
	o.runHearing(timeouts.ClaimLife, hashRates{"hub": 0, "bob": 9, "cat": 0})
	return o
}

func TestUpdateKeepsDistantNodeWhileItIsOutOfReach(t *testing.T) {
	type steps []func(*observer)
	var (
		hubStops    = func(o *observer) { o.seeOff("hub") }
		hubVanishes = func(o *observer) { o.Left(o.now, "hub", true) }
		hubReturns  = func(o *observer) { o.meet("hub", 1) }
		dismissHub  = func(o *observer) { o.Dismiss(o.now, o.member("hub")) }
		catStops    = func(o *observer) {
			o.receive(node.Claim{TipClaim: new(claimAt("cat", 1, o.now)).Farewell(), Seen: o.now, Made: o.now})
		}
		idaJoins = func(o *observer) { o.meet("ida", 1) }
		later    = func(o *observer) { o.runHearing(timeouts.ClaimLife, hashRates{"hub": 0}) }
		restart  = func(o *observer) { *o = *o.restarted(t, 2*timeouts.Absence); o.chain = o }
	)
	for name, c := range map[string]struct {
		steps steps
		heard hashRates
		kept  bool
	}{
		"the hub stops":                {steps{hubStops}, nil, true},
		"the hub vanishes":             {steps{hubVanishes}, nil, true},
		"the hub stops later":          {steps{later, hubStops}, nil, true},
		"we restart alone":             {steps{restart}, nil, true},
		"an idle peer stays":           {steps{idaJoins, hubStops}, hashRates{"ida": 0}, true},
		"the same after a restart":     {steps{hubStops, restart, idaJoins}, hashRates{"ida": 0}, true},
		"the hub is forgotten":         {steps{idaJoins, hubVanishes}, hashRates{"ida": 0}, true},
		"the hub is dismissed":         {steps{idaJoins, hubVanishes, dismissHub}, hashRates{"ida": 0}, true},
		"a distant relay stops":        {steps{catStops}, hashRates{"hub": 0}, true},
		"a miner stays":                {steps{idaJoins, hubStops}, hashRates{"ida": 1}, false},
		"cat falls silent too":         {nil, hashRates{"hub": 0}, false},
		"the hub is connected, silent": {nil, nil, false},
		"the hub is still relayed":     {steps{idaJoins, hubVanishes}, hashRates{"ida": 0, "hub": 0}, false},
		"the hub has outlasted bob":    {steps{later, idaJoins, hubStops}, hashRates{"ida": 0}, false},
		"the hub returns without bob":  {steps{hubStops, restart, hubReturns}, hashRates{"hub": 0}, false},
	} {
		o := behindHub()
		for _, step := range c.steps {
			step(o)
		}
		o.runHearing(2*timeouts.Absence+timeouts.ClaimLife, c.heard)
		if bob := o.member("bob"); bob.Missing() != c.kept {
			t.Errorf("%s: %+v", name, bob)
		}
	}
}

// stating makes the observer publish a card with the given hash rate.
func (o *observer) stating(rate uint64) *observer {
	o.Restate(o.now, &rate, func() Card { return Card{Counter: uint64(o.now)} })
	return o
}

func TestUpdateForgetsMinerBehindRelayOnlyBesideTwoMiners(t *testing.T) {
	for name, c := range map[string]struct {
		own                uint64
		heard              hashRates
		keepsBob, keepsCat bool
	}{
		"nobody mines":              {0, hashRates{"ida": 0}, true, true},
		"only we mine":              {1, hashRates{"ida": 0}, true, true},
		"only our peer mines":       {0, hashRates{"ida": 1}, true, false},
		"only a distant node mines": {0, hashRates{"ida": 0, "joe": 1}, true, false},
		"we and our peer mine":      {1, hashRates{"ida": 1}, false, false},
		"two others mine":           {0, hashRates{"ida": 1, "joe": 1}, false, false},
	} {
		o := behindHub().stating(c.own)
		o.meet("ida", 1)
		o.seeOff("hub")
		o.runHearing(2*timeouts.Absence, c.heard)
		if bob, cat := o.member("bob"), o.member("cat"); bob.Missing() != c.keepsBob || cat.Missing() != c.keepsCat {
			t.Errorf("%s: the miner is missing: %t, and the idle node: %t", name, bob.Missing(), cat.Missing())
		}
	}
}

// Only the teacher mines. A distant student closes her laptop while another says goodbye, who is taken for her relay.
// Our student's `peers off` then makes her hash rate unknown, so that no wait ends while she counts.
func TestUpdateForgetsClosedLaptopInClassWithOneMiner(t *testing.T) {
	teacher := hashRates{"teacher": 9}
	for name, c := range map[string]struct {
		rate      uint64     // of the laptop
		beforeOff chain.Time // from its closing until `peers off`
		restarts  bool
		kept      bool
	}{
		"off after her time":        {beforeOff: timeouts.Absence + timeouts.ClaimLife},
		"off within her time":       {beforeOff: timeouts.ClaimLife},
		"the same, and a restart":   {beforeOff: timeouts.ClaimLife, restarts: true},
		"a miner, off after 30 min": {rate: 1, beforeOff: timeouts.Absence + timeouts.ClaimLife, kept: true},
	} {
		o := newObserver("self").stating(0)
		o.meet("teacher", 1)
		o.meet("sam", 1)
		o.runHearing(timeouts.ClaimLife, hashRates{"teacher": 9, "sam": 0, "rosa": c.rate})
		o.seeOff("sam")
		o.runHearing(c.beforeOff, teacher)

		o.SetOff(o.now, true)
		o.Left(o.now, "teacher", true)
		o.run(timeouts.ClaimLife)
		o.SetOff(o.now, false)
		if c.restarts {
			o = o.restarted(t, 0).stating(0)
		}
		o.meet("teacher", 1)
		o.runHearing(timeouts.Absence+maxGrace-min(c.beforeOff, timeouts.Absence), teacher)
		if rosa := o.member("rosa"); rosa.Missing() != c.kept {
			t.Errorf("%s: %+v", name, rosa)
		}
	}
}

func TestDismissAcceptsNodeThatIsOutOfReach(t *testing.T) {
	o := behindHub()
	o.Left(o.now, "hub", true)
	o.run(timeouts.Absence)
	o.wantCounted(t) // the killed peer is forgotten
	if bob := o.member("bob"); bob.Expires != timeouts.Absence || !o.Dismiss(o.now, bob) {
		t.Errorf("before the dismissal: %+v", bob)
	}
	if bob := o.member("bob"); bob.Missing() {
		t.Errorf("after the dismissal: %+v", bob)
	}
}
