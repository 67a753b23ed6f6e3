package census

import (
	"fmt"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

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

// filled adds vanished peers until the census is full.
func (o *observer) filled() *observer {
	for i := 0; len(o.records) < MaxRecords; i++ {
		o.records[node.Peer(fmt.Sprint("peer", i))] = &Record{Heard: longAgo}
	}
	return o
}

func TestEvictKeepsRecordsThatAVerdictNeeds(t *testing.T) {
	for name, c := range map[string]struct {
		*observer
		evicted bool
	}{
		"a node that has stopped": {knowing(Record{State: Gone}), true},
		"a vanished peer":         {knowing(Record{}), false},
		"a named peer":            {knowing(Record{State: Gone}).named(), false},
		"a connected peer":        {knowing(Record{State: Dismissed}).connected(), false},
	} {
		c.filled().hear("bob", 1)
		if (c.records["ann"] == nil) != c.evicted || (c.records["bob"] != nil) != c.evicted {
			t.Errorf("%s: ann has the record %v, and the newcomer %v", name, c.records["ann"], c.records["bob"])
		}
	}
}

func TestEvictRemovesTheOldestRecordFirst(t *testing.T) {
	o := newObserver("self")
	const n = 20 // so many that the order of a map cannot be right by chance
	for i := range n {
		o.records[node.Peer(fmt.Sprint(i))] = &Record{State: Gone, Heard: longAgo + chain.Time(i)}
	}
	for i := range n {
		if !o.evict() || o.records[node.Peer(fmt.Sprint(i))] != nil {
			t.Fatalf("record %d was not the next to go", i)
		}
	}
}

func TestFullCensusAdmitsOnlyConnectedAndNamedPeers(t *testing.T) {
	o := newObserver("self").filled()
	o.Goodbye(o.now, new(claimAt("ann", 1, start)).Farewell(), nil)
	if o.Merge(o.now, cardOf("ann", start, 1)) || o.records["ann"] != nil {
		t.Error("a stranger has a record")
	}
	o.named().hear("ann", 1)
	o.meet("bob", 1)
	o.Left(o.now, "ann", true)
	if o.records["ann"] == nil || o.records["bob"] == nil || o.records[Others] != nil {
		t.Error("a named or connected peer has no record of its own")
	}
}

func TestLeftMergesPeerIntoOthersOnlyIfNothingCanBeEvicted(t *testing.T) {
	o := newObserver("self").filled()
	o.meet("ann", 1)
	o.records["peer0"].State = Gone
	o.Left(o.now, "ann", true)
	if o.records["ann"] == nil || len(o.records) != MaxRecords {
		t.Errorf("%d records, and ann has %v", len(o.records), o.records["ann"])
	}
}

func TestOthersLastAsLongAsTheLastOfThem(t *testing.T) {
	for name, c := range map[string]struct {
		others *Record
		want   chain.Time
	}{
		"the first":           {nil, 500},
		"one that left last":  {&Record{Absent: 900}, 500},
		"one that left first": {&Record{Absent: 100}, 100},
	} {
		o := newObserver("self").filled()
		o.records["ann"] = &Record{Absent: 500}
		if c.others != nil {
			o.records[Others] = c.others
		}
		o.Left(o.now, "ann", true)
		if r := o.records[Others]; r == nil || r.State != Active || r.Absent != c.want || o.records["ann"] != nil {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
