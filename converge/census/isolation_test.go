package census

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/node/timeouts"
)

func (o *observer) isIsolated() bool {
	_, isolated := o.Isolated()
	return isolated
}

func TestIsolatedHoweverThePeersLeft(t *testing.T) {
	for name, c := range map[string]struct {
		record            Record
		whileOff, afterOn bool
	}{
		"vanished":    {Record{Heard: longAgo}, true, false},
		"gone":        {Record{State: Gone, Heard: longAgo}, true, true},
		"forgotten":   {Record{State: Forgotten, Heard: longAgo}, true, true},
		"dismissed":   {Record{State: Dismissed, Heard: longAgo}, false, false},
		"never heard": {Record{State: Forgotten}, false, false},
	} {
		o := knowing(c.record)
		o.SetOff(o.now, false)
		before := o.isIsolated()
		o.SetOff(o.now, true)
		o.run(2 * timeouts.Absence)
		whileOff := o.isIsolated()
		o.SetOff(o.now, false)
		if before || whileOff != c.whileOff || o.isIsolated() != c.afterOn || (len(o.Former(o.now)) == 1) != c.afterOn {
			t.Errorf("%s: isolated before %v, while off %v, afterwards %v; former: %v", name, before, whileOff, o.isIsolated(), o.Former(o.now))
		}
		if got := o.records["ann"].State; got != c.record.State {
			t.Errorf("%s: the state became %q while the network was off", name, got)
		}
	}
}

func TestIsolatedUntilFormerPeersCouldRedial(t *testing.T) {
	for off, grace := range map[chain.Time]chain.Time{0: 10_000, 180_000: 28_000, 3_600_000: 90_000} {
		o := knowing(Record{State: Gone, Heard: longAgo})
		o.SetOff(o.now, true)
		o.run(off)
		o.SetOff(o.now, false)
		o.run(grace - 1)
		early := o.isIsolated()
		o.run(1)
		if !early || o.isIsolated() {
			t.Errorf("off for %d ms: isolated just before %d ms: %v, and then: %v", off, grace, early, o.isIsolated())
		}
	}
}

func TestIsolatedKeepsTheOldTipsUntilTheLastPeerIsBack(t *testing.T) {
	o := knowing(Record{State: Gone, Heard: longAgo, Tip: blockAt(3)})
	o.SetOff(o.now, true)
	o.SetOff(o.now, false)
	o.meet("bob", 50)
	o.SetOff(o.now, false)
	if tips, _ := o.Isolated(); !slices.Equal(tips, []chain.Hash{blockAt(3)}) {
		t.Errorf("tips: %v", tips)
	}
	o.meet("ann", 60)
	if o.isIsolated() {
		t.Error("the node is isolated although all are back")
	}
}

func TestDismissEndsIsolation(t *testing.T) {
	o := knowing(Record{State: Gone, Heard: recently, Tip: blockAt(50)})
	o.SetOff(o.now, true)
	if m := o.member("ann"); !m.Missing() || !o.Dismiss(o.now, m) || o.isIsolated() {
		t.Errorf("member %+v, isolated %v", m, o.isIsolated())
	}
}

func TestSaveRemembersThatThereWasAPeer(t *testing.T) {
	o := knowing(Record{State: Gone, Heard: start - 2*timeouts.Farewell})
	o.records["bob"] = &Record{State: Gone, Heard: start - 3*timeouts.Farewell}
	o = o.restarted(t, 0)
	if former := o.Former(o.now); len(former) != 1 || former[0].Peer != "ann" {
		t.Errorf("former peers: %+v", former)
	}
	if o = knowing(Record{State: Forgotten}).restarted(t, 0); len(o.records) > 0 {
		t.Errorf("a node that was never heard is saved: %v", o.records)
	}
}
