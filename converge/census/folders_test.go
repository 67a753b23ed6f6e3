package census

import (
	"maps"
	"slices"
	"testing"

	"cairn/converge/neighbour"
	"cairn/node"
	"cairn/node/timeouts"
)

func in(pair string, f folder) folder {
	f.Pair = pair
	return f
}

func TestReasonJudgesEachCopyByItself(t *testing.T) {
	linked, named := in("heavy", stoppedAt(60)), in("heavy", unlinked(stoppedAt(60)))
	heavy, light := as(neighbour.Copy, linked), in("light", as(neighbour.Copy, stoppedAt(40)))
	met := func(pair string, earlier ...string) *observer {
		return knowing(Record{State: Gone, Heard: longAgo, Folder: pair, EarlierFolders: earlier}).beside(heavy).restarted(t, 1)
	}
	for name, c := range map[string]struct {
		*observer
		want Reason
	}{
		"no copies":                    {met("before a move").beside(named), Heavier},
		"the heavier copy was met":     {met("heavy").beside(light, heavy), Heavier},
		"both copies were met":         {met("light", "heavy").beside(light, heavy), Heavier},
		"the lighter copy was met":     {met("light").beside(heavy, light), ""},
		"only the original was met":    {met("fixture").beside(heavy, light), ""},
		"this node is a copy":          {met("fixture").beside(heavy, of("self", light)), ""},
		"this copy has met it since":   {met("heavy").beside(heavy, of("self", light)), Heavier},
		"its own copy is heavier":      {stranger().beside(of("self", linked)), ""},
		"linked, with a backup":        {stranger().beside(light, linked), Heavier},
		"linked, beside its own copy":  {stranger().beside(linked, of("self", light)), Heavier},
		"named, with a backup":         {met("fixture").named().beside(light, named), Heavier},
		"named, after an earlier test": {met("fixture").named().beside(light, startedAt(start, heavy)), ""},
	} {
		if m := c.member("ann"); m.Reason != c.want || c.counts("self") {
			t.Errorf("%s: the reason is %q, want %q; %q count", name, m.Reason, c.want, c.Counted())
		}
	}
}

