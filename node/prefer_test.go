package node_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// TestForkChoiceHoldsUnderRandomManualOverrides prefers, invalidates and reconsiders random blocks of
// random trees. Some blocks are invalid, and branches of equal length differ in work.
func TestForkChoiceHoldsUnderRandomManualOverrides(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range uint64(100) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 77))
			s := newHarness(t, chaintest.Retargeting())
			names := s.grow(r, 3+r.IntN(25))
			for range 3 * len(names) {
				if r.IntN(2) == 0 && len(s.given) < len(names) {
					s.chosen(s.n.Block(s.now, "peer", s.deliver(names[len(s.given)])...))
					continue
				}
				by := []func(chain.Time, chain.Hash) (node.Outcome, error){s.n.Prefer, s.n.Invalidate, s.n.Reconsider}[r.IntN(3)]
				s.chosen(by(s.now, s.blocks[names[r.IntN(len(names))]].ID()))
			}
		})
	}
}

// chosen checks that no branch beats the tip, and that a restart changes nothing.
func (hn *harness) chosen(_ node.Outcome, err error) {
	hn.Helper()
	if err == nil {
		err = hn.n.Sound()
	}
	if err != nil {
		hn.Fatal(err)
	}
	for _, e := range hn.n.Leaves() {
		if e.Status == node.Complete && e.State.Beats(hn.n.Best()) {
			hn.Fatalf("the tip is %s although %s beats it", hn.name(hn.n.Best().ID), hn.name(e.State.ID))
		}
	}
	hn.cfg.RuledOut = hn.n.RuledOut()
	again, err := node.New(hn.now, hn.cfg)
	if err != nil {
		hn.Fatal(err)
	}
	if again.Best() != hn.n.Best() {
		hn.Fatalf("a restart moves the tip from %s to %s", hn.name(hn.n.Best().ID), hn.name(again.Best().ID))
	}
}
