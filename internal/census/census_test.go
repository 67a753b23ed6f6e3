package census

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/timeouts"
	"cairn/node"
)

const start = chain.Time(1e12)

// observer is a node whose chain has one block at each height, and its census.
type observer struct {
	*Census
	now    chain.Time
	height uint64
	claims map[node.Peer]node.Claim
}

func newObserver(self node.Peer) *observer {
	o := &observer{now: start, claims: map[node.Peer]node.Claim{}}
	o.Census = New(self, o, false)
	o.Update(o.now)
	return o
}

func claimAt(p node.Peer, height uint64, now chain.Time) node.TipClaim {
	header := chain.Header{Nonce: uint32(height)}
	return node.TipClaim{Peer: p, Header: header, Height: height, Work: chain.NewWork(1 + height), Counter: uint64(now)}
}

func blockAt(height uint64) chain.Hash { return new(claimAt("", height, 0)).Header.ID() }

func (o *observer) Best() chain.State {
	return chain.State{ID: blockAt(o.height), Height: o.height, Work: chain.NewWork(1 + o.height), Bits: 0x207fffff}
}

func (o *observer) Ancestor(_ chain.Hash, height uint64) (chain.Hash, bool) {
	return blockAt(height), true
}

func (o *observer) Claims() (list []node.Claim) {
	for _, c := range o.claims {
		if o.now-c.Seen <= timeouts.ClaimLife {
			list = append(list, c)
		}
	}
	return list
}

func (o *observer) hear(p node.Peer, height uint64) {
	o.now++
	t := claimAt(p, height, o.now)
	o.claims[p] = node.Claim{TipClaim: t, ID: blockAt(height), Seen: o.now, Made: o.now, Direct: o.links[p] != nil}
	o.Attest(o.now, t, make([]byte, sigBytes))
	o.Update(o.now)
}

func (o *observer) meet(p node.Peer, height uint64) {
	o.Joined(o.now, p)
	o.hear(p, height)
}

func (o *observer) seeOff(p node.Peer) {
	o.Goodbye(o.now, new(o.claims[p].TipClaim).Farewell(), make([]byte, sigBytes))
	o.Left(o.now, p, false)
}

func (o *observer) run(d chain.Time) {
	for end := o.now + d; o.now < end; o.Update(o.now) {
		o.now = min(o.now+maxStep, end)
	}
}

func (o *observer) member(p node.Peer) (m Member) {
	all := o.Members(o.now)
	if i := slices.IndexFunc(all, func(m Member) bool { return m.Peer == p }); i >= 0 {
		m = all[i]
	}
	return m
}

func (o *observer) restarted(t *testing.T, after chain.Time) *observer {
	t.Helper()
	raw, err := o.Save(o.now, true, func(p node.Peer) string { return string(p) })
	next := newObserver(o.self)
	next.now, next.height = o.now+after, o.height
	if err != nil || next.Restore(next.now, raw, func(name string) node.Peer { return node.Peer(name) }) != nil {
		t.Fatalf("cannot restore %s: %v", raw, err)
	}
	return next
}

// handOver passes the reports through their encoding, and returns the number that were news.
func (o *observer) handOver(t *testing.T, to *observer) (news int) {
	t.Helper()
	var raw []byte
	for _, r := range o.Reports(o.now) {
		raw = r.Append(raw, o.now)
	}
	list, err := DecodeReports(raw, to.now)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range list {
		if to.Merge(to.now, r) {
			news++
		}
	}
	return news
}

func (o *observer) wantCounted(t *testing.T, want ...node.Peer) {
	t.Helper()
	if got := o.Counted(); !slices.Equal(got, want) {
		t.Errorf("counted %q, want %q", got, want)
	}
}

func cardOf(p node.Peer, now chain.Time, rate uint64) Report {
	sig := make([]byte, sigBytes)
	return Report{now, claimAt(p, 1, now), sig, Card{uint64(now), &rate, "cairn(" + string(p) + ")"}, sig, 0, 0}
}

func TestFreshClaimsAreThoseOfConverge(t *testing.T) {
	if time.Duration(timeouts.ClaimFresh)*time.Millisecond != converge.Fresh {
		t.Errorf("%d ms differ from %v", timeouts.ClaimFresh, converge.Fresh)
	}
}

