package census

import (
	"testing"

	"cairn/chain"
	"cairn/node/timeouts"
)

func (o *observer) fillDisk(full bool) {
	NewMachine(o.Census, "", nil).Observe(o.now, Network{DiskFull: full})
}

func (o *observer) wantIgnoring(t *testing.T, when string, want bool) {
	t.Helper()
	if got := o.survey(forkBlock(0, 1)).Basis.IgnoresPeers; got != want {
		t.Errorf("%s: IgnoresPeers is %v", when, got)
	}
}

func TestIgnoresPeersUntilTheyAreHeardAgain(t *testing.T) {
	o := newObserver("self")
	o.meet("ann", 1)
	o.fillDisk(false)
	o.wantIgnoring(t, "with enough space", false)
	o.fillDisk(true)
	o.wantIgnoring(t, "with a full disk", true)
	if m := o.member("ann"); !m.Counted || m.Tip != (chain.Hash{}) {
		t.Errorf("the member is %+v", m)
	}
	o.fillDisk(false)
	o.wantIgnoring(t, "before the next claim", true)
	o.hear("ann", 2)
	o.wantIgnoring(t, "after it", false)
}

func TestIgnoresPeersEndsAlthoughAPeerStaysSilent(t *testing.T) {
	o := newObserver("self").connected()
	o.fillDisk(true)
	o.wantIgnoring(t, "with a peer whose hello was dropped", true)
	o.fillDisk(false)
	o.run(timeouts.ClaimFresh)
	o.wantIgnoring(t, "once the peer is silent", false)
}

func TestIgnoresPeersOnlyIfTheNodeHasAny(t *testing.T) {
	o := newObserver("self")
	o.fillDisk(true)
	o.wantIgnoring(t, "alone", false)
	o.meet("ann", 1)
	o.Dismiss(o.now, o.member("ann"))
	o.wantIgnoring(t, "after a dismissal", false)
}

func TestMissingNodeDoesNotExpireWhileTheDiskIsFull(t *testing.T) {
	o := newObserver("self")
	o.meet("ann", 1)
	o.Left(o.now, "ann", true)
	o.fillDisk(true)
	o.run(timeouts.Absence)
	o.fillDisk(true)
	o.wantIgnoring(t, "with a full disk", true)
	o.fillDisk(false)
	o.wantIgnoring(t, "with enough space", false)
	o.wantReason(t, "ann", Vanished)
}

// seeOffAhead lets ann say goodbye at the height 20.
func (o *observer) seeOffAhead() {
	o.now++
	last := claimAt("ann", 20, o.now)
	last.Header.Bits = o.Best().Bits
	o.Goodbye(o.now, last.Farewell(), make([]byte, sigBytes))
	o.Left(o.now, "ann", false)
}

func TestUnfetchedCountsOnlyWhileTheDroppedChainCanWin(t *testing.T) {
	free := func(then func(*observer)) func(*observer) {
		return func(o *observer) {
			o.fillDisk(false)
			o.fillDisk(false)
			then(o)
		}
	}
	runs := func(d chain.Time) func(*observer) { return free(func(o *observer) { o.run(d) }) }
	for name, c := range map[string]struct {
		after func(*observer)
		want  Reason
	}{
		"still full":         {func(o *observer) { o.fillDisk(true) }, Unfetched},
		"full for long":      {func(o *observer) { o.run(2 * timeouts.Absence); runs(1000)(o) }, Unfetched},
		"nearly expired":     {runs(timeouts.Absence - 1), Unfetched},
		"expired":            {runs(timeouts.Absence), ""},
		"named":              {func(o *observer) { runs(1000)(o.named()) }, Unfetched},
		"named, and expired": {free(func(o *observer) { o.named().run(timeouts.Absence) }), ""},
		"outgrown":           {free(func(o *observer) { o.height = 40 }), ""},
		"held here":          {free(func(o *observer) { o.postponed = o.member("ann").Tip }), ""},
		"dismissed":          {free(func(o *observer) { o.Dismiss(o.now, o.member("ann")) }), ""},
		"restarted": {free(func(o *observer) {
			*o = *o.restarted(t, 2*timeouts.Absence)
			o.fillDisk(false)
		}), Unfetched},
	} {
		o := newObserver("self")
		o.height = 8
		o.meet("ann", 8)
		o.fillDisk(true)
		o.seeOffAhead()
		o.fillDisk(true)
		c.after(o)
		if m := o.member("ann"); m.Reason != c.want || (m.Expires != 0) != (c.want != "") {
			t.Errorf("%s: the reason is %q, want %q; it expires in %d ms", name, m.Reason, c.want, m.Expires)
		}
	}
}