// The copy of a fixture has the record of a peer that was still running when the original stopped.
func TestReasonOfACopiedRecord(t *testing.T) {
	seed := func(f folder) folder { return in("seed", as(neighbour.Copy, startedAt(longAgo-1, f))) }
	test := func(f folder) folder { return in("test", as(neighbour.Copy, startedAt(recently, f))) }
	for name, c := range map[string]struct {
		folders []folder
		want    Reason
	}{
		"it has stopped cleanly":         {[]folder{seed(stoppedAt(50))}, ""},
		"it has stopped with more work":  {[]folder{seed(stoppedAt(51))}, Vanished},
		"it was killed":                  {[]folder{seed(killedAt(50))}, Vanished},
		"an earlier test has mined":      {[]folder{seed(stoppedAt(50)), test(stoppedAt(60))}, ""},
		"an earlier test was killed":     {[]folder{seed(stoppedAt(50)), test(killedAt(40))}, ""},
		"a copy runs, and may connect":   {[]folder{seed(stoppedAt(50)), test(runningAt(40))}, Vanished},
		"a named node was started again": {[]folder{unlinked(test(killedAt(40)))}, Vanished},
	} {
		o := knowing(Record{Heard: longAgo}).beside(append(c.folders, of("self", seed(stoppedAt(50))))...)
		if got := o.member("ann").Reason; got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
	stranger().named().beside(seed(stoppedAt(50)), test(stoppedAt(60))).wantReason(t, "ann", Named) // either may be meant
}

func TestReasonFollowsTheFolderThatRanLast(t *testing.T) {
	old, last := in("old", killedAt(40)), in("last", stoppedAt(40))
	old.NotedAt, last.NotedAt = longAgo-1, recently
	knowing(Record{Heard: longAgo}).beside(old, last).wantCounted(t)
	stranger().beside(last, runningAt(40)).wantReason(t, "ann", Unheard)
}

func TestSetLocalKeepsTheMeetingsWithCopiesThatExist(t *testing.T) {
	o := knowing(Record{Heard: recently, Folder: "second", EarlierFolders: []string{"first", "deleted"}}).connected()
	for range 2 {
		r := o.beside(in("first", stoppedAt(1)), in("second", stoppedAt(1)), in("other", stoppedAt(1)), in("third", runningAt(1))).records["ann"]
		if r.Folder != "third" || !slices.Equal(r.EarlierFolders, []string{"first", "second"}) {
			t.Errorf("it has met %q and %q", r.Folder, r.EarlierFolders)
		}
	}
}

func TestSetLocalRecordsTheFolderThatMadeTheLastClaim(t *testing.T) {
	runs := func(pair string, height uint64) folder { return in(pair, runningAt(height)) }
	old, justStopped := folder{Pair: "old", NotedAt: longAgo - 1}, folder{Pair: "new", NotedAt: start}
	both := []folder{old, runs("new", 1)}
	heard := Record{Heard: recently, Tip: blockAt(2)}
	with := func(change func(*Record)) *observer {
		r := heard
		change(&r)
		return knowing(r)
	}
	for name, c := range map[string]struct {
		*observer
		local []folder
		want  string
	}{
		"one runs":                  {knowing(heard), both, "new"},
		"one has just stopped":      {knowing(heard), []folder{old, justStopped}, "new"},
		"none runs here":            {knowing(heard).connected(), []folder{old}, ""},
		"two run with other tips":   {knowing(heard), []folder{runs("old", 1), runs("new", 2)}, "new"},
		"two run with the same tip": {knowing(heard), []folder{runs("old", 2), runs("new", 2)}, ""},
		"a copied record":           {with(func(r *Record) { r.restored = true }), both, ""},
		"a report":                  {with(func(r *Record) { r.Hearsay = true }), both, ""},
		"an old claim":              {with(func(r *Record) { r.Heard = start - timeouts.Claim }), both, ""},
		"killed beside a copy":      {with(func(r *Record) { r.Folder = "old" }), both, "old"},
		"a copy has connected":      {with(func(r *Record) { r.Folder = "old" }).connected(), both, "new"},
	} {
		if got := c.beside(c.local...).records["ann"].Folder; got != c.want {
			t.Errorf("%s: the folder is %q, want %q", name, got, c.want)
		}
	}
}

func TestStrangersAreTheCopiesThatWereNotMet(t *testing.T) {
	all := []folder{in("running", unlinked(runningAt(1))), in("a", unlinked(stoppedAt(1))), in("b", unlinked(stoppedAt(1)))}
	for met, want := range map[string][]string{"a": {"b", "running"}, "": {"a", "b"}} {
		got := knowing(Record{State: Gone, Heard: longAgo, Folder: met}).beside(all...).Strangers()
		if got := slices.Sorted(maps.Keys(got)); !slices.Equal(got, want) {
			t.Errorf("after meeting %q, the strangers are %q", met, got)
		}
	}
	if got := stranger().beside(unlinked(stoppedAt(1))).Strangers(); len(got) != 0 {
		t.Errorf("without copies, the strangers are %v", got)
	}
}

func TestBanEndsWithTheFolder(t *testing.T) {
	deleted := func() *observer {
		o := stranger()
		o.meetMiner("ann", 5)
		o.ban("ann")
		o.beside(folder{Relation: neighbour.Linked}).wantReason(t, "ann", Banned)
		o = o.restarted(t, 1)
		o.banned = map[node.Peer]bool{"ann": true}
		o.beside()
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
	o.beside()
	if all := o.Members(o.now); len(all) != 0 {
		t.Errorf("after the deletion, the members are %+v", all)
	}
}
