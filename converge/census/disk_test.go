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
