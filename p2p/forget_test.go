package p2p

import (
	"errors"
	"testing"
)

func TestForgottenPeerStaysConnectedButIsNotRedialled(t *testing.T) {
	b := startPeer(t, dev())
	a := startPeer(t, to(eager(), b))
	awaitGossip(t, a, b)
	if err := a.RemovePersistent(b.Addrs()[0]); err != nil {
		t.Fatal(err)
	}
	if len(a.Peers()) != 1 {
		t.Error("the open connection is gone")
	}
	if err := a.RemovePersistent(b.Addrs()[0]); !errors.Is(err, ErrGone) {
		t.Errorf("forgetting what is not dialled: %v", err)
	}
	mustFail(t, a.RemovePersistent("nonsense"), "nonsense")
	a.SetActive(false)
	expect(t, a.left, b.ID())
	a.SetActive(true)
	link(t, b, a) // b dials, not a
	if in := a.Peers(); len(in) != 1 || !in[0].Inbound {
		t.Errorf("a dialled again: %+v", in)
	}
}
