package node_test

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// Calling Tick only when Due says so must have the same effect as calling it every second, with few calls.
func TestTickHasNoEffectBeforeDeadline(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.cfg.PoolEvery = 45_000
	s.start()
	s.Fork("0", "a1", "a2")
	s.give("a1")
	s.meet("peer", "a2")
	s.done(s.n.Tick(s.now)) // requests the headers of a2
	s.give("a2")
	s.done(s.n.Headers(s.now, "peer", s.headers("a1", "a2")))
	s.tx(node.Self, chaintest.CheckTx(s.p, s.pay(0, 1, 500)))
	const seconds = 660
	due, calls, looks, relayed := chain.Time(0), 0, 0, 0
	for range seconds {
		out := s.wait(1000)
		if busy := len(out.Ask)+len(out.Relay)+len(out.Announce) > 0 || out.Moved; busy && s.now < due {
			t.Fatalf("%d ms before it was due: %+v", due-s.now, out)
		}
		looks, relayed = looks+len(out.Ask), relayed+len(out.Relay)
		if s.now >= due {
			due = s.n.Due(s.now)
			calls++
		}
	}
	if calls > 40 || looks < seconds/45 || looks > seconds/45+3 || relayed < 2 {
		t.Errorf("due %d times in %d s; %d requests for the mempool, %d payments published again", calls, seconds, looks, relayed)
	}
}

// Only the parents of the node's own orphans are requested again.
func TestOrphanNeedsTicksOnlyIfItIsOwn(t *testing.T) {
	for from, want := range map[node.Peer]bool{"peer": false, node.Self: true} {
		s := newHarness(t, chaintest.Easy())
		s.Fork("0", "a1", "a2", "a3")
		s.give("a1")
		s.meet("peer", "a1")
		s.done(s.n.Block(s.now, from, s.deliver("a3")...))
		s.wait(5000)
		if soon := s.n.Due(s.now) == s.now+1000; soon != want {
			t.Errorf("after an orphan from %q, the next Tick is due at once: %t", from, soon)
		}
	}
}

// Config limits the stored reorgs and first sights, for processes with many nodes.
func TestConfigLimitsStoredReorgAndFirstSeenRecords(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.cfg.Reorgs, s.cfg.Sights = 1, 2
	s.start()
	s.Fork("0", "a1")
	s.Fork("0", "b1", "b2")
	s.Fork("a1", "a2", "a3")
	s.give("a1", "b1", "b2", "a2", "a3")
	s.tip("a3")
	if list, next := s.n.Reorgs(0); len(list) != 1 || next != 2 {
		t.Errorf("%d of %d reorgs are stored, want the last one", len(list), next)
	}
	for name, want := range map[string]bool{"a1": false, "b2": false, "a2": true, "a3": true} {
		if _, got := s.n.Sight(s.blocks[name].ID()); got != want {
			t.Errorf("the first sight of %s is stored: %v", name, got)
		}
	}
}

// A claim of a connected peer makes the next Tick due earlier only if the peer is ahead of us.
func TestNextTickIsMovedEarlierOnlyByPeerWithBetterTip(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.cfg.PoolEvery = 45_000
	s.start()
	s.Fork("0", "a1", "a2")
	s.give("a1")
	s.meet("peer", "a1")
	for counter := range uint64(100) {
		s.wait(1000)
		s.claims("peer", "peer", "a1", uint64(s.now)+counter)
	}
	if wait := s.n.Due(s.now) - s.now; wait < 10_000 {
		t.Errorf("the next Tick is due in %d ms although no peer is ahead", wait)
	}
	s.claims("peer", "peer", "a2", uint64(s.now)+1000)
	if wait := s.n.Due(s.now) - s.now; wait != 1000 {
		t.Errorf("the next Tick is due in %d ms although a peer is ahead", wait)
	}
}
