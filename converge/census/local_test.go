package census

import (
	"cmp"
	"fmt"
	"testing"

	"cairn/chain"
	"cairn/converge/neighbour"
	"cairn/node"
	"cairn/node/timeouts"
)

// folder is short for the tables of tests.
type folder = neighbour.Folder

func stoppedAt(height uint64) folder {
	return folder{
		Name: "ann", Relation: neighbour.Linked, State: neighbour.Stopped, StoppedAt: recently,
		Chain: neighbour.Chain{Tip: blockAt(height), Height: height, Work: chain.NewWork(1 + height)},
	}
}

func runningAt(height uint64) folder {
	f := stoppedAt(height)
	f.State, f.StoppedAt = neighbour.Running, 0
	return f
}

func as(relation neighbour.Relation, f folder) folder {
	f.Relation = relation
	return f
}

func unlinked(f folder) folder { return as(neighbour.Unrelated, f) }

func of(p node.Peer, f folder) folder {
	f.PeerID = string(p)
	return f
}

func startedAt(at chain.Time, f folder) folder {
	f.StartedAt = at
	return f
}

// beside sets the user's folders. They belong to ann, unless they have another id.
func (o *observer) beside(folders ...folder) *observer {
	for i, f := range folders {
		folders[i].PeerID, folders[i].Pair = cmp.Or(f.PeerID, "ann"), cmp.Or(f.Pair, "usual")
	}
	o.SetLocal(neighbour.NewList(folders...), func(id string) node.Peer { return node.Peer(id) })
	return o
}

// stranger returns an observer at the height 50 that has never heard of ann.
func stranger() *observer {
	o := newObserver("self")
	o.height = 50
	return o
}

func TestReasonOfLocalNode(t *testing.T) {
	apart := as(neighbour.KeptApart, stoppedAt(51))
	gone, vanished := Record{State: Gone, Heard: longAgo}, Record{Heard: longAgo}
	for name, c := range map[string]struct {
		*observer
		want Reason
	}{
		"heavier, never met":               {stranger().beside(stoppedAt(51)), Heavier},
		"heavier, after its goodbye":       {knowing(gone).beside(stoppedAt(51)), Heavier},
		"heavier, dismissed":               {knowing(Record{State: Dismissed}).beside(stoppedAt(51)), ""},
		"as heavy, its goodbye missed":     {knowing(vanished).beside(stoppedAt(50)), ""},
		"as heavy, named":                  {knowing(Record{State: Gone, restored: true}).named().beside(stoppedAt(50)), ""},
		"as heavy, after peers off":        {knowing(Record{Heard: longAgo, Off: true}).beside(stoppedAt(50)), ""},
		"a copy of a connected peer":       {knowing(Record{Heard: recently}).connected().beside(stoppedAt(1)), Connected},
		"of another project":               {stranger().beside(unlinked(stoppedAt(51))), ""},
		"of another project, met":          {knowing(gone).beside(unlinked(stoppedAt(51))), Heavier},
		"of another project, named":        {stranger().named().beside(unlinked(stoppedAt(51))), Heavier},
		"met before a reset":               {stranger().beside(as(neighbour.Remembered, stoppedAt(51))), Heavier},
		"it names this node":               {stranger().beside(as(neighbour.Dials, stoppedAt(51))), Heavier},
		"of a class, running":              {knowing(vanished).beside(as(neighbour.KeptApart, runningAt(1))), ""},
		"of a class, connected but silent": {knowing(vanished).connected().beside(as(neighbour.KeptApart, runningAt(1))), Unheard},
		"of a class, met":                  {knowing(gone).beside(apart), ""},
		"of a class, goodbye missed":       {knowing(vanished).beside(apart), ""},
		"of a class, named":                {knowing(gone).named().beside(apart), Heavier},
		"of a class, connected": {
			knowing(Record{Heard: recently}).connected().beside(as(neighbour.KeptApart, stoppedAt(1))), Connected,
		},
		"running, never met":            {stranger().beside(runningAt(1)), Unheard},
		"running, before its hello":     {knowing(gone).connected().beside(runningAt(1)), Unheard},
		"running, dropped a moment ago": {knowing(Record{State: Forgotten, Heard: recently}).beside(runningAt(1)), Unheard},
		"running, silent":               {knowing(vanished).beside(runningAt(1)), Unheard},
		"running, dismissed":            {knowing(Record{State: Dismissed}).beside(runningAt(1)), ""},
		"running, connected":            {knowing(Record{Heard: recently}).connected().beside(runningAt(1)), Connected},
		"running, heard through a peer": {knowing(Record{Heard: recently, Distant: true}).beside(runningAt(1)), ""},
		"killed, never met":             {stranger().beside(folder{Relation: neighbour.Linked}), ""},
		"killed":                        {knowing(vanished).beside(folder{Relation: neighbour.Linked}), Vanished},
	} {
		if m := c.member("ann"); m.Reason != c.want || m.Counted != (c.want != "") {
			t.Errorf("%s: the reason is %q, want %q", name, m.Reason, c.want)
		}
	}
}

