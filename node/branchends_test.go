package node_test

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// After a partition, the nodes on the other side switched from their branch to
// ours. We were cut off while they followed it, and must still learn about it.
//
//	0 - b1 - b2 - b3      our branch, now the best one of all nodes
//	 \- a1 - a2           followed by the other side during the partition
func TestHandshakeReportsAbandonedBranches(t *testing.T) {
	split := func(t *testing.T) *harness {
		s := newHarness(t, chaintest.Easy())
		s.Fork("0", "a1", "a2")
		s.Fork("0", "b1", "b2", "b3")
		return s
	}
	other := split(t)
	other.give("a1", "a2", "b1", "b2", "b3")
	other.reorg([]string{"a2", "a1"}, []string{"b1", "b2", "b3"})
	other.published("a2") // the abandoned branch

	us := split(t)
	us.give("b1", "b2", "b3")
	hello := us.helloOf("b3")
	hello.Ends = other.n.OurHello(other.now).Ends
	us.done(us.n.Hello(us.now, "other", hello))
	us.deliver("a1", "a2")
	us.serve(other, "other")
	us.tip("b3")
	us.status(node.Complete, "a1", "a2")
}

// The headers of each branch in a hello are requested only
// once, so a peer that invents branches causes few requests.
func TestFakeBranchesInHandshakeAreRequestedOnlyOnce(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.extend("0", "b1")
	hello := s.helloOf("b1")
	for i := range byte(node.MaxEnds) {
		hello.Ends = append(hello.Ends, chain.SumHash([]byte{i}))
	}
	asks := s.done(s.n.Hello(s.now, "liar", hello)).Ask
	asked := 0
	for range 1000 {
		for len(asks) > 0 {
			a := asks[0]
			asks = asks[1:]
			if a.Request.Want == node.WantHeaders {
				asked++
				asks = append(asks, s.done(s.n.Headers(s.now, "liar", nil)).Ask...)
			}
		}
		asks = s.wait(1000).Ask
	}
	if asked != node.MaxEnds {
		t.Errorf("%d requests for %d invented branches", asked, node.MaxEnds)
	}
}

// serve passes the node's requests to another node, and the answers back, until there are no more requests.
func (hn *harness) serve(other *harness, name node.Peer) {
	hn.Helper()
	asks := hn.out.Ask
	for len(asks) > 0 {
		a := asks[0]
		asks = asks[1:]
		got := other.answer("us", a.Request)
		switch a.Request.Want {
		case node.WantHeaders:
			asks = append(asks, hn.done(hn.n.Headers(hn.now, name, got.Headers)).Ask...)
		case node.WantBodies:
			for _, id := range got.Load {
				asks = append(asks, hn.done(hn.n.Block(hn.now, name, hn.blocks[hn.names[id]])).Ask...)
			}
		}
	}
}

// In a large tree, the cached branch ends are reused for a moment, then renewed.
func TestBranchTipsAreCachedBrieflyInLargeBlockTree(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("h", 1, 1500)
	s.Fork("0", names...)
	s.Fork("0", "a1", "a2")
	s.Fork("0", "b1")
	s.Fork("0", "c1")
	s.give("a1", "a2")
	s.offer("peer", names...)
	ends := func() int { return len(s.n.OurHello(s.now).Ends) }
	s.now += 10
	s.give("b1")
	if n := ends(); n != 1 {
		t.Fatalf("%d ends, want b1", n)
	}
	s.give("c1")
	if n := ends(); n != 1 {
		t.Errorf("renewed immediately: %d ends", n)
	}
	s.now += 2
	if n := ends(); n != 2 {
		t.Errorf("%d ends a moment later", n)
	}
}
