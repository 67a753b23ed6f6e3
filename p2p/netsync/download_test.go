package netsync

import (
	"testing"

	"cairn/chain"
	"cairn/node"
)

// Every transaction of a block is served once before any is served twice.
func TestEveryTransactionIsServedOnceBeforeAnyTwice(t *testing.T) {
	const n = 5 * maxShared
	b := &chain.Block{}
	var index []uint32
	for i := range uint32(n) {
		b.Txs = append(b.Txs, &chain.Tx{Memo: []byte{byte(i), byte(i >> 8)}})
		index = append(index, i)
	}
	d := complete(b.Txs)
	for round := 1; round <= 2; round++ {
		gave := map[*chain.Tx]bool{}
		for range n / maxShared {
			for _, tx := range d.availableTxs(index) {
				gave[tx] = true
			}
		}
		if len(gave) != n {
			t.Errorf("round %d: %d of %d transactions were served", round, len(gave), n)
		}
	}
	if txs := d.availableTxs(index[7:9]); len(txs) != 2 || txs[0] != b.Txs[7] || txs[1] != b.Txs[8] {
		t.Errorf("asked for two: %v", txs)
	}
	if txs := d.availableTxs([]uint32{3, 3, 2, n}); len(txs) != 1 {
		t.Errorf("a request with a repeated, an unordered and an unknown position returned %d transactions, want 1", len(txs))
	}
}

func TestNumberOfBlockDownloadsIsBounded(t *testing.T) {
	s := downloads{blocks: map[chain.Hash]*download{}}
	for i := range byte(10) {
		s.retainForPeers(chain.Hash{i}, &download{})
	}
	if len(s.blocks) != maxKept || s.blocks[chain.Hash{9}] == nil {
		t.Errorf("kept %d complete blocks, want %d", len(s.blocks), maxKept)
	}
	begun := 0
	for i := range byte(10) {
		if s.tryAdd(chain.Hash{i, 1}, newDownload(node.Ask{})) {
			begun++
		}
	}
	if begun != maxDownloads || s.tryAdd(chain.Hash{0, 1}, &download{}) {
		t.Errorf("began %d downloads, want %d and each block once", begun, maxDownloads)
	}
	delete(s.blocks, chain.Hash{0, 1})
	if !s.tryAdd(chain.Hash{0, 1}, &download{}) {
		t.Error("no new download was possible after one ended")
	}
}
