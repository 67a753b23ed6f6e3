package census

import (
	"math"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

func TestPaceLeavesOutOnlyALongShutdown(t *testing.T) {
	const night = 8 * 3_600_000
	o := newObserver("self")
	o.hear("ann", 1)
	o.Merge(o.now, cardOf("ann", o.now, 5))
	stopped, short := o.restarted(t, night), o.restarted(t, timeouts.Absence)
	o.now += night // a suspension
	for o, slow := range map[*observer]bool{o: true, short: true, stopped: false, stopped.restarted(t, 1): false} {
		o.height = 600
		o.run(timeouts.ClaimLife)
		if pace := o.member("ann").Pace; pace == 0 || (pace < 5) != slow {
			t.Errorf("the pace is %d after %d ms", pace, o.now-start)
		}
	}
}

// A student who joins in the next lesson must assume the same about an absent miner as the class does.
func TestPaceIsHandedOver(t *testing.T) {
	const week = 7 * 24 * 3_600_000
	teacher := newObserver("teacher")
	teacher.hear("ann", 1)
	teacher.Merge(teacher.now, cardOf("ann", teacher.now, 5))
	for _, pause := range []chain.Time{week, timeouts.Absence - 1000} {
		nodes := []*observer{teacher.restarted(t, pause), newObserver("newcomer"), newObserver("later")}
		nodes[0].run(timeouts.ClaimLife)
		for i, o := range nodes {
			o.now, o.height = nodes[0].now, 600
			if i > 0 {
				nodes[i-1].handOver(t, o)
			}
			if got, want := o.member("ann").Pace, nodes[0].member("ann").Pace; got != want || (got >= 5) != (pause == week) {
				t.Errorf("after a pause of %d ms, %s has the pace %d, and the teacher %d", pause, o.self, got, want)
			}
		}
	}
}

func TestPaceSurvivesALieAboutAPause(t *testing.T) {
	for _, lieFirst := range []bool{true, false} {
		o := newObserver("self")
		o.height = 600
		truth := cardOf("ann", o.now-timeouts.Absence/3, 5)
		lie := truth
		lie.Made, lie.Pause = o.now-timeouts.Absence-1000, timeouts.Absence+1000
		reports := []Report{truth, lie}
		if lieFirst {
			reports = []Report{lie, truth, lie}
		}
		for _, r := range reports {
			o.Merge(o.now, r)
		}
		if pace := o.member("ann").Pace; pace != 1 {
			t.Errorf("with the lie first (%v), the pace is %d", lieFirst, pace)
		}
	}
}

// After a long shutdown, a miner that others have heard recently may have mined for all the time since.
func TestPaceCountsFromAClaimDuringTheShutdown(t *testing.T) {
	const night = 8 * 3_600_000
	o, witness := newObserver("self"), newObserver("witness")
	o.hear("ann", 1)
	o = o.restarted(t, night)
	witness.now = o.now - timeouts.Absence/2
	witness.hear("ann", 1)
	witness.Merge(witness.now, cardOf("ann", witness.now, 5))
	witness.now, witness.height, o.height = o.now, 600, 600
	witness.handOver(t, o)
	if got, want := o.member("ann").Pace, witness.member("ann").Pace; got != want || got == 0 {
		t.Errorf("the pace is %d, and %d on the node that kept running", got, want)
	}
}

func TestNamedPeerCountsUntilItsGoodbye(t *testing.T) {
	o := newObserver("student")
	o.height = 2
	o.SetNamed(map[string]node.Peer{"host": ""})
	o.wantCounted(t, "host")
	o.SetNamed(map[string]node.Peer{"host": "teacher"})
	o.meet("teacher", 1)
	o.Left(o.now, "teacher", true)
	o.run(2 * timeouts.Absence)
	o.wantCounted(t, "teacher")
	o.meet("teacher", 2)
	o.seeOff("teacher")
	o.wantCounted(t)
	o.awaitsNamed = true
	o.wantCounted(t, "teacher")

	o = o.restarted(t, 1)
	o.SetNamed(map[string]node.Peer{"host": ""})
	o.wantCounted(t, "teacher") // alone, the student cannot know that the teacher is still off
	o.meet("ann", 2)
	o.wantCounted(t, "ann")
}

func TestCountedIncludesPeersAndNamedNodes(t *testing.T) {
	for name, c := range map[string]struct {
		*observer
		counted bool
	}{
		"a vanished peer":                {knowing(Record{}), true},
		"a distant node":                 {knowing(Record{Distant: true}), false},
		"a distant, named peer":          {knowing(Record{Distant: true}).named(), true},
		"a dropped peer":                 {knowing(Record{State: Forgotten}), false},
		"a dropped, named peer":          {knowing(Record{State: Forgotten}).named(), true},
		"a dismissed, named peer":        {knowing(Record{State: Dismissed}).named(), false},
		"one from before a restart":      {knowing(Record{State: Dismissed, restored: true}).named(), true},
		"an unnamed one from before":     {knowing(Record{State: Dismissed, restored: true}), false},
		"a named peer after its goodbye": {knowing(Record{State: Gone}).named(), false},
	} {
		if got := c.Counted(); (len(got) == 1) != c.counted {
			t.Errorf("%s: %q", name, got)
		}
	}
	lab := knowing(Record{State: Dismissed}).named()
	lab.awaitsNamed = true
	lab.wantCounted(t)
}

func TestMembersAreConnectedWeighedOrStuck(t *testing.T) {
	for name, c := range map[string]struct {
		*observer
		listed, missing bool
	}{
		"a peer":                   {knowing(Record{Heard: recently}).connected(), true, false},
		"a connection without tip": {knowing(Record{State: Forgotten}).connected(), true, false},
		"a named peer":             {knowing(Record{Heard: longAgo}).named(), true, true},
		"a distant node":           {knowing(Record{Heard: recently, Distant: true}).relayed(), true, false},
		"one without a relay":      {knowing(Record{Heard: recently, Distant: true}), true, true},
		"a silent, distant node":   {knowing(Record{Heard: longAgo, Distant: true}).relayed(), true, true},
		"a stuck, dismissed node":  {knowing(Record{Heard: recently, State: Dismissed}), true, false},
		"a silent, dismissed node": {knowing(Record{Heard: longAgo, State: Dismissed}), false, false},
		"a node that has stopped":  {knowing(Record{Heard: recently, State: Gone}), false, false},
	} {
		if m := c.member("ann"); (m.Peer != "") != c.listed || m.Missing() != c.missing {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func TestMembersHaveTheAddressesThatNameThem(t *testing.T) {
	o := knowing(Record{Heard: longAgo})
	o.SetNamed(map[string]node.Peer{"a": "ann", "b": "ann", "c": "bob"})
	o.records["cat"] = &Record{Heard: longAgo}
	if ann, cat := o.member("ann"), o.member("cat"); !slices.Equal(ann.Addrs, []string{"a", "b"}) || cat.Addrs != nil || cat.Expires == 0 {
		t.Errorf("%+v, %+v", ann, cat)
	}
}

// After a restart of this node, a named peer that said goodbye may be running again.
func TestMembersKnowNoRateOfDepartedNode(t *testing.T) {
	o := newObserver("self").named()
	o.meet("ann", 1)
	o.Merge(o.now, cardOf("ann", o.now, 0))
	o.seeOff("ann")
	if m := o.restarted(t, 1).member("ann"); !m.Counted || m.Rate != nil {
		t.Errorf("%+v", m)
	}
}

// In these tests, each block adds 1 to the work of a chain, but the target of its tip stands for 2.
func TestPaceAndMinPaceEncloseTheGrowthOfOurChain(t *testing.T) {
	const elapsed = 100_000
	for name, c := range map[string]struct {
		age           chain.Time
		resumed       chain.Time
		ours, theirs  chain.Work
		minPace, pace uint64
	}{
		"a node that we hear":   {10_000, 0, chain.NewWork(1000), chain.NewWork(2), 0, 100},
		"one heard just now":    {0, 0, chain.NewWork(1000), chain.NewWork(2), 0, 1002},
		"just after a shutdown": {100 * elapsed, start, chain.NewWork(1000), chain.NewWork(2), 0, 33},
		"a silent node":         {elapsed, 0, chain.NewWork(1000), chain.NewWork(2), 9, 10},
		"after a long shutdown": {100 * elapsed, start - elapsed, chain.NewWork(1000), chain.NewWork(2), 0, 10},
		"a node that is ahead":  {elapsed, 0, chain.NewWork(2), chain.NewWork(1000), 0, 1},
		"an enormous lead":      {elapsed, 0, chain.NewWork(1 << 63).Times(1000), chain.NewWork(2), math.MaxUint64, math.MaxUint64},
	} {
		o := knowing(Record{Heard: start - c.age, Resumed: c.resumed, Work: c.theirs, Counter: uint64(start), report: cardOf("ann", start, 5)})
		o.chain = chainWithWork{o, c.ours}
		if m := o.member("ann"); m.MinPace != c.minPace || m.Pace != c.pace {
			t.Errorf("%s: from %d to %d, want from %d to %d", name, m.MinPace, m.Pace, c.minPace, c.pace)
		}
	}
}

type chainWithWork struct {
	Chain
	work chain.Work
}

func (c chainWithWork) Best() chain.State {
	best := c.Chain.Best()
	best.Work = c.work
	return best
}

func TestMemberIsRelayedOnlyByClaimsAfterItsConnection(t *testing.T) {
	o := stranger().named()
	o.meet("ann", 1)
	wantRelayed := func(when string, want bool) {
		t.Helper()
		if m := o.member("ann"); m.Relayed != want {
			t.Errorf("%s, the member is %+v", when, m)
		}
	}
	wantRelayed("while it is connected", false)
	o.Left(o.now, "ann", true)
	o.hear("ann", 2)
	wantRelayed("after a claim that was in flight", false)
	o.run(2 * inFlight)
	o.hear("ann", 3)
	wantRelayed("after a later claim", true)
	o.run(timeouts.ClaimFresh)
	wantRelayed("once it is silent", false)
}