func TestUnfetchedLastsUntilALaterClaimIsOnOurChain(t *testing.T) {
	for name, c := range map[string]struct {
		between func(*observer)
		want    Reason
	}{
		"no claim since":  {func(*observer) {}, Unfetched},
		"a claim ahead":   {func(o *observer) { o.hear("ann", 19) }, Unfetched},
		"a claim of ours": {func(o *observer) { o.hear("ann", 8) }, ""},
	} {
		o := newObserver("self")
		o.height = 8
		o.meet("ann", 8)
		o.fillDisk(true)
		o.fillDisk(false)
		c.between(o)
		o.fillDisk(false)
		o.seeOffAhead()
		if got := o.reason("ann"); got != c.want {
			t.Errorf("%s: the reason is %q, want %q", name, got, c.want)
		}
	}
}

func TestMembersHaveTheTipOfAFarewellThatCounts(t *testing.T) {
	for _, why := range []Reason{Unfetched, Future} {
		o := newObserver("self")
		o.meet("ann", 0)
		o.fillDisk(why == Unfetched)
		o.now++
		last := claimAt("ann", 20, o.now)
		last.Header.Bits = o.Best().Bits
		last.Header.Time = uint32(o.now.Seconds()) + 3600
		o.Goodbye(o.now, last.Farewell(), make([]byte, sigBytes))
		o.Left(o.now, "ann", false)
		o.fillDisk(false)
		if m := o.member("ann"); m.Reason != why || m.Tip != last.Header.ID() {
			t.Errorf("%s: the member is %+v", why, m)
		}
	}
}

// The census looks at the disk only once a second.
func TestUnfetchedCoversTheTimeAroundAnObservation(t *testing.T) {
	o := newObserver("self")
	o.meet("ann", 20)
	o.seeOff("ann")
	o.run(timeouts.ClaimFresh)
	o.fillDisk(true)
	o.meet("bob", 20)
	o.seeOff("bob")
	o.fillDisk(false)
	o.wantCounted(t, "bob")
}

func TestObserveAcceptsOnlyRecentClaimsThatWereDropped(t *testing.T) {
	for name, c := range map[string]struct {
		age  chain.Time
		full bool
		want uint64
	}{
		"dropped": {0, true, 20}, "rejected long ago": {timeouts.ClaimFresh, true, 1}, "rejected": {0, false, 1},
	} {
		o := newObserver("self")
		o.meet("ann", 1)
		o.now++
		o.Attest(o.now, claimAt("ann", 20, o.now), make([]byte, sigBytes))
		o.run(c.age)
		o.fillDisk(c.full)
		if got := o.member("ann").Height; got != c.want {
			t.Errorf("%s: the height is %d, want %d", name, got, c.want)
		}
	}
}

func TestObserveKeepsADismissalWhileTheDiskIsFull(t *testing.T) {
	o := newObserver("self")
	o.meet("ann", 1)
	o.Left(o.now, "ann", true)
	o.Dismiss(o.now, o.member("ann"))
	o.fillDisk(true)
	if got := o.lookUp("ann").State; got != Dismissed {
		t.Errorf("the state is %q", got)
	}
}

func TestSaveIsDueOnceForEachChangeThatTheDiskCauses(t *testing.T) {
	o := newObserver("self")
	wantSave := func(when string, full, want bool) {
		t.Helper()
		o.saves(false)
		o.fillDisk(full)
		if got := o.saves(false); got != want {
			t.Errorf("%s: a save is due: %v", when, got)
		}
	}
	o.fillDisk(true)
	o.meet("ann", 1)
	wantSave("after a drop", true, true)
	wantSave("without news", true, false)
	wantSave("once there is space", false, true)
}
