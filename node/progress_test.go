package node_test

import (
	"testing"

	"cairn/chain/chaintest"
	"cairn/node"
)

// progress checks the node's progress. An empty phase means that it is not syncing.
func (hn *harness) progress(phase node.Phase, height, target uint64) {
	hn.Helper()
	if p, ok := hn.n.Progress(); ok != (phase != "") || p.Phase != phase || p.Height != height || p.Target != target {
		hn.Fatalf("progress %+v, %v; want %q, %d of %d", p, ok, phase, height, target)
	}
}

func TestProgressAimsAtTheClaimedHeightAndCountsBlocksOfALongBranch(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.extend("0", "a1", "a2", "a3")
	s.Fork("0", numbered("b", 1, 9)...)
	s.meet("peer", "b9")
	s.progress("", 0, 0)
	s.done(s.n.Headers(s.now, "peer", s.headers(numbered("b", 1, 5)...)))
	s.progress(node.PhaseBlocks, 0, 9)
	s.give("b1", "b2")
	s.tip("a3")
	s.progress(node.PhaseBlocks, 2, 9)
	s.n.Left(s.now, "peer")
	s.progress(node.PhaseBlocks, 2, 5)
	s.give("b3", "b4", "b5")
	s.progress("", 0, 0)
}

func TestProgressForgetsAFalseClaimWhichNeverCountsAsSyncing(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1")
	h := s.helloOf("a1")
	h.Tip.Height = 1 << 40
	s.done(s.n.Hello(s.now, "liar", h))
	s.progress(node.PhaseHeaders, 0, 1<<40)
	if _, yes := s.n.Syncing(); yes {
		t.Error("a claim counts as a heavier branch")
	}
	s.done(s.n.Headers(s.now, "liar", nil))
	s.progress("", 0, 0)
}

// The figures are the work of the blocks after the fork. Branch b is the heaviest, but only c leads by half of its last
// block.
//
//	f ── a1 1.0 ── a2 0.54            the tip
//	├─── b1 1.0 ── b2 1.0
//	╰─── c1 1.0 ── c2 0.50 ── c3 0.25
func TestProgressAgreesWithSyncingIfOnlyLighterBranchBeatsTip(t *testing.T) {
	p := chaintest.Retargeting()
	s := newHarness(t, p)
	s.extend("0", "f")
	s.paced("f", p.Spacing+p.HalfLife*9/10, "a1", "a2")
	s.Fork("f", "b1", "b2")
	s.paced("f", p.Spacing+p.HalfLife, "c1", "c2", "c3")
	s.give("a1", "a2")
	s.offer("ben", "b1", "b2")
	s.progress("", 0, 0)
	s.offer("cat", "c1", "c2", "c3")
	if _, yes := s.n.Syncing(); !yes {
		t.Fatal("the node is not syncing")
	}
	s.progress(node.PhaseBlocks, 3, 4)
}
