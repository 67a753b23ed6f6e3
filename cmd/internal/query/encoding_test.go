package query

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// sampleBlock has a height and a number of outputs that need varints of three bytes.
func sampleBlock() *chain.Block {
	owner := chain.Prefunded()[0]
	coin := chain.OutPoint{Tx: cmdtest.ID("coin"), Index: 2}
	payment := &chain.Tx{
		Inputs:  []chain.Input{{Prev: coin, Value: 3 * chain.CRN, Owner: owner, Sig: [64]byte{7, 63: 9}}},
		Outputs: slices.Repeat([]chain.Output{{Value: 5, To: owner}}, 300), Memo: []byte(cmdtest.Hostile),
	}
	return &chain.Block{
		Header:   chain.Header{Version: 1, Prev: cmdtest.ID("parent"), Time: 1804745941, Bits: 0x1f5174d8, Nonce: 258},
		Coinbase: &chain.Coinbase{Height: 1000, Extra: make([]byte, 63), Outputs: []chain.Output{{Value: 81 * chain.CRN, To: owner}}},
		Txs:      []*chain.Tx{payment},
	}
}

func joined(e encoding) (raw []byte) {
	for _, f := range e.Fields {
		raw = append(raw, f.Hex...)
	}
	return raw
}

func TestBlockBytesPutsEachMeaningBesideItsField(t *testing.T) {
	f, b := cmdtest.NewFakeNode(t), sampleBlock()
	f.Answer("getnetworkparams", chain.Dev())
	f.Answer("getbestblockhash", b.ID())
	f.Answer("getblock", rpc.Hex(b.Bytes()))
	s := f.Run(t, "block", "--bytes")
	s.Expect(t, cmdutil.ExitOK, "d53c926b           time 1804745941", "d874511f           bits 1f5174d8", "02010000           nonce 258",
		"fde803             at height 1000", "0031cce201000000     8100000000 grains", "00                 an empty memo",
		"02000000             its output 2", "07000000…00000009    the owner's signature", "fd2c01             300 outputs:",
		"id      "+b.ID().String(), "target  005174d8"+strings.Repeat("0", 56))
	s.ExpectEscaped(t)
	if got := joined(cmdtest.Decode[encoding](t, f.Run(t, "block", b.ID().String(), "--bytes", "--json"))); !bytes.Equal(got, b.Bytes()) {
		t.Errorf("the fields are %x", got)
	}
	f.Answer("getblock", rpc.Hex(b.Bytes()[:100]))
	f.Run(t, "block", "--bytes").Expect(t, cmdutil.ExitFailure, "cannot read")
}

func TestTxBytesCoversPaymentsAndCoinbases(t *testing.T) {
	f, b := cmdtest.NewFakeNode(t), sampleBlock()
	f.Answer("getnetworkparams", chain.Dev())
	for _, raw := range [][]byte{b.Coinbase.Bytes(), b.Txs[0].Bytes()} {
		id := chain.SumHash(raw)
		f.Answer("getrawtransaction", rpc.Tx{ID: id, Hex: raw})
		f.AnswerDepths("1")
		if got := cmdtest.Decode[encoding](t, f.Run(t, "tx", id.String(), "--bytes", "--json")); got.ID != id || !bytes.Equal(joined(got), raw) {
			t.Errorf("%x became %+v", raw, got)
		}
	}
}

func TestBlockWithoutArgumentListsNewestBlocks(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	id := func(height int) chain.Hash { return cmdtest.ID(fmt.Sprint("block", height)) }
	for height := range 13 {
		b := rpc.Block{Header: rpc.Header{Hash: id(height), Height: uint64(height)}, Size: 410, IDs: make([]chain.Hash, 2)}
		if height > 0 {
			b.Previous = new(id(height - 1))
		}
		f.AnswerFor(t, "getblock", id(height), b)
	}
	for tip, want := range map[int]int{0: 1, 2: 3, 12: listedBlocks} {
		f.Answer("getbestblockhash", id(tip))
		got := cmdtest.Decode[[]rpc.Block](t, f.Run(t, "block", "--json"))
		if len(got) != want || got[0].Hash != id(tip) || got[want-1].Hash != id(tip+1-want) {
			t.Errorf("at height %d: %+v", tip, got)
		}
	}
	f.Answer("getbestblockhash", id(12))
	row := "12      " + id(12).String() + "  " + id(11).String() + "  1         410"
	f.Run(t, "block").Expect(t, cmdutil.ExitOK, row, "cairn block 12")
}
