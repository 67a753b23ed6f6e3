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

// The census looks at the disk only once a second.
func TestObserveAcceptsClaimsThatWereDroppedSinceTheLastCall(t *testing.T) {
	o := newObserver("self")
	o.meet("ann", 1)
	o.fillDisk(true)
	o.now++
	o.Attest(o.now, claimAt("ann", 20, o.now), make([]byte, sigBytes))
	o.fillDisk(false)
	if got := o.member("ann").Height; got != 20 {
		t.Errorf("the height is %d", got)
	}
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
	o.meet("ann", 1)
	wantSave("once the disk is full", true, true)
	wantSave("without news", true, false)
	wantSave("once there is space", false, true)
}
