package daemon_test

import (
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// surprise mines a block of payments that no other node has, and announces it.
func (v *virtual) surprise(at *testNode, txs []*chain.Tx) chain.Hash {
	v.Helper()
	b := chaintest.Block(v.p, at.tip(), chaintest.Plan{Gap: -1, Pay: chaintest.Address(0), Txs: txs})
	at.submitBlock(b)
	return b.ID()
}

// Nodes that lack all transactions of a block download them from each other. No node requests the whole block, and
// the miner does not send all of it to each peer.
func TestBlockIsDownloadedFromSeveralPeers(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		var all []*liar
		for range 9 {
			l := &liar{}
			all = append(all, l)
			v.join(l.amid)
		}
		v.meet()
		_, cold := v.payments(800)
		given := make([]atomic.Int64, len(all))
		for i, l := range all {
			l.bend(edit(func(a *node.Answer) { given[i].Add(int64(len(a.Txs))) }))
		}
		id := v.surprise(v.nodes[0], cold)
		took := v.within(patience, "all nodes have the block", func() bool { return sameTip(v.nodes...)() && v.nodes[0].tip().ID == id })
		others := int64(0)
		for i, l := range all {
			if n := l.count(node.WantBodies); n > 0 {
				t.Errorf("node %d was asked for the whole block %d times", i, n)
			}
			if i > 0 {
				others += given[i].Load()
			}
		}
		t.Logf("%d nodes have the block in %v; its miner served %d transactions, others %d", len(all), took, given[0].Load(), others)
		if others < given[0].Load() {
			t.Errorf("the miner served %d transactions and others %d", given[0].Load(), others)
		}
	})
}

// A node can download a block from several peers even if some of them do not answer, have nothing, or serve wrong
// transactions.
func TestBlockDownloadSucceedsDespiteDishonestPeers(t *testing.T) {
	testenv.SkipIfShort(t)
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		a := v.join(nil)
		_, cold := v.payments(600)
		lies := []answerFunc{staySilent, sendNothing, edit(func(a *node.Answer) { a.Txs = []*chain.Tx{pay(v.p, 5, 999, 6)} })}
		var crooks []*liar
		for range lies {
			crook := &liar{}
			crooks = append(crooks, crook)
			v.join(crook.amid)
		}
		victim := v.join(dialling(v.nodes...))
		v.meet()
		v.within(patience, "the victim knows them all", func() bool { return len(victim.peers()) == 1+len(crooks) })
		for i, crook := range crooks {
			crook.bend(only(lies[i], node.WantTxs))
		}
		id := v.surprise(a, cold)
		v.within(patience, "the victim has the block", func() bool { return victim.tip().ID == id })
		until(t, "the peer that served wrong transactions is blamed", func() bool { return victim.faults() > 0 })
		for i, crook := range crooks {
			if n := crook.count(node.WantBodies); n > 0 {
				t.Errorf("liar %d was asked for the whole block", i)
			}
		}
	})
}
