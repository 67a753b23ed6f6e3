package netsync_test

import (
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/p2p/netsync"
)

// A peer that requests transactions still in flight gets the first that arrives, or an empty answer if none
// arrives within half a second.
func TestTransactionsBeingDownloadedAreServedOnArrival(t *testing.T) {
	b := newHarness(t, nil)
	block := chain.Hash{1}
	var txs []*chain.Tx
	ask := node.Ask{From: "miner", Request: node.Request{Want: node.WantTxs, IDs: []chain.Hash{block}}}
	for i := range uint32(256) {
		tx := &chain.Tx{Memo: []byte{byte(i), byte(i >> 8)}}
		txs = append(txs, tx)
		ask.Expect, ask.Request.Index = append(ask.Expect, tx.ID()), append(ask.Request.Index, i)
	}
	b.request(ask)
	q := node.Request{Want: node.WantTxs, IDs: []chain.Hash{block}, Index: []uint32{5, 6}}
	given, replies := 0, 0
	look := func() {
		actions, shared := b.m.Share(b.now, "peer", q, func(txs []*chain.Tx) { given, replies = len(txs), replies+1 })
		b.do(actions, nil)
		if !shared {
			t.Fatal("the request for transactions in flight was left to the node")
		}
	}
	send := func() {
		for _, r := range take[netsync.Reply](b) {
			r.Send(r.Txs)
		}
	}
	look()
	send()
	if replies != 0 {
		t.Error("an empty answer was sent immediately")
	}
	b.pass(500)
	send()
	if replies != 1 || given != 0 {
		t.Errorf("after half a second: %d replies, %d transactions", replies, given)
	}
	look()
	b.answer(take[*netsync.Ask](b)[0], node.Answer{Txs: txs[5:6]}, nil)
	send()
	if replies != 2 || given != 1 {
		t.Errorf("after the first transaction: %d replies, %d transactions", replies, given)
	}
}
