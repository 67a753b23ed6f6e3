package census

import (
	"testing"
	"time"

	"cairn/converge"
	"cairn/node"
	"cairn/node/timeouts"
)

func TestFreshClaimsAreThoseOfConverge(t *testing.T) {
	if time.Duration(timeouts.ClaimFresh)*time.Millisecond != converge.Fresh {
		t.Errorf("%d ms differ from %v", timeouts.ClaimFresh, converge.Fresh)
	}
}

func TestNodeThatMissesItsNamedPeerForgetsNobody(t *testing.T) {
	o := newObserver("self")
	o.SetNamed(map[string]node.Peer{"host": "seed"})
	o.meet("seed", 1)
	o.hear("miner", 1)
	o.Left(o.now, "seed", true)
	o.run(3 * timeouts.Absence)
	if !o.member("miner").Distant {
		t.Error("a node without an uplink has forgotten the other miners")
	}
	o.meet("seed", 1)
	o.run(timeouts.Absence)
	if o.member("miner").Distant {
		t.Error("the miner is remembered although the seed is back")
	}
}

func TestReplayedClaimsChangeNothing(t *testing.T) {
	o := newObserver("self")
	old := claimAt("ann", 1, o.now)
	o.run(timeouts.Claim)
	o.hear("ann", 2)
	for _, replay := range []node.TipClaim{old, old.Farewell()} {
		o.run(2 * timeouts.ClaimLife)
		o.claims["ann"] = node.Claim{TipClaim: replay, ID: blockAt(1), Seen: o.now, Made: o.now}
		o.Attest(o.now, replay, nil)
		o.Update(o.now)
		if m := o.member("ann"); !m.Missing() || m.Height != 2 || o.Reports(o.now)[0].Claim.Height != 2 {
			t.Errorf("%+v", m)
		}
	}
}

func TestDismissedStuckNodeCountsOnceItFollowsAgain(t *testing.T) {
	o := newObserver("self").relayed()
	o.height = 50
	o.hear("ann", 50)
	if o.Dismiss(o.now, o.member("ann")) {
		t.Error("dismissed a node that has our tip")
	}
	o.height = 60
	o.Dismiss(o.now, o.member("ann"))
	for _, height := range []uint64{50, 55, 60} {
		o.hear("ann", height)
		if m := o.member("ann"); m.Distant != (height == 60) {
			t.Errorf("at height %d: %+v", height, m)
		}
	}
}

func TestDismissedStuckNodeCountsOnceItFollowsAShorterChain(t *testing.T) {
	type step struct{ ours, theirs uint64 }
	for name, steps := range map[string][]step{
		"it has our new tip":          {{20, 19}, {20, 20}},
		"it is always one block late": {{20, 19}, {21, 20}},
		"our chain has been empty":    {{0, 9}, {5, 0}, {5, 1}},
	} {
		o := knowing(Record{State: Dismissed, Rejoin: 50}).connected()
		for i, s := range steps {
			o.height = s.ours
			o.hear("ann", s.theirs)
			if m := o.member("ann"); m.Counted != (i == len(steps)-1) {
				t.Errorf("%s, after step %d: %+v", name, i, m)
			}
		}
	}
}

// The cases are the rows of the table in doc.go.
func TestRecordFollowsItsTransitions(t *testing.T) {
	claim := claimAt("ann", 1, start)
	for _, c := range []struct {
		event string
		apply func(*observer)
		want  [4]State
	}{
		{"a claim", func(o *observer) { o.receive(heard(claim)) }, [...]State{Active, Active, Active, Active}},
		{"a reported claim", func(o *observer) { o.Merge(start, cardOf("ann", start, 1)) }, [...]State{Active, Active, Active, Active}},
		{"a farewell", func(o *observer) { o.receive(heard(claim.Farewell())) }, [...]State{Gone, Gone, Gone, Gone}},
		{"a goodbye", func(o *observer) { o.Goodbye(start, claim.Farewell(), nil) }, [...]State{Gone, Gone, Gone, Gone}},
		{"it vanishes", func(o *observer) { o.Left(start, "ann", true) }, [...]State{Active, Gone, Dismissed, Forgotten}},
		{"we drop it", func(o *observer) { o.Left(start, "ann", false) }, [...]State{Forgotten, Gone, Dismissed, Forgotten}},
		{"its time is up", func(o *observer) { o.run(timeouts.Absence) }, [...]State{Forgotten, Gone, Dismissed, Forgotten}},
		{"a dismissal", func(o *observer) { o.Dismiss(start, o.member("ann")) }, [...]State{Dismissed, Gone, Dismissed, Forgotten}},
		{
			"a dismissal of a named peer in a lab",
			func(o *observer) {
				o.awaitsNamed = true
				o.Dismiss(start, o.named().member("ann"))
			},
			[...]State{Dismissed, Dismissed, Dismissed, Dismissed},
		},
	} {
		for i, from := range []State{Active, Gone, Dismissed, Forgotten} {
			o := knowing(Record{State: from, Heard: longAgo, Counter: uint64(longAgo)})
			c.apply(o)
			if got := o.records["ann"].State; got != c.want[i] {
				t.Errorf("%s: %q became %q, want %q", c.event, from, got, c.want[i])
			}
		}
	}
}

