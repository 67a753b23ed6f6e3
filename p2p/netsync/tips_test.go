package netsync_test

import (
	"fmt"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/p2p/netsync"
)

// among returns a node that has heard of some other nodes, and has run for 3 s.
func among(t *testing.T, others int) *harness {
	b := newHarness(t, func(c *netsync.Config) { c.LimitReach = true })
	for i := range others {
		b.hearClaim("relay", node.Peer(fmt.Sprint("node", i)))
	}
	b.do(b.m.Start(b.now))
	b.mineOn(b.n.Best(), 0)
	for range 60 {
		b.pass(50)
	}
	take[netsync.PublishTip](b)
	return b
}

// hearClaim delivers a claim about the node's own tip by gossip.
func (h *harness) hearClaim(from, author node.Peer) {
	claim := h.n.OurTip(h.now)
	claim.Peer = author
	h.do(h.m.GossipTip(h.now, &netsync.Message{From: from}, claim))
}

func (h *harness) mineOn(parent chain.State, miner int) chain.State {
	h.Helper()
	block := chaintest.Block(h.p, parent, chaintest.Plan{Pay: chaintest.Address(miner)})
	_, actions, err := h.m.SubmitBlock(h.now, chaintest.Check(h.p, block))
	h.do(actions, err)
	e, _ := h.n.Entry(block.Header.ID())
	return e.State
}

// wantReaches lets time pass, and checks the claims that the node publishes meanwhile.
func (h *harness) wantReaches(ms chain.Time, want ...netsync.Reach) {
	h.Helper()
	for range ms / 50 {
		h.pass(50)
	}
	var got []netsync.Reach
	for _, p := range take[netsync.PublishTip](h) {
		got = append(got, p.Reach)
	}
	if !slices.Equal(got, want) {
		h.Errorf("claims with the reaches %v, want %v", got, want)
	}
}

func TestReachOfClaimsInSmallNetwork(t *testing.T) {
	b := among(t, 11)
	b.mineOn(b.n.Best(), 0)
	b.wantReaches(8000, netsync.AllNow, netsync.AllNow)
}

func TestReachOfClaimsInLargeNetwork(t *testing.T) {
	b := among(t, 12)
	b.mineOn(b.n.Best(), 0)
	b.wantReaches(6500, netsync.PeersOnly)

	// The periodic claim falls into the pause after another one, and must not be skipped.
	b.mineOn(b.n.Best(), 0)
	b.wantReaches(2000, netsync.PeersOnly, netsync.AllSoon)

	b.hearClaim("relay", "newcomer")
	b.mineOn(b.n.Best(), 0)
	b.wantReaches(2000, netsync.AllSoon)
}

func TestReachOfClaimsWhileMessagesGetLost(t *testing.T) {
	b := newHarness(t, func(c *netsync.Config) { c.Repeat, c.LimitReach = true, true })
	b.greet()
	for i := range 12 {
		b.hearClaim("relay", node.Peer(fmt.Sprint("node", i)))
	}
	b.mineOn(b.n.Best(), 0)
	b.wantReaches(5500, netsync.AllNow, netsync.AllSoon)
	b.loseOne()
	b.mineOn(b.n.Best(), 0)
	b.wantReaches(4000, netsync.AllSoon, netsync.PeersOnly, netsync.PeersOnly, netsync.PeersOnly)
}

func TestReachOfClaimsAfterReorganisation(t *testing.T) {
	b := among(t, 12)
	relayed, _ := b.n.Entry(b.n.Best().ID)
	b.mineOn(relayed.State, 0)
	b.wantReaches(1500, netsync.PeersOnly)

	// Distant nodes never heard of the block that is undone.
	b.mineOn(b.mineOn(relayed.State, 1), 1)
	b.wantReaches(1500, netsync.PeersOnly)

	genesis, _ := b.n.Entry(relayed.Header.Prev)
	tip := genesis.State
	for range 4 {
		tip = b.mineOn(tip, 2)
	}
	b.wantReaches(2000, netsync.AllNow, netsync.AllSoon)
}
