package census

import (
	"fmt"
	"testing"

	"cairn/chain"
	"cairn/internal/timeouts"
	"cairn/node"
)

func stoppedAt(height uint64) LocalNode {
	return LocalNode{
		Name: "ann", Linked: true, Stopped: true, StoppedAt: recently, Tip: blockAt(height), Height: height, Work: chain.NewWork(1 + height),
	}
}

func runningAt(height uint64) LocalNode {
	return LocalNode{Name: "ann", Linked: true, Running: true, Work: chain.NewWork(1 + height)}
}

func unlinked(n LocalNode) LocalNode {
	n.Linked = false
	return n
}

// beside makes ann one of the user's nodes.
func (o *observer) beside(n LocalNode) *observer {
	o.SetLocal(map[node.Peer]LocalNode{"ann": n})
	return o
}

// stranger returns an observer at the height 50 that has never heard of ann.
func stranger() *observer {
	o := newObserver("self")
	o.height = 50
	return o
}

func TestReasonOfLocalNode(t *testing.T) {
	apart := unlinked(stoppedAt(51))
	apart.Apart = true
	gone, vanished := Record{State: Gone, Heard: longAgo}, Record{Heard: longAgo}
	for name, c := range map[string]struct {
		*observer
		want Reason
	}{
		"heavier, never met":            {stranger().beside(stoppedAt(51)), Heavier},
		"heavier, after its goodbye":    {knowing(gone).beside(stoppedAt(51)), Heavier},
		"heavier, dismissed":            {knowing(Record{State: Dismissed}).beside(stoppedAt(51)), ""},
		"as heavy, its goodbye missed":  {knowing(vanished).beside(stoppedAt(50)), ""},
		"as heavy, named":               {knowing(Record{State: Gone, restored: true}).named().beside(stoppedAt(50)), ""},
		"as heavy, after peers off":     {knowing(Record{Heard: longAgo, Off: true}).beside(stoppedAt(50)), ""},
		"a copy of a connected peer":    {knowing(Record{Heard: recently}).connected().beside(stoppedAt(1)), Connected},
		"of another project":            {stranger().beside(unlinked(stoppedAt(51))), ""},
		"of another project, met":       {knowing(gone).beside(unlinked(stoppedAt(51))), Heavier},
		"of another project, named":     {stranger().named().beside(unlinked(stoppedAt(51))), Heavier},
		"of a class, met":               {knowing(gone).beside(apart), ""},
		"of a class, goodbye missed":    {knowing(vanished).beside(apart), ""},
		"of a class, named":             {knowing(gone).named().beside(apart), Heavier},
		"of a class, connected":         {knowing(Record{Heard: recently}).connected().beside(LocalNode{Apart: true}), Connected},
		"running, never met":            {stranger().beside(runningAt(1)), Unheard},
		"running, before its hello":     {knowing(gone).connected().beside(runningAt(1)), Unheard},
		"running, dropped a moment ago": {knowing(Record{State: Forgotten, Heard: recently}).beside(runningAt(1)), Unheard},
		"running, silent":               {knowing(vanished).beside(runningAt(1)), Unheard},
		"running, dismissed":            {knowing(Record{State: Dismissed}).beside(runningAt(1)), ""},
		"running, connected":            {knowing(Record{Heard: recently}).connected().beside(runningAt(1)), Connected},
		"running, heard through a peer": {knowing(Record{Heard: recently, Distant: true}).beside(runningAt(1)), ""},
		"killed, never met":             {stranger().beside(LocalNode{Linked: true}), ""},
		"killed":                        {knowing(vanished).beside(LocalNode{Linked: true}), Vanished},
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
	withoutChain := LocalNode{Linked: true, Stopped: true}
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
	killed.Running = false
	for name, c := range map[string]struct {
		local   LocalNode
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
	for local, want := range map[*LocalNode]bool{new(stoppedAt(1)): false, new(runningAt(1)): true} {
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
	killed := LocalNode{Linked: true}
	o := knowing(Record{Heard: recently, Off: true}).beside(killed).restarted(t, 1)
	o.wantCounted(t, "ann")
	o.SetLocal(nil)
	o.wantCounted(t)
	o.beside(unlinked(stoppedAt(51))).wantCounted(t, "ann") // it was only moved

	o.Dismiss(o.now, o.member("ann"))
	o.SetLocal(nil)
	o.beside(stoppedAt(51)).wantCounted(t)

	moved := knowing(Record{Heard: recently}).connected().beside(killed)
	moved.SetLocal(nil)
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
