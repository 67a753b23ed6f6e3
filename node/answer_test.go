package node_test

import (
	"errors"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// 0 - a1 - a2 - a3 - a4 - a5
func TestBlockBodiesOfOneResponseAreStoredTogether(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", numbered("a", 1, 5)...)
	s.offer("peer", numbered("a", 1, 5)...)
	s.disk.commits = 0
	s.giveTogether("a3", "a1", "a2", "a5", "a4")
	s.tip("a5")
	s.disposition(node.Accept, nil)
	if s.disk.commits != 1 {
		t.Errorf("five blocks took %d commits", s.disk.commits)
	}
}

// 0 - a1 - a2 - (a3) - a4
//
//	\- b2 - b3
func TestInvalidBodyInResponseDoesNotDiscardValidOnes(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.Greedy("a2", "a3")
	s.Fork("a3", "a4")
	s.Fork("a1", "b2", "b3")
	s.offer("peer", "a1", "a2", "a3", "a4")
	s.done(s.n.Headers(s.now, "peer", s.headers("b2", "b3")))
	s.giveTogether("a1", "a2", "a3", "a4", "b2", "b3")
	s.tip("b3")
	s.disposition(node.Ignore, chain.BadReward.Err())
	s.status(node.Condemned, "a3", "a4")
}

// 0 - a1 - a2 - a3
//
//	\- b1 - b2
func TestUnrequestedBodiesInResponseAreAccepted(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3")
	s.Fork("0", "b1", "b2")
	s.offer("peer", "a1", "a2")
	s.giveTogether("a1", "b2", "a2", "a1", "b1", "a3") // b2 waits for b1, a1 comes twice, a3 is new
	s.tip("a3")
	s.disposition(node.Ignore, node.ErrOrphan)
	s.status(node.Complete, "b2")
}

// If a crash interrupts the commit of an answer's blocks, the result is a shorter chain.
func TestCrashWhileStoringBlockBatchLeavesShorterChain(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", numbered("a", 1, 4)...)
	s.offer("peer", numbered("a", 1, 4)...)
	all := s.deliver(numbered("a", 1, 4)...)
	s.disk.limitCommits(2)
	if _, err := s.n.Block(s.now, "peer", all...); !errors.Is(err, errDisk) {
		t.Fatalf("a failed commit is %v", err)
	}
	s.disk.commitFails = nil
	s.start()
	s.tip("a2")
}