func TestMemberHasTheChainOfAStoppedNode(t *testing.T) {
	o := stranger()
	o.meet("ann", 1)
	o.Merge(o.now, cardOf("ann", o.now, 0))
	o.SetAgent("ann", "cairn/1(ann)")
	o.Left(o.now, "ann", true)
	m := o.beside(stoppedAt(60)).member("ann")
	if m.Tip != blockAt(60) || m.Height != 60 || m.Heard != recently || m.Agent != "cairn/1(ann)" {
		t.Errorf("the member is %+v", m)
	}
	if m.Rate != nil || m.Expires != 0 || !m.Missing() {
		t.Errorf("a heavier chain has a price, or expires: %+v", m)
	}
	o.height = 60
	o.records["ann"].Distant = true
	if all := o.Members(o.now); len(all) != 0 {
		t.Errorf("after it was overtaken, the members are %+v", all)
	}
}

func TestMembersListADismissedNodeByItsLastClaim(t *testing.T) {
	withoutChain := folder{Relation: neighbour.Linked, State: neighbour.Stopped}
	o := knowing(Record{State: Dismissed, Heard: recently, Height: 7}).beside(withoutChain)
	if all := o.Members(o.now); len(all) != 1 || all[0].Height != 7 || all[0].Counted {
		t.Errorf("the members are %+v", all)
	}
}

func TestMemberHasTheNameOfItsFolder(t *testing.T) {
	if got := stranger().beside(stoppedAt(60)).member("ann").Agent; got != "cairn(ann)" {
		t.Errorf("the agent is %q", got)
	}
	if got := knowing(Record{Heard: recently}).member("ann").Agent; got != "" {
		t.Errorf("a node without a name has the agent %q", got)
	}
}

func TestMemberLosesItsRateIfItsChainGrowsUnheard(t *testing.T) {
	killed := runningAt(2)
	killed.State = neighbour.Killed
	for name, c := range map[string]struct {
		local   folder
		silence chain.Time
		known   bool
	}{
		"growing":     {runningAt(2), timeouts.ClaimFresh, false},
		"idle":        {runningAt(1), timeouts.ClaimFresh, true},
		"still heard": {runningAt(2), 0, true},
		"killed":      {killed, timeouts.ClaimFresh, true},
	} {
		o := stranger()
		o.meet("ann", 1)
		o.Merge(o.now, cardOf("ann", o.now, 0))
		o.run(c.silence)
		if m := o.beside(c.local).member("ann"); (m.Rate != nil) != c.known {
			t.Errorf("%s: the rate is %v", name, m.Rate)
		}
	}
}

