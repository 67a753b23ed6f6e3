package daemon_test

import (
	"context"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

func pooled(tx *chain.Tx, nodes ...*testNode) func() bool {
	return all(nodes, func(p *testNode) bool {
		_, ok := p.Node.PoolTx(tx.ID())
		return ok
	})
}

// confirmedOnBoth holds once p reports depth 1 on itself and on its only peer.
func confirmedOnBoth(p *testNode, tx *chain.Tx) func() bool {
	return func() bool {
		agreed, err := p.Node.TxAgreement(tx.ID())
		return err == nil && is(agreed.All, 1) && agreed.Counted == 2
	}
}

func TestOneBlockReachesEveryNode(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	b := start(t, p, a)
	c := start(t, p, b)
	until(t, "the nodes are linked", func() bool { return len(b.peers()) == 2 })
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	until(t, "the payment is in every mempool", pooled(tx, a, b, c))
	ids := c.generate(1)
	until(t, "the block is the tip of both nodes", func() bool { return a.tip().ID == ids[0] && b.tip().ID == ids[0] })
	until(t, "a reports depth 1 on all nodes", confirmedOnBoth(a, tx))
	if n := a.Node.PoolInfo().Count; n != 0 {
		t.Errorf("a's pool still holds %d transactions", n)
	}
}

func TestLateNodeCatchesUp(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	a.generate(2100) // more than one answer of headers contains
	b := start(t, p, a)
	until(t, "b has a's chain", sameTip(a, b))
}

// The peers of a late node disconnect one after another while it catches up.
func TestLateNodeCatchesUpWhilePeersDisconnect(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	p := chain.Regtest()
	a := start(t, p)
	b, c := start(t, p, a), start(t, p, a)
	linked(t, 2, a)
	a.generate(600)
	until(t, "all have the chain", sameTip(a, b, c))
	end := c.tip()
	late := start(t, p, a, b, c)
	for i, leaver := range []*testNode{a, b} {
		until(t, "the late node has come so far", func() bool { return late.tip().Height >= uint64(1+100*i) })
		leaver.Close()
	}
	until(t, "it has the whole chain", func() bool { return late.tip() == end })
	late.wantNoBlame()
}

// Time is virtual, because b learns of the lighter branch only if a answers its hello before it leaves that branch.
func TestNodesAgreeOnTipAfterNetworkPartition(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		a, b := newVirtual(t, p).pair()
		a.generate(2)
		until(t, "b follows", sameTip(a, b))

		b.online(false)
		until(t, "the link is cut", func() bool { return len(a.peers()) == 0 })
		left, right, bystander := pay(p, 0, 1000, 1), pay(p, 0, 2000, 2), pay(p, 3, 1000, 4)
		child := payAll(p, chaintest.Outs(left, 0)[0], 1, 500, 5)
		a.submit(left)
		a.submit(child)
		b.submit(right)
		a.submit(bystander)
		a.generate(2)
		won := b.generate(3)
		b.online(true)

		until(t, "both follow the heavier branch", func() bool { return a.tip().ID == won[2] && sameTip(a, b)() })
		until(t, "both report the payment on the lighter branch and its child as ruled out, with the conflicting payment", func() bool {
			return !slices.ContainsFunc([]*testNode{a, b}, func(p *testNode) bool {
				return !ruledOut(p, left.ID(), right.ID()) || !ruledOut(p, child.ID(), right.ID())
			})
		})
		if r := a.Control.Reorgs(); r.Count != 1 || r.Deepest != 2 {
			t.Errorf("reorganisations of a: %+v", r)
		}
		until(t, "the unrelated payment is back in both mempools", pooled(bystander, a, b))
		b.generate(1)
		until(t, "it is confirmed on both", confirmedOnBoth(a, bystander))
	})
}

// ruledOut reports whether p lists winner as the conflict that rules out a transaction on every node.
func ruledOut(p *testNode, loser, winner chain.Hash) bool {
	a, err := p.Node.TxAgreement(loser)
	return err == nil && is(a.Self.Depth, -1) && a.Conflict != nil && *a.Conflict == winner && is(a.All, -1)
}

func TestTwoMiningNodesConvergeOnOneChain(t *testing.T) {
	p := quick(t)
	a := start(t, p)
	b := start(t, p, a)
	for _, m := range []*testNode{a, b} {
		if err := m.Node.StartMining(context.Background(), 1); err != nil {
			t.Fatal(err)
		}
	}
	until(t, "ten blocks are found", func() bool { return a.tip().Height >= 10 && b.tip().Height >= 10 })
	for _, m := range []*testNode{a, b} {
		if err := m.Node.StopMining(context.Background()); err != nil {
			t.Fatal(err)
		}
	}
	// Two branches with about the same work may coexist until the next block, so one node breaks a tie.
	until(t, "the nodes agree once one of them mines on", func() bool {
		ours, theirs := a.tip(), b.tip()
		if ours != theirs && !ours.Beats(theirs) && !theirs.Beats(ours) {
			a.generate(1)
		}
		return ours == theirs
	})
}
