package chain_test

import (
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// BenchmarkConnect connects a block of 500 payments. Of these, 400 spend a coin from an earlier block, and 100 spend
// an output of the payment before them.
func BenchmarkConnect(b *testing.B) {
	p := chaintest.Easy()
	ledger := chaintest.Open(p)
	var txs []*chain.Tx
	for i := range 400 {
		coin := chain.Coin{OutPoint: chain.OutPoint{Tx: chain.SumHash([]byte(strconv.Itoa(i)))}, Value: chain.CRN}
		ledger.Coins[coin.OutPoint] = coin
		tx := unsignedPayment(coin)
		txs = append(txs, tx)
		if i%4 == 0 {
			txs = append(txs, unsignedPayment(tx.Out(tx.ID(), 0, 1)))
		}
	}
	block := checkWithoutSignatures(b, p, chaintest.Next(p, ledger.State, chain.Address{}, txs...))
	found := ledger.Coins.Find(block.Needs())
	b.ReportAllocs()
	for b.Loop() {
		if _, _, err := chain.Connect(p, ledger.State, block, found); err != nil {
			b.Fatal(err)
		}
	}
}

func unsignedPayment(c chain.Coin) *chain.Tx {
	return &chain.Tx{
		Inputs:  []chain.Input{{Prev: c.OutPoint, Value: c.Value}},
		Outputs: []chain.Output{{Value: c.Value / 2}, {Value: c.Value / 3}},
	}
}

// checkWithoutSignatures calls CheckBlock, because a block from DecodeTrusted leaves part of that work to Connect.
func checkWithoutSignatures(b *testing.B, p *chain.Params, block *chain.Block) chain.CheckedBlock {
	b.Helper()
	trusted, err := chain.DecodeTrusted(block.ID(), block.Bytes())
	if err != nil {
		b.Fatal(err)
	}
	checked, err := chain.CheckBlock(p, block.Header, block.Coinbase, trusted.Txs())
	if err != nil {
		b.Fatal(err)
	}
	return checked
}
