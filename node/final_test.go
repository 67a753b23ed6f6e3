package node_test

import (
	"errors"
	"slices"
	"testing"

	"cairn/chain/chaintest"
	"cairn/node"
)

// finalize makes a block final. From then on, the harness expects the heaviest branch that contains the final block.
func (hn *harness) finalize(name string) {
	hn.Helper()
	out, err := hn.n.Finalize(hn.now, "peer", hn.states[name].ID)
	hn.cfg.Final, hn.best = hn.n.Final().ID, hn.n.Best()
	hn.done(out, err)
}

// 0 ─ a1 ─ a2 ─ a3 ─ a4 ─ a5
// └── b1 ─ b2 ─ b3
func TestFinalizeOverridesWork(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", numbered("a", 1, 5)...)
	s.Fork("0", "b1", "b2", "b3")
	s.give("a1", "a2", "a3", "a4", "b1", "b2")
	s.finalize("b1")
	s.tip("b2")
	s.give("a5", "b3")
	s.tip("b3")

	s.finalize("a5")
	s.disposition(node.Ignore, node.ErrConflict)
	s.done(s.n.Invalidate(s.now, s.states["b1"].ID))
	s.disposition(node.Ignore, node.ErrFinal)
	s.done(s.n.Prefer(s.now, s.states["a5"].ID))
	s.done(s.n.Reconsider(s.now, s.states["a5"].ID))
	s.start()
	s.tip("b3")
	if s.n.Allowed(s.states["a5"].ID) || !s.n.Allowed(s.states["b2"].ID) {
		t.Error("the wrong branch is allowed")
	}

	if _, err := s.n.Invalidate(s.now, s.states["b2"].ID); err != nil {
		t.Fatal(err)
	}
	s.tip("b1")
}

func TestFinalizeRefusesInvalidBlock(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.Greedy("0", "b1")
	s.give("a1", "a2", "b1")
	s.finalize("b1")
	s.tip("a2")
	if s.n.Final().Height != 0 {
		t.Error("an invalid block is final")
	}
}

// Without a final block, the node would ignore a branch that is so far behind.
func TestFinalizeDownloadsBranchFarBehind(t *testing.T) {
	if testing.Short() {
		t.Skip("mines many blocks")
	}
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", numbered("a", 1, 300)...)
	s.Fork("0", "b1", "b2")
	s.giveTogether(numbered("a", 1, 300)...)
	s.offer("peer", "b1", "b2")
	s.now += 60_000
	s.finalize("b1")
	if len(s.asked(node.WantHeaders)) == 0 {
		t.Fatal("no headers were requested")
	}
	s.done(s.n.Headers(s.now, "peer", s.headers("b1", "b2")))
	if got := s.asked(node.WantBodies)["peer"]; !slices.Contains(got, "b1") {
		t.Fatalf("the bodies %v were requested", got)
	}
	s.giveTogether("b1", "b2")
	s.finalize("b1")
	s.tip("b2")
}

func TestFinalizeDoesNotMistakeStoreErrorForConflict(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.extend("0", "a1", "a2")
	s.finalize("a1")
	s.disk.failReads("At")
	if _, err := s.n.Finalize(s.now, "peer", s.states["a2"].ID); !errors.Is(err, errDisk) {
		t.Errorf("the error is %v", err)
	}
}
