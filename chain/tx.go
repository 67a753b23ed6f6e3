package chain

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"strconv"
)

// Size limits, versions and field sizes of transactions. All sizes are in bytes.
const (
	MaxMemo     = 80
	MaxExtra    = 100
	MinCoinbase = 65 // larger than 64, so that a coinbase cannot be mistaken for an inner node of the merkle tree (CVE-2017-12842)
	MaxCoinbase = 10_000

	txVersion       = 1
	coinbaseVersion = 2
	inputSize       = 32 + 4 + 8 + 32 + 64
	outputSize      = 8 + 32
)

// OutPoint identifies an output of a transaction.
type OutPoint struct {
	Tx    Hash
	Index uint32
}

// String returns the outpoint in the form "txid:index".
func (o OutPoint) String() string {
	return o.Tx.String() + ":" + strconv.FormatUint(uint64(o.Index), 10)
}

// Input spends the coin at Prev. It repeats the coin's value and owner, so that signatures and fees can be checked
// without the UTXO set. Connect compares both with the actual coin.
type Input struct {
	Prev  OutPoint
	Value Amount
	Owner Address
	Sig   [64]byte // BIP340 signature of the transaction's SigHash
}

// Output pays Value to the address To.
type Output struct {
	Value Amount
	To    Address
}

// Tx is a transaction other than a coinbase. It spends its inputs completely. The miner receives the difference
// between the inputs and the outputs as a fee.
type Tx struct {
	Inputs  []Input
	Outputs []Output
	Memo    []byte // arbitrary data of at most MaxMemo bytes, which is never executed
}

// Append appends the transaction's canonical encoding to b.
func (t *Tx) Append(b []byte) []byte { return t.appendEncoding(b, true) }

func (t *Tx) appendEncoding(b []byte, signed bool) []byte {
	b = append(b, txVersion)
	b = AppendVarint(b, uint64(len(t.Inputs)))
	for i := range t.Inputs {
		b = t.Inputs[i].appendEncoding(b, signed)
	}
	b = appendOutputs(b, t.Outputs)
	return AppendBytes(b, t.Memo)
}

func (in *Input) appendEncoding(b []byte, signed bool) []byte {
	b = append(b, in.Prev.Tx[:]...)
	b = binary.LittleEndian.AppendUint32(b, in.Prev.Index)
	b = binary.LittleEndian.AppendUint64(b, uint64(in.Value))
	b = append(b, in.Owner[:]...)
	if signed {
		b = append(b, in.Sig[:]...)
	}
	return b
}

func appendOutputs(b []byte, outs []Output) []byte {
	b = AppendVarint(b, uint64(len(outs)))
	for _, o := range outs {
		b = binary.LittleEndian.AppendUint64(b, uint64(o.Value))
		b = append(b, o.To[:]...)
	}
	return b
}

// Bytes returns the transaction's canonical encoding.
func (t *Tx) Bytes() []byte { return t.Append(make([]byte, 0, t.Size())) }

// Size returns the size of the encoded transaction in bytes. It depends only on the numbers of inputs and outputs and
// on the length of the memo.
func (t *Tx) Size() int {
	return TxSize(len(t.Inputs), len(t.Outputs), len(t.Memo))
}

// TxSize returns the size in bytes of a transaction with the given numbers of inputs, outputs and memo bytes.
func TxSize(inputs, outputs, memo int) int {
	return 1 + VarintSize(uint64(inputs)) + inputs*inputSize +
		VarintSize(uint64(outputs)) + outputs*outputSize + VarintSize(uint64(memo)) + memo
}

// ID returns the transaction's id, which is the SHA-256d hash of its encoding, including the signatures. Only the
// signers can create a variant of the transaction with another id.
func (t *Tx) ID() Hash { return SumHash(t.Bytes()) }

// SigHash returns the digest that the owner of every input signs. It is a tagged hash (BIP340) of the network's
// genesis id and the transaction without its signatures; the tag is "cairn/tx". The genesis id prevents replay on
// another network.
func (t *Tx) SigHash(genesis Hash) [32]byte {
	return sha256.Sum256(t.appendSigHashData(make([]byte, 0, 96+t.Size()), genesis))
}

// sigTag is the SHA-256 hash of the tag "cairn/tx". Two copies of it precede the signed data (BIP340, "Tagged
// hashes").
var sigTag = sha256.Sum256([]byte("cairn/tx"))

