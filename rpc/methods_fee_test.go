package rpc

import (
	"testing"

	"cairn/chain"
	"cairn/mempool"
)

// crowdedNode reports a mempool in which all payments have the same fee rate.
type crowdedNode struct {
	Node
	bytes int
}

const crowdRate = 5000

func (n crowdedNode) PoolBytesByRate() map[mempool.FeeRate]int {
	return map[mempool.FeeRate]int{crowdRate: n.bytes}
}

func TestEstimateSmartFeeOutbidsBlocksThatAreJustFull(t *testing.T) {
	w := newFakeNode(t)
	v, err := openView(w.open)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	small := *w.p
	small.MaxBlock = chain.MinBlockLimit
	const perBlock = 43 // usual payments in the smallest block
	for _, c := range []struct {
		blocks  int64
		waiting int
		outbids bool
	}{
		{1, perBlock - 1, false}, {1, perBlock, true}, {1, perBlock + 2, true}, {6, 6 * (perBlock - 1), false}, {6, 6 * perBlock, true},
	} {
		b := &Backend{Params: &small, Node: crowdedNode{w, c.waiting * chain.TxSize(1, 2, 0)}}
		got, err := estimateSmartFee(&call{Backend: b, args: []any{c.blocks, nil}}, v)
		if err != nil || (got.Rate > crowdRate) != c.outbids {
			t.Errorf("%+v: got %+v, %v", c, got, err)
		}
	}
}