// After its clock was set back, the counters of a node are lower than the one in its record.
func TestUpdateAcceptsLowerCounterFirstOnAConnection(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*observer, *node.Claim)
		accepted bool
	}{
		"the first claim":       {func(*observer, *node.Claim) {}, true},
		"without a connection":  {func(o *observer, _ *node.Claim) { o.Left(start, "ann", true) }, false},
		"a second claim":        {func(o *observer, _ *node.Claim) { o.hear("ann", 1) }, false},
		"before the connection": {func(_ *observer, c *node.Claim) { c.Seen-- }, false},
		"before the hello":      {func(_ *observer, c *node.Claim) { c.Direct = false }, false},
		"reset by the hello":    {func(_ *observer, c *node.Claim) { c.Counter = 0 }, false},
	} {
		o := knowing(Record{Heard: recently, Counter: uint64(recently)}).connected()
		claim := heard(claimAt("ann", 7, longAgo))
		claim.Direct = true
		c.change(o, &claim)
		o.receive(claim)
		if m := o.member("ann"); (m.Height == 7) != c.accepted {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func TestUpdateRevivesNodeWhoseClockWasSetBack(t *testing.T) {
	low := claimAt("ann", 1, 5)
	for name, c := range map[string]struct {
		Record
		claim node.TipClaim
		want  State
	}{
		"long after its farewell":   {Record{State: Gone, Heard: longAgo}, low, Active},
		"overtaken by its farewell": {Record{State: Gone, Heard: recently}, low, Gone},
		"a replayed farewell":       {Record{State: Forgotten, Heard: longAgo}, low.Farewell(), Forgotten},
	} {
		c.Counter = uint64(longAgo)
		o := knowing(c.Record)
		o.receive(heard(c.claim))
		if got := o.records["ann"].State; got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestUpdateReturnsOnlyClaimsSinceTheLastDisconnection(t *testing.T) {
	o := newObserver("self")
	o.meet("ann", 1)
	o.meet("bob", 1)
	o.Left(o.now, "bob", true)
	if current := o.Update(o.now); len(current) != 1 || current[0].Peer != "ann" {
		t.Errorf("%+v", current)
	}
}

func TestUpdateMakesFormerPeerDistantOnlyAfterALongTime(t *testing.T) {
	for name, c := range map[string]struct {
		Record
		distant bool
	}{
		"soon after its connection": {Record{lost: longAgo}, false},
		"long after its connection": {Record{lost: start - 2*timeouts.Absence}, true},
		"after it was dropped":      {Record{lost: longAgo, State: Forgotten}, true},
	} {
		o := knowing(c.Record)
		o.hear("ann", 1)
		if m := o.member("ann"); m.Distant != c.distant || m.Counted == c.distant {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func TestUpdateCountsTheTimeOfAbsentNodesOnly(t *testing.T) {
	naming := func(bob Record, connected bool) *observer {
		o := knowing(Record{Heard: longAgo})
		o.SetNamed(map[string]node.Peer{"host": "bob"})
		o.records["bob"] = &bob
		if connected {
			o.Joined(o.now, "bob")
		}
		return o
	}
	for name, c := range map[string]struct {
		*observer
		absent bool
	}{
		"a vanished peer":            {knowing(Record{Heard: longAgo}), true},
		"one that is still relayed":  {knowing(Record{Heard: recently}).relayed(), true},
		"a silent, connected peer":   {knowing(Record{Heard: longAgo}).connected(), false},
		"a distant node":             {knowing(Record{Heard: recently, Distant: true}).relayed(), false},
		"one without a relay":        {knowing(Record{Heard: recently, Distant: true}), false},
		"a silent, distant node":     {knowing(Record{Heard: longAgo, Distant: true}).relayed(), true},
		"the named peer is missing":  {naming(Record{Heard: longAgo}, false), false},
		"the named peer is silent":   {naming(Record{Heard: longAgo}, true), true},
		"the named peer is relayed":  {naming(Record{Heard: recently}, false), true},
		"the named peer has stopped": {naming(Record{Heard: longAgo, State: Gone}, false), true},
	} {
		c.run(1000)
		if got := c.records["ann"].Absent; (got == 1000) != c.absent {
			t.Errorf("%s: absent for %d ms", name, got)
		}
	}
}

func TestUpdateIgnoresClockThatIsSetBack(t *testing.T) {
	o := knowing(Record{Heard: longAgo, Absent: 7})
	o.Update(o.now - 1000)
	if got := o.records["ann"].Absent; got != 7 {
		t.Errorf("absent for %d ms", got)
	}
}

// The claim of a peer that has long been missing looks fresh if our clock was set back during a restart.
func TestUpdateNeverForgetsNamedPeer(t *testing.T) {
	o := knowing(Record{Heard: longAgo, Absent: timeouts.Absence - 1}).named().restarted(t, longAgo-start)
	o.run(1000)
	if m := o.member("ann"); m.State != Active || m.Expires != 0 {
		t.Errorf("%+v", m)
	}
}

func TestDismissAcceptsOnlyMissingAndStuckNodes(t *testing.T) {
	const refused = -1
	current, behind := Record{Heard: recently, Tip: blockAt(50)}, Record{Heard: recently, Tip: blockAt(9)}
	distant := Record{Heard: recently, Tip: blockAt(50), Distant: true}
	for name, c := range map[string]struct {
		*observer
		rejoin int
	}{
		"a peer with our tip":       {knowing(current).connected(), refused},
		"a connection without tip":  {knowing(Record{State: Forgotten}).connected(), refused},
		"a stuck peer":              {knowing(behind).connected(), 50},
		"a silent peer":             {knowing(Record{Heard: longAgo}).connected(), 0},
		"a peer that has just left": {knowing(behind), 0},
		"a distant node":            {knowing(distant).relayed(), refused},
		"one whose relay has left":  {knowing(distant), 0},
	} {
		got := refused
		if c.Dismiss(c.now, c.member("ann")) {
			got = int(c.records["ann"].Rejoin)
		}
		if got != c.rejoin {
			t.Errorf("%s: must rejoin at %d, want %d", name, got, c.rejoin)
		}
	}
}

func TestDismissLastsUntilStuckNodeIsOnOurChain(t *testing.T) {
	stuck := Record{State: Dismissed, Rejoin: 40}
	ours, forked := claimAt("ann", 45, start), claimAt("ann", 45, start)
	forked.Header.Nonce = 999
	for name, c := range map[string]struct {
		Record
		claim node.TipClaim
		want  State
	}{
		"it follows our chain":      {stuck, ours, Active},
		"it is still behind":        {stuck, claimAt("ann", 39, start), Dismissed},
		"it extends another branch": {stuck, forked, Dismissed},
		"it is ahead of our chain":  {stuck, claimAt("ann", 51, start), Dismissed},
		"it stops on that branch":   {stuck, forked.Farewell(), Dismissed},
		"it was only silent":        {Record{State: Dismissed}, forked, Active},
		"it has restarted since":    {Record{State: Gone, Rejoin: 40}, forked, Active},
	} {
		o := knowing(c.Record)
		o.receive(heard(c.claim))
		if m := o.member("ann"); m.Peer == "" || m.State != c.want {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func TestAgentOutlastsTheConnection(t *testing.T) {
	o := newObserver("self")
	o.meet("ann", 1)
	o.SetAgent("ann", "cairn(ann)")
	o.SetAgent("ann", "")
	o.SetAgent("bob", "cairn(bob)")
	o.Left(o.now, "ann", false)
	o.Left(o.now, "bob", false)
	if ann, bob := o.Agent("ann"), o.Agent("bob"); ann != "cairn(ann)" || bob != "" {
		t.Errorf("ann is %q, and bob, who has claimed no tip, %q", ann, bob)
	}
}

func TestIsFreshNeedsAClaim(t *testing.T) {
	if new(Record).IsFresh(1) {
		t.Error("at the start of a simulation, a node without a claim is fresh")
	}
}
