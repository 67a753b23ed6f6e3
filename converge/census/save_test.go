package census

import (
	"bytes"
	"encoding/json"
	"testing"

	"cairn/node"
	"cairn/node/timeouts"
)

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
	if ann, bob := o.member("ann"), o.member("bob"); ann.Absent != 2000 || bob.Absent != 7 || !bob.Distant || bob.Agent != "b" {
		t.Errorf("after running for 2 s: %+v, %+v", ann, bob)
	}
}

func TestSaveIsDueAtOnceOnlyIfAVerdictMayChange(t *testing.T) {
	withdrawn := cardOf("ann", start, 0)
	withdrawn.Card.Rate = nil
	for name, c := range map[string]struct {
		then func(*observer)
		due  bool
	}{
		"another claim":   {func(o *observer) { o.hear("ann", 2) }, false},
		"a similar rate":  {func(o *observer) { o.Merge(o.now, cardOf("ann", o.now, 110)) }, false},
		"another rate":    {func(o *observer) { o.Merge(o.now, cardOf("ann", o.now, 200)) }, true},
		"no rate":         {func(o *observer) { o.Merge(o.now, withdrawn) }, true},
		"a farewell":      {func(o *observer) { o.receive(heard(new(claimAt("ann", 1, start)).Farewell())) }, true},
		"it connects":     {func(o *observer) { o.meet("ann", 1) }, true},
		"a minute passes": {func(o *observer) { o.run(timeouts.ClaimLife) }, true},
	} {
		o := newObserver("self")
		o.Merge(o.now, cardOf("ann", recently, 100))
		o.saves(false)
		c.then(o)
		if got := o.saves(false); got != c.due {
			t.Errorf("%s: %v", name, got)
		}
	}
	if newObserver("self").saves(true) {
		t.Error("an empty census was saved")
	}
}

func TestSaveOmitsRecordsThatNoLongerMatter(t *testing.T) {
	ancient := start - timeouts.Farewell - 1
	for name, c := range map[string]struct {
		*observer
		kept bool
	}{
		"a missing node":            {knowing(Record{Heard: ancient}), true},
		"a recent farewell":         {knowing(Record{State: Gone, Heard: longAgo}), true},
		"an outdated farewell":      {knowing(Record{State: Gone, Heard: ancient}), false},
		"an outdated dismissal":     {knowing(Record{State: Dismissed, Heard: ancient}), false},
		"that of a named peer":      {knowing(Record{State: Gone, Heard: ancient}).named(), true},
		"a connection without tips": {knowing(Record{State: Forgotten}).connected(), false},
	} {
		c.Joined(c.now, "bob")
		c.records["cat"] = &Record{Heard: recently}
		if next := c.restarted(t, 1); (next.records["ann"] != nil) != c.kept || next.records["bob"] != nil {
			t.Errorf("%s: %v", name, next.records)
		}
	}
}

func TestRestoreLeavesOutOnlyAnOrderlyShutdown(t *testing.T) {
	for _, stopping := range []bool{true, false} {
		o, next := knowing(Record{Heard: longAgo}), newObserver("self")
		raw, _ := o.Save(start, stopping, func(p node.Peer) string { return string(p) })
		err := next.Restore(start+2*timeouts.Absence, raw, func(name string) node.Peer { return node.Peer(name) })
		if r := next.records["ann"]; err != nil || (r.Resumed != 0) != stopping || bytes.Contains(raw, []byte("report")) {
			t.Errorf("%s became %+v: %v", raw, r, err)
		}
	}
}

func TestRestoreDropsOnlyWhatIsDamaged(t *testing.T) {
	parse := func(name string) node.Peer { return node.Peer(name) }
	o := newObserver("self")
	if o.Restore(start, []byte("[{"), parse) == nil {
		t.Error("no error for a damaged list")
	}
	report := new(cardOf("ann", start, 5)).Append(nil, start)
	raw, _ := json.Marshal([]savedRecord{{Name: "ann", Report: report[:len(report)-1]}})
	if err := o.Restore(start, raw, parse); err != nil || len(o.Reports(start)) != 0 {
		t.Errorf("a damaged report is handed over: %v", err)
	}
	o.wantCounted(t, "ann")
}

func TestSaveIsDueOnceAPeerHasLeftALostBranch(t *testing.T) {
	o := knowing(Record{Heard: recently, Tip: sideBlockAt(45), Height: 45}).connected()
	o.saves(true)
	if o.saves(false) {
		t.Error("a peer on another branch causes saves")
	}
	o.hear("ann", 48)
	if !o.saves(false) {
		t.Error("a crash would restore the lost branch")
	}
	o.hear("ann", 49)
	if o.saves(false) {
		t.Error("each block causes a save")
	}
}
