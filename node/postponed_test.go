package node_test

import (
	"slices"
	"testing"

	"cairn/chain/chaintest"
)

// newPostponing returns a node that has the branch a, and has received none of b, which is in the future:
//
//	0 ─ a1 ─ a2 ─ a3 ─ a4 ─ a5
//	    └─── b2 ─ b3 ─ b4
func newPostponing(t *testing.T) *harness {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", numbered("a", 1, 5)...)
	s.Block("a1", chaintest.Plan{Name: "b2", Gap: s.now.Seconds() - int64(s.p.Genesis.Header.Time) + s.p.Ahead + 1000})
	s.Fork("b2", "b3", "b4")
	s.slack = true
	s.give("a1", "a2")
	return s
}

func (hn *harness) postponed(want ...string) {
	hn.Helper()
	if got := hn.list(hn.n.Postponed(hn.n.Best())); !slices.Equal(got, want) {
		hn.Errorf("postponed branches begin after %v, want %v", got, want)
	}
}

func TestPostponedCountsOnlyProvenWork(t *testing.T) {
	s := newPostponing(t)
	s.give("b2")
	s.postponed()
	s.give("b4") // it does not connect
	s.postponed()
	s.give("b3")
	s.postponed("a1")
	s.give("a3")
	s.postponed("a1")
	s.give("a4")
	s.postponed()
	s.n.SetRandomTies(true)
	s.postponed("a1")
	s.give("a5")
	s.postponed()
}

func TestPostponedOmitsBranchesThatTheNodeWouldNotFollow(t *testing.T) {
	for name, exclude := range map[string]func(*harness){
		"a final block":        func(s *harness) { s.finalize("a2") },
		"an invalidated block": func(s *harness) { _, _ = s.n.Invalidate(s.now, s.states["a1"].ID) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newPostponing(t)
			s.give("b2", "b3", "b4")
			s.postponed("a1")
			exclude(s)
			s.postponed()
		})
	}
}
