package census

import (
	"maps"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/internal/timeouts"
	"cairn/node"
)

func in(folder string, n LocalNode) LocalNode {
	n.Folder = folder
	return n
}

func withCopies(n LocalNode, copies ...LocalNode) LocalNode {
	n.Copies = copies
	return n
}

func TestReasonBelievesOnlyTheCopyThatWasMet(t *testing.T) {
	heavy, light := in("heavy", stoppedAt(60)), in("light", stoppedAt(40))
	for name, c := range map[string]struct {
		met   string
		nodes map[node.Peer]LocalNode
		want  Reason
	}{
		"no copies":                  {"before a move", map[node.Peer]LocalNode{"ann": heavy}, Heavier},
		"the heavier copy was met":   {"heavy", map[node.Peer]LocalNode{"ann": withCopies(light, heavy)}, Heavier},
		"the lighter copy was met":   {"light", map[node.Peer]LocalNode{"ann": withCopies(heavy, light)}, ""},
		"only the original was met":  {"fixture", map[node.Peer]LocalNode{"ann": withCopies(heavy, light)}, ""},
		"this node is a copy":        {"fixture", map[node.Peer]LocalNode{"ann": heavy, "self": light}, ""},
		"this copy has met it since": {"heavy", map[node.Peer]LocalNode{"ann": heavy, "self": light}, Heavier},
		"its own copy is heavier":    {"", map[node.Peer]LocalNode{"self": heavy}, ""},
	} {
		o := knowing(Record{State: Gone, Heard: longAgo, Folder: c.met})
		o.SetLocal(c.nodes)
		if o = o.restarted(t, 1); o.records["ann"] != nil {
			o.SetLocal(c.nodes)
		}
		if m := o.member("ann"); m.Reason != c.want || o.counts("self") {
			t.Errorf("%s: the reason is %q, want %q; %q count", name, m.Reason, c.want, o.Counted())
		}
	}
}

func TestSetLocalRecordsTheFolderThatMadeTheLastClaim(t *testing.T) {
	runningWith := func(folder string, tip chain.Hash) LocalNode {
		return LocalNode{Folder: folder, Running: true, Tip: tip}
	}
	old, justStopped := LocalNode{Folder: "old", NotedAt: longAgo - 1}, LocalNode{Folder: "new", NotedAt: start}
	both := withCopies(old, runningWith("new", blockAt(1)))
	heard := Record{Heard: recently, Tip: blockAt(2)}
	with := func(change func(*Record)) *observer {
		r := heard
		change(&r)
		return knowing(r)
	}
	for name, c := range map[string]struct {
		*observer
		local LocalNode
		want  string
	}{
		"one runs":                  {knowing(heard), both, "new"},
		"one has just stopped":      {knowing(heard), withCopies(old, justStopped), "new"},
		"none runs here":            {knowing(heard).connected(), old, ""},
		"two run with other tips":   {knowing(heard), withCopies(runningWith("old", blockAt(1)), runningWith("new", blockAt(2))), "new"},
		"two run with the same tip": {knowing(heard), withCopies(runningWith("old", blockAt(2)), runningWith("new", blockAt(2))), ""},
		"a copied record":           {with(func(r *Record) { r.restored = true }), both, ""},
		"a report":                  {with(func(r *Record) { r.Hearsay = true }), both, ""},
		"an old claim":              {with(func(r *Record) { r.Heard = start - timeouts.Claim }), both, ""},
		"killed beside a copy":      {with(func(r *Record) { r.Folder = "old" }), both, "old"},
		"a copy has connected":      {with(func(r *Record) { r.Folder = "old" }).connected(), both, "new"},
	} {
		if got := c.beside(c.local).records["ann"].Folder; got != c.want {
			t.Errorf("%s: the folder is %q, want %q", name, got, c.want)
		}
	}
}

func TestStrangersAreTheCopiesThatWereNotMet(t *testing.T) {
	all := withCopies(in("running", runningAt(1)), in("a", stoppedAt(1)), in("b", stoppedAt(1)))
	for met, want := range map[string][]string{"a": {"b", "running"}, "": {"a", "b"}} {
		got := knowing(Record{State: Gone, Heard: longAgo, Folder: met}).beside(all).Strangers()
		if got := slices.Sorted(maps.Keys(got)); !slices.Equal(got, want) {
			t.Errorf("after meeting %q, the strangers are %q", met, got)
		}
	}
}

func TestBanEndsWithTheFolder(t *testing.T) {
	deleted := func() *observer {
		o := stranger()
		o.meetMiner("ann", 5)
		o.ban("ann")
		o.beside(LocalNode{Linked: true}).wantReason(t, "ann", Banned)
		o = o.restarted(t, 1)
		o.banned = map[node.Peer]bool{"ann": true}
		o.SetLocal(nil)
		return o
	}
	deleted().wantCounted(t)
	deleted().named().wantReason(t, "ann", Named)

	o := deleted()
	o.Goodbye(o.now, new(claimAt("ann", 1, o.now)).Farewell(), nil) // it was still on its way
	o.wantCounted(t)

	o = deleted()
	o.hear("ann", 2) // it was moved to another computer
	o.run(timeouts.ClaimFresh)
	o.wantReason(t, "ann", Banned)
}

func TestClaimKeepsANodeLocal(t *testing.T) {
	o := knowing(Record{Heard: recently}).beside(runningAt(1))
	o.hear("ann", 2)
	o.SetLocal(nil)
	if all := o.Members(o.now); len(all) != 0 {
		t.Errorf("after the deletion, the members are %+v", all)
	}
}