// appendSigHashData appends to b the data that SigHash hashes.
func (t *Tx) appendSigHashData(b []byte, genesis Hash) []byte {
	b = append(append(b, sigTag[:]...), sigTag[:]...)
	return t.appendEncoding(append(b, genesis[:]...), false)
}

// Out returns the coin that output i creates. id is the transaction's id, and height is the height of its block.
func (t *Tx) Out(id Hash, i int, height uint64) Coin {
	o := t.Outputs[i]
	return Coin{OutPoint: OutPoint{Tx: id, Index: uint32(i)}, Value: o.Value, Owner: o.To, Height: height}
}

// DecodeTx decodes b, which must contain exactly one transaction.
func DecodeTx(b []byte) (*Tx, error) { return decode(b, ReadTx) }

// ReadTx reads one transaction from r.
func ReadTx(r *Reader) *Tx {
	switch v := r.Byte(); v {
	case txVersion:
	case coinbaseVersion:
		r.fail(LooseCoinbase, "a coinbase can only be the first transaction of a block")
	default:
		r.Fail("transaction version %d, expected %d", v, txVersion)
	}
	t := &Tx{Inputs: make([]Input, r.Count(inputSize))}
	for i := range t.Inputs {
		t.Inputs[i] = readInput(r)
	}
	t.Outputs = readOutputs(r)
	t.Memo = r.Bytes(MaxMemo)
	return t
}

func readInput(r *Reader) (in Input) {
	in.Prev = OutPoint{Tx: r.Array32(), Index: r.Uint32()}
	in.Value = Amount(r.Uint64())
	in.Owner = r.Array32()
	copy(in.Sig[:], r.Take(64))
	return in
}

func readOutputs(r *Reader) []Output {
	outs := make([]Output, r.Count(outputSize))
	for i := range outs {
		outs[i] = Output{Value: Amount(r.Uint64()), To: r.Array32()}
	}
	return outs
}

// Coinbase is the first transaction of a block. It has no inputs, and pays the subsidy and fees to the miner.
type Coinbase struct {
	Height  uint64 // height of the block that contains the coinbase
	Extra   []byte // extra nonce and the miner's tag, at most MaxExtra bytes
	Outputs []Output
	Memo    []byte // at most MaxMemo bytes
}

// Append appends the coinbase's canonical encoding to b.
func (c *Coinbase) Append(b []byte) []byte {
	b = append(b, coinbaseVersion)
	b = AppendVarint(b, c.Height)
	b = AppendBytes(b, c.Extra)
	b = appendOutputs(b, c.Outputs)
	return AppendBytes(b, c.Memo)
}

// Bytes returns the coinbase's canonical encoding.
func (c *Coinbase) Bytes() []byte { return c.Append(nil) }

// ID returns the transaction id of the coinbase, which is the SHA-256d hash of its encoding.
func (c *Coinbase) ID() Hash { return SumHash(c.Bytes()) }

// Out returns the coin that output i creates. id is the transaction id of the coinbase.
func (c *Coinbase) Out(id Hash, i int) Coin {
	o := c.Outputs[i]
	return Coin{
		OutPoint: OutPoint{Tx: id, Index: uint32(i)}, Value: o.Value, Owner: o.To,
		Height: c.Height, Coinbase: true,
	}
}

// DecodeCoinbase decodes b, which must contain exactly one coinbase.
func DecodeCoinbase(b []byte) (*Coinbase, error) { return decode(b, ReadCoinbase) }

// ReadCoinbase reads one coinbase from r.
func ReadCoinbase(r *Reader) *Coinbase {
	if v := r.Byte(); r.err == nil && v != coinbaseVersion {
		r.Fail("coinbase version %d, expected %d", v, coinbaseVersion)
	}
	return &Coinbase{
		Height:  r.Varint(),
		Extra:   r.Bytes(MaxExtra),
		Outputs: readOutputs(r),
		Memo:    r.Bytes(MaxMemo),
	}
}

// Compare orders outpoints by transaction id, then by index.
func (o OutPoint) Compare(b OutPoint) int {
	if c := o.Tx.Compare(b.Tx); c != 0 {
		return c
	}
	return cmp.Compare(o.Index, b.Index)
}