func TestNewcomerLearnsWhoIsMissingAndForgetsAtTheSameTime(t *testing.T) {
	hub, newcomer := newObserver("hub"), newObserver("new")
	hub.meet("ann", 5)
	hub.Merge(hub.now, cardOf("ann", start, 700))
	hub.Left(hub.now, "ann", true)
	hub.run(timeouts.Absence / 2)
	newcomer.now += 7e9 // clocks need not agree
	if first, again := hub.handOver(t, newcomer), hub.handOver(t, newcomer); first != 1 || again != 0 {
		t.Errorf("%d reports were news, and then %d", first, again)
	}
	m, expires := newcomer.member("ann"), hub.member("ann").Expires
	if !m.Distant || !m.Missing() || m.Tip != blockAt(5) || *m.Rate != 700 || m.Agent != "cairn(ann)" || m.Expires != expires {
		t.Errorf("the newcomer knows %+v", m)
	}
	if hub.restarted(t, 2*timeouts.Absence).handOver(t, newObserver("late")) != 1 {
		t.Error("after a restart, the hub conceals a node that it still misses")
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

func TestFalseTimesInReportHideNoMissingNode(t *testing.T) {
	truth := cardOf("ann", start-2*timeouts.ClaimLife, 1)
	farewell, expiring, recent := cardOf("ann", start-1e8, 1), truth, truth
	farewell.Claim, farewell.Made, expiring.Absent, recent.Made = farewell.Claim.Farewell(), start, timeouts.Absence-1, start
	for i, lie := range []Report{farewell, expiring, recent} {
		o := newObserver("new")
		o.Merge(o.now, lie)
		o.run(1000)
		o.Merge(o.now, truth)
		if m := o.member("ann"); o.Merge(o.now, lie) || !m.Missing() || m.Heard != truth.Made {
			t.Errorf("lie %d: %+v", i, m)
		}
	}
}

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

func TestReportsOnOneNodeAreRateLimited(t *testing.T) {
	o, relayed := newObserver("self"), 0
	for range 600 {
		o.run(100)
		if !o.IsFlooding(o.now, "ann") && o.Merge(o.now, cardOf("ann", o.now, 1)) {
			relayed++
		}
	}
	if want := int(60_000 / reportEvery); relayed < want || relayed > want+reportBurst {
		t.Errorf("%d reports were relayed in a minute", relayed)
	}
}

func TestFarewellIsHandedOverUntilItsAuthorReturns(t *testing.T) {
	const week = 7 * 24 * 3_600_000
	hub, ann := newObserver("hub"), newObserver("ann")
	hub.meet("bob", 1)
	ann.meet("bob", 1)
	hub.seeOff("bob")
	hub, ann = hub.restarted(t, week), ann.restarted(t, week)
	ann.wantCounted(t, "bob")
	hub.handOver(t, ann)
	ann.wantCounted(t)

	ann.meet("bob", 2)
	ann.Left(ann.now, "bob", true)
	ann.run(2 * timeouts.ClaimLife)
	hub.handOver(t, ann)
	ann.wantCounted(t, "bob")
}

func TestOldFarewellLosesAfterItsAuthorsClockWasSetBack(t *testing.T) {
	hub, ann := newObserver("hub"), newObserver("ann")
	hub.now += 1e9
	hub.meet("bob", 1)
	hub.seeOff("bob")
	hub.run(10 * timeouts.ClaimLife)
	ann.meet("bob", 2)
	ann.Left(ann.now, "bob", true)
	ann.run(timeouts.ClaimLife)
	hub.handOver(t, ann)
	ann.wantCounted(t, "bob")
}

func TestNamedPeerCountsUntilItsGoodbye(t *testing.T) {
	o := newObserver("student")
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

func TestDismissedStuckNodeCountsOnceItFollowsAgain(t *testing.T) {
	o := newObserver("self")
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

// However many peers vanish, the census stays small, and counts some peer until the last one has expired.
func TestCensusIsBounded(t *testing.T) {
	o := newObserver("self")
	for i := range MaxRecords + 50 {
		p := node.Peer(fmt.Sprint("peer", i))
		o.meet(p, 1)
		o.Left(o.now, p, true)
		delete(o.claims, p)
		o.Merge(o.now, cardOf(p+"'s friend", o.now, 1))
	}
	for _, o := range []*observer{o, o.restarted(t, 0)} {
		if len(o.records) > MaxRecords+1 || len(o.Reports(o.now)) > MaxRecords {
			t.Errorf("%d records", len(o.records))
		}
		o.run(timeouts.Absence - 1)
		o.wantCounted(t, Others)
		o.run(1)
		o.wantCounted(t)
	}
}

// Neither the time before a restart nor a suspension counts.
func TestRestoreReadsRostersOfEarlierReleases(t *testing.T) {
	const night = 8 * 3_600_000
	o := newObserver("self")
	saved := `[{"peer":"ann","heard":500,"lost":1000},{"peer":"bob","agent":"b","heard":5,"lost":9,"absent":7,"distant":true}]`
	if err := o.Restore(o.now, []byte(saved), func(name string) node.Peer { return node.Peer(name) }); err != nil {
		t.Fatal(err)
	}
	o.run(1000)
	o.now += night
	o.Update(o.now)
	o.run(1000)
	o.wantCounted(t, "ann")
	if ann, bob := o.member("ann"), o.member("bob"); ann.Absent != 2000 || bob.Absent != 2007 || !bob.Distant || bob.Agent != "b" {
		t.Errorf("after running for 2 s: %+v, %+v", ann, bob)
	}
}

func FuzzDecodeReports(f *testing.F) {
	f.Add(new(cardOf("ann", start, 5)).Append(nil, start+9))
	f.Fuzz(func(t *testing.T, raw []byte) {
		list, err := DecodeReports(raw, start)
		if err != nil {
			return
		}
		o, encoded := newObserver("self"), bytes.Clone(raw[:0])
		for _, r := range list {
			o.Merge(start, r)
			encoded = r.Append(encoded, start)
		}
		o.Members(start + timeouts.ClaimLife)
		if again, err := DecodeReports(encoded, start); err != nil || !reflect.DeepEqual(again, list) {
			t.Errorf("%+v became %+v: %v", list, again, err)
		}
	})
}