func TestIsolatedIgnoresAStoppedNode(t *testing.T) {
	for local, want := range map[*folder]bool{new(stoppedAt(1)): false, new(runningAt(1)): true} {
		o := knowing(Record{Heard: longAgo}).beside(*local)
		o.SetOff(o.now, true)
		if _, got := o.Isolated(); got != want {
			t.Errorf("beside %+v, isolated is %v", *local, got)
		}
	}
}

func TestDismissOfLocalNodeOutlastsARestartAndAFullCensus(t *testing.T) {
	o := stranger().beside(stoppedAt(51))
	for i := range MaxRecords {
		o.hear(node.Peer(fmt.Sprint(i)), 1)
	}
	if !o.Dismiss(o.now, o.member("ann")) {
		t.Fatal("it was not dismissed")
	}
	o.records = map[node.Peer]*Record{"ann": o.records["ann"]}
	o.restarted(t, 1).beside(stoppedAt(51)).wantCounted(t)
}

func TestSetLocalForgetsADeletedNode(t *testing.T) {
	killed := folder{Relation: neighbour.Linked}
	o := knowing(Record{Heard: recently, Off: true}).beside(killed).restarted(t, 1)
	o.wantCounted(t, "ann")
	o.beside()
	o.wantCounted(t)
	o.beside(unlinked(stoppedAt(51))).wantCounted(t, "ann") // it was only moved

	o.Dismiss(o.now, o.member("ann"))
	o.beside()
	o.beside(stoppedAt(51)).wantCounted(t)

	moved := knowing(Record{Heard: recently}).connected().beside(killed)
	moved.beside()
	moved.wantCounted(t, "ann")
}

func TestSetLocalCausesASaveOnlyAfterAChange(t *testing.T) {
	o := knowing(Record{Heard: recently})
	o.saves(false)
	if !o.beside(runningAt(1)).saves(false) || o.beside(runningAt(2)).saves(false) {
		t.Error("want a save after the first call only")
	}
}

func TestCandidatesOmitHarmlessLocalNodes(t *testing.T) {
	if got := stranger().beside(stoppedAt(50)).candidates(); len(got) != 0 {
		t.Errorf("the candidates are %q", got)
	}
}

func TestDismissalEndsWithAnotherTipAfterAStart(t *testing.T) {
	dismissed := startedAt(100, stoppedAt(51))
	for name, c := range map[string]struct {
		later folder
		want  Reason
	}{
		"untouched":                  {dismissed, ""},
		"started, with the same tip": {startedAt(200, stoppedAt(51)), ""},
		"grown without a start":      {startedAt(100, stoppedAt(60)), ""},
		"started, and grown":         {startedAt(200, stoppedAt(60)), Heavier},
		"started, and still mining":  {startedAt(200, runningAt(60)), Unheard},
	} {
		o := stranger().beside(dismissed)
		o.Dismiss(o.now, o.member("ann"))
		if got := o.restarted(t, 1).beside(c.later).member("ann").Reason; got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
}

func TestDismissalWithoutAFolderEndsOnlyWithAClaim(t *testing.T) {
	grown := startedAt(200, stoppedAt(60))
	knowing(Record{State: Dismissed}).beside(grown).wantCounted(t) // as earlier versions have saved it

	o := knowing(Record{Heard: longAgo})
	o.Dismiss(o.now, o.member("ann"))
	o.beside(grown).wantCounted(t)
}

func TestDismissalThatHasEndedChangesNoState(t *testing.T) {
	o := stranger().beside(stoppedAt(51))
	o.Dismiss(o.now, o.member("ann"))
	o.meet("ann", 52)
	o.beside(startedAt(200, runningAt(52))).wantReason(t, "ann", Connected)
}

func TestSetLocalParsesEachListOnce(t *testing.T) {
	o, list, parsed := stranger(), neighbour.NewList(stoppedAt(51)), 0
	for range 2 {
		o.SetLocal(list, func(id string) node.Peer { parsed++; return node.Peer(id) })
	}
	o.wantCounted(t) // the folder has no id
	if parsed != 1 {
		t.Errorf("parsed %d ids", parsed)
	}
}
