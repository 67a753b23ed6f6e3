package testpeer

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testproc"
)

// Hex encodes a block or a transaction for an RPC call.
func Hex(v interface{ Bytes() []byte }) string { return hex.EncodeToString(v.Bytes()) }

// A Chain was connected from the genesis block with package chain alone. It is the reference for a
// node's stored state.
type Chain struct {
	*chaintest.Ledger
	Blocks []chain.CheckedBlock // from height 1 on
	States []chain.State        // from the genesis on
	Bodies map[chain.Hash]chain.CheckedBlock
	Txs    map[chain.Hash]bool
}

// Replay downloads a node's best chain, and connects it.
func Replay(p *testproc.Node) *Chain {
	t := p.T
	t.Helper()
	params, err := chain.ParseParams(testproc.Ask[json.RawMessage](p, "getnetworkparams"))
	if err != nil {
		t.Fatal(err)
	}
	r := NewChain(params)
	var bodies [][]byte // newest first, because the chain may grow meanwhile
	for id := testproc.Ask[chain.Hash](p, "getbestblockhash"); id != r.State.ID; {
		raw, err := hex.DecodeString(testproc.Ask[string](p, "getblock", id, 0))
		if err != nil {
			t.Fatal(err)
		}
		h, err := chain.DecodeHeader(raw[:chain.HeaderSize])
		if err != nil || h.ID() != id {
			t.Fatalf("%s: block %v is %v, %v", p, id, h.ID(), err)
		}
		bodies, id = append(bodies, raw), h.Prev
	}
	for _, raw := range slices.Backward(bodies) {
		r.Connect(t, raw)
	}
	return r
}

// NewChain returns a chain that has only its genesis block.
func NewChain(p *chain.Params) *Chain {
	r := &Chain{Ledger: chaintest.Open(p), Txs: map[chain.Hash]bool{}, Bodies: map[chain.Hash]chain.CheckedBlock{}}
	r.States = []chain.State{r.State}
	return r
}

// Connect validates a block completely: proof of work, signatures and coins.
func (ch *Chain) Connect(t testing.TB, raw []byte) {
	t.Helper()
	b, err := CheckBlock(ch.Params, raw)
	if err != nil {
		t.Fatalf("height %d: %v", ch.State.Height+1, err)
	}
	next, diff, err := chain.Connect(ch.Params, ch.State, b, ch.Coins.Find(b.Needs()))
	if err != nil {
		t.Fatalf("block %v at height %d: %v", b.ID(), ch.State.Height+1, err)
	}
	ch.State = next
	ch.Coins.Apply(diff)
	ch.Blocks, ch.States, ch.Bodies[b.ID()] = append(ch.Blocks, b), append(ch.States, next), b
	for _, tx := range b.Txs() {
		ch.Txs[tx.ID()] = true
	}
}

// checkedBlocks caches validated blocks by the hash of their bytes, because the same chain is replayed many times.
var checkedBlocks = map[[32]byte]chain.CheckedBlock{}

// CheckBlock decodes a block, and checks the rules that need no context. It is not safe for concurrent use.
func CheckBlock(p *chain.Params, raw []byte) (b chain.CheckedBlock, err error) {
	key := sha256.Sum256(raw)
	if b, known := checkedBlocks[key]; known {
		return b, nil
	}
	whole, err := chain.DecodeBlock(raw)
	if err != nil {
		return b, err
	}
	if err = chain.CheckHeader(p, whole.Header); err != nil {
		return b, err
	}
	txs, err := chain.CheckTxs(p, whole.Txs)
	if err != nil {
		return b, err
	}
	if b, err = chain.CheckBlock(p, whole.Header, whole.Coinbase, txs); err == nil {
		checkedBlocks[key] = b
	}
	return b, err
}

// Digest returns the hash that gettxoutsetinfo must report: the double SHA-256 of all coins, sorted by outpoint.
func (ch *Chain) Digest() chain.Hash {
	all := slices.SortedFunc(maps.Values(ch.Coins), func(a, b chain.Coin) int { return bytes.Compare(placeOf(a), placeOf(b)) })
	sum := sha256.New()
	for _, c := range all {
		born := c.Height << 1
		if c.Coinbase {
			born |= 1
		}
		sum.Write(placeOf(c))
		sum.Write(chain.AppendVarint(chain.AppendVarint(nil, born), uint64(c.Value)))
		sum.Write(c.Owner[:])
	}
	return sha256.Sum256(sum.Sum(nil))
}

func placeOf(c chain.Coin) []byte {
	return binary.BigEndian.AppendUint32(bytes.Clone(c.Tx[:]), c.Index)
}
