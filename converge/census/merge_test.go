package census

import (
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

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

func TestIsNewsIfClaimIsNewerOrItsTimesMoreCautious(t *testing.T) {
	const (
		counter = 1000
		minute  = timeouts.ClaimLife
		absent  = 2 * timeouts.Card
	)
	claim := func(n uint64) node.TipClaim { return claimAt("ann", 1, chain.Time(n)) }
	same, newer, farewell := claim(counter), claim(counter+1), new(claim(counter)).Farewell()
	sameFarewell := new(claim(counter - 1)).Farewell()
	silent, fresh := Record{Heard: longAgo}, Record{Heard: recently}
	reported := Record{Heard: longAgo, Hearsay: true, Absent: absent}
	told := Record{Heard: longAgo, Hearsay: true, Told: true}
	in := func(s State, r Record) Record {
		r.State = s
		return r
	}
	for name, c := range map[string]struct {
		Record
		Report
		news bool
	}{
		"an older claim":                   {silent, Report{Claim: claim(counter - 1), Made: start}, false},
		"a newer claim of a silent node":   {silent, Report{Claim: newer, Made: start}, true},
		"of a node that we hear":           {fresh, Report{Claim: newer, Made: start}, false},
		"of a node that has just stopped":  {in(Gone, fresh), Report{Claim: newer, Made: start}, true},
		"a farewell of one that we hear":   {fresh, Report{Claim: farewell, Made: start}, true},
		"a higher counter from long ago":   {silent, Report{Claim: newer, Made: longAgo - minute}, false},
		"if our own age is only reported":  {reported, Report{Claim: newer, Made: longAgo - minute}, true},
		"but not a farewell from long ago": {reported, Report{Claim: farewell, Made: longAgo - minute}, false},

		"the same claim and times":         {reported, Report{Claim: same, Made: longAgo, Absent: absent}, false},
		"a much shorter absence":           {reported, Report{Claim: same, Made: longAgo}, true},
		"than one that we have measured":   {Record{Heard: longAgo, Absent: absent}, Report{Claim: same, Made: longAgo}, false},
		"of a node that we have dismissed": {in(Dismissed, reported), Report{Claim: same, Made: longAgo}, false},
		"of a node that has stopped":       {in(Gone, reported), Report{Claim: sameFarewell, Made: longAgo}, false},
		"a much greater age":               {reported, Report{Claim: same, Made: longAgo - 2*minute, Absent: absent}, true},
		"of a node that we have forgotten": {in(Forgotten, reported), Report{Claim: same, Made: longAgo - 2*minute, Absent: absent}, false},
		"no pause, where one was reported": {told, Report{Claim: same, Made: longAgo}, true},
		"the same pause":                   {told, Report{Claim: same, Made: longAgo, Pause: 1}, false},
	} {
		c.Counter = counter
		if got := knowing(c.Record).IsNews(start, &c.Report); got != c.news {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestMergeIgnoresOwnReportAndOutdatedFarewell(t *testing.T) {
	outdated := cardOf("ann", start-timeouts.Farewell-1, 1)
	outdated.Claim = outdated.Claim.Farewell()
	for _, r := range []Report{cardOf("self", start, 1), outdated} {
		if o := newObserver("self"); o.Merge(start, r) || len(o.records) != 0 {
			t.Errorf("the report on %s was merged", r.Claim.Peer)
		}
	}
}

func TestMergeKeepsTheNewestCardThatHolds(t *testing.T) {
	const day = 24 * 3_600_000
	for name, c := range map[string]struct {
		old, news chain.Time // counters of the cards, relative to that of the last claim
		replaced  bool
	}{
		"a newer card":                        {-2000, -1000, true},
		"an older card":                       {-1000, -2000, false},
		"one from before its clock was reset": {-1000, day, false},
		"one from after its clock was reset":  {day, -1000, true},
	} {
		o := knowing(Record{Heard: start, Counter: uint64(start), report: cardOf("ann", start+c.old, 1)})
		news := cardOf("ann", start, 2)
		news.Card.Counter = uint64(start + c.news)
		isNews, merged := o.IsNews(start, &news), o.Merge(start, news)
		if got := *o.records["ann"].report.Card.Rate; (got == 2) != c.replaced || isNews != c.replaced || merged != c.replaced {
			t.Errorf("%s: the rate is %d; news: %v, merged: %v", name, got, isNews, merged)
		}
	}
}

// An earlier release relays claims, but no cards.
func TestMergeKeepsCardIfReportHasNone(t *testing.T) {
	o := newObserver("self")
	o.Merge(start, cardOf("ann", longAgo, 5))
	o.Merge(start, Report{Made: start, Claim: claimAt("ann", 2, start)})
	if m := o.member("ann"); m.Height != 2 || m.Rate == nil {
		t.Errorf("%+v", m)
	}
}

// A hello has no signature, so the claim that comes with a card may be the only one that can be handed over.
func TestMergeKeepsTheNewestSignedClaim(t *testing.T) {
	o := knowing(Record{Heard: start, Counter: uint64(start)})
	first, second := cardOf("ann", start-1000, 1), cardOf("ann", start-2000, 2)
	second.Card.Counter = uint64(start)
	o.Merge(start, first)
	o.Merge(start, second)
	if list := o.Reports(start); len(list) != 1 || list[0].Claim != first.Claim || *list[0].Card.Rate != 2 {
		t.Errorf("%+v", list)
	}
}

func TestMergeKeepsTheMoreCautiousOfEachTime(t *testing.T) {
	old, expiring := cardOf("ann", longAgo, 1), cardOf("ann", longAgo, 1)
	old.Absent = 2 * timeouts.Card
	expiring.Made = start
	for _, order := range [][]Report{{old, expiring}, {expiring, old}} {
		o := newObserver("self")
		for _, r := range order {
			o.Merge(start, r)
		}
		if m := o.member("ann"); m.Heard != longAgo || m.Absent != 0 {
			t.Errorf("%+v", m)
		}
	}
}

func TestMergeBelievesAPauseOnlyInTheFirstReport(t *testing.T) {
	const pause = 2 * timeouts.Absence
	report := func(counter, pause chain.Time) Report {
		return Report{Made: start - 2*timeouts.Farewell, Claim: claimAt("ann", 1, counter), Pause: pause}
	}
	for name, c := range map[string]struct {
		reports []Report
		told    bool
	}{
		"in the first":           {[]Report{report(1, pause)}, true},
		"in the second":          {[]Report{report(1, 0), report(2, pause)}, false},
		"in both":                {[]Report{report(1, pause), report(2, pause)}, true},
		"revoked by the second":  {[]Report{report(1, pause), report(2, 0)}, false},
		"too short for a lesson": {[]Report{report(1, timeouts.Absence)}, false},
	} {
		o := newObserver("self")
		for _, r := range c.reports {
			o.Merge(start, r)
		}
		if r := o.records["ann"]; r.Told != c.told || (r.Resumed != 0) != c.told {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
