package node_test

import (
	"errors"
	"testing"

	"cairn/chain/chaintest"
	"cairn/node"
)

// After a crash during a reorg, the store has a shorter but valid chain, and the next start completes the reorg.
func TestReorgInterruptedByCrashCompletesOnRestart(t *testing.T) {
	for most := 1; most <= 6; most++ { // the reorg disconnects three blocks and connects four
		s := newHarness(t, chaintest.Easy())
		s.Fork("0", "a1", "a2", "a3")
		s.Fork("0", "b1", "b2", "b3", "b4")
		s.give("a1", "a2", "a3", "b1", "b2", "b3")
		s.disk.limitCommits(most)
		if _, err := s.n.Block(s.now, "peer", s.blocks["b4"]); !errors.Is(err, errDisk) {
			t.Fatalf("%d steps: %v", most, err)
		}
		s.disk.commitFails = nil
		s.slack = true // b4 was only in memory
		s.start()
		if got := s.name(s.n.Best().ID); s.n.Best().Height != 3 || most == 6 && got != "b3" {
			t.Fatalf("%d steps, then at %s", most, got)
		}
		s.slack = false
		s.give("b4")
		s.tip("b4")
	}
}

func TestNodeRecoversOnRestartAfterFailedStoreCommit(t *testing.T) {
	for _, c := range []struct {
		name  string
		fault func(steps int) (int, bool)
		want  string
	}{
		{"not persisted", func(int) (int, bool) { return 0, true }, "a2"},
		{"but persisted", func(steps int) (int, bool) { return steps, true }, "b3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newHarness(t, chaintest.Easy())
			s.Fork("0", "a1", "a2")
			s.Fork("0", "b1", "b2", "b3")
			s.give("a1", "a2", "b1", "b2")
			s.disk.commitFails = c.fault
			if _, err := s.n.Block(s.now, "peer", s.blocks["b3"]); !errors.Is(err, errDisk) {
				t.Fatalf("got %v", err)
			}
			s.disk.commitFails = nil
			s.deliver("b3")
			s.start()
			s.tip(c.want)
			s.give("b3")
			s.tip("b3")
		})
	}
}

// A crash after the store marked a block as invalid, but before it
// marked the block's descendants, leaves a store like this one.
func TestDescendantsOfInvalidBlockAreInvalidatedAfterCrash(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3")
	s.Greedy("0", "x1")
	s.Fork("x1", "x2", "x3", "x4")
	s.give("a1", "a2", "a3", "x1", "x2", "x3")
	step := node.Step{Tip: s.blocks["a3"].ID(), Condemned: ids(s, "x1")}
	if err := s.disk.Memory.Commit(step); err != nil {
		t.Fatal(err)
	}
	s.start()
	s.slack = true
	s.give("x4")
	s.tip("a3")
	s.status(node.Condemned, "x1", "x2", "x3")
}

// Blocks that are no longer in memory are read from the store.
func TestDeepReorgReadsBlocksFromStore(t *testing.T) {
	for _, bad := range []bool{false, true} {
		s := newHarness(t, chaintest.Easy())
		s.cfg.Window = 10
		s.start()
		s.Fork("0", numbered("a", 1, 60)...)
		if bad {
			s.Greedy("0", "b1")
		} else {
			s.Fork("0", "b1")
		}
		s.Fork("b1", numbered("b", 2, 61)...)
		s.give(numbered("a", 1, 4)...)
		s.give(numbered("b", 1, 3)...)
		s.give(numbered("a", 5, 60)...)
		s.give(numbered("b", 4, 55)...)
		if n := s.n.InMemory(); n > 100 {
			t.Errorf("%d entries in memory", n)
		}
		if !bad {
			s.give(numbered("b", 56, 61)...)
			s.tip("b61")
			continue
		}
		s.slack = true
		s.give(numbered("b", 56, 61)...)
		s.tip("a60")
		for _, name := range numbered("b", 1, 61) {
			if e, ok := s.n.Entry(s.blocks[name].ID()); ok && e.Status != node.Condemned {
				t.Errorf("%s has status %d", name, e.Status)
			}
		}
	}
}

// Headers of a heavier branch stay in memory until their bodies arrive, even
// if the branch forks from ours below the part of the tree that is in memory.
func TestHeaderPruningKeepsBranchThatIsSyncing(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.cfg.Window = 10
	s.start()
	s.Fork("0", numbered("a", 1, 60)...)
	s.Fork("0", numbered("b", 1, 80)...)
	s.give(numbered("a", 1, 15)...)
	s.offer("peer", numbered("b", 1, 80)...)
	s.give(numbered("a", 16, 60)...)
	s.tip("a60")
	s.give(numbered("b", 1, 80)...)
	s.tip("b80")
}

func TestHeaderPruningDropsLowWorkBranches(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.cfg.Window = 10
	s.start()
	s.Fork("0", numbered("a", 1, 60)...)
	s.Fork("0", numbered("b", 1, 5)...)
	s.give("a1", "a2")
	s.done(s.n.Headers(s.now, "peer", s.headers(numbered("b", 1, 5)...)))
	if _, ok := s.n.Entry(s.blocks["b5"].ID()); !ok {
		t.Fatal("b5 is unknown")
	}
	s.give(numbered("a", 3, 60)...)
	if _, ok := s.n.Entry(s.blocks["b1"].ID()); ok || s.n.InMemory() > 25 {
		t.Errorf("b1 is still there: %v; %d entries", ok, s.n.InMemory())
	}
}
