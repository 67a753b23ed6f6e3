package rpc

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node/mempool"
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

func (n crowdedNode) PoolInfo() PoolInfo { return PoolInfo{Bytes: n.bytes} }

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

func TestLowestCountsLiftedParentWithItsChild(t *testing.T) {
	p := chaintest.Easy()
	pay := func(from int, fee chain.Amount) *chain.Tx {
		return chaintest.Pay(p, chaintest.Funds(p, from), chaintest.Key(from), fee)
	}
	parent := pay(0, 1000)
	child := chaintest.Pay(p, chaintest.Outs(parent, 0)[0], chaintest.Key(0), 9000)
	for fee, txs := range map[chain.Amount][]*chain.Tx{
		5000: {pay(1, 7000), parent, child},
		3000: {parent, child, pay(1, 3000)},
		1000: {parent, pay(1, 9000)}, // not in the order of a template
	} {
		b := chaintest.Check(p, chaintest.Next(p, p.GenesisState(), chaintest.Address(9), txs...))
		equal(t, "the rate of a full block", lowest(b, b.Size(), 1), mempool.Package{Bytes: parent.Size(), Fee: fee}.Rate())
	}
}
