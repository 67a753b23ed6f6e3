package chain

// RawBlock is the canonical encoding of one block. The same encoding is used on the network and on disk.
type RawBlock []byte

// ID returns the block's id.
func (r RawBlock) ID() Hash { return SumHash(r[:min(len(r), HeaderSize)]) }

// ReadRawBlock returns the encoding of the next block in r, without copying it. It only finds out where the block
// ends; ReadBody decodes and checks it.
func ReadRawBlock(r *Reader) RawBlock {
	from := r.b
	r.Take(HeaderSize)
	n := r.Varint()
	skipCoinbase(r)
	for i := uint64(1); i < n && r.err == nil; i++ {
		skipTx(r)
	}
	return r.bytesSince(from)
}

func skipTx(r *Reader) {
	r.Byte()
	r.skipList(inputSize)
	r.skipList(outputSize)
	r.skipList(1) // skip the memo
}

func skipCoinbase(r *Reader) {
	r.Byte()
	r.Varint()
	r.skipList(1) // skip the field Extra
	r.skipList(outputSize)
	r.skipList(1) // skip the memo
}

// NamedTx is a transaction with its id, which is computed only once.
type NamedTx struct {
	tx *Tx
	id Hash
}

// Name computes the id of t and returns t with this id.
func Name(t *Tx) NamedTx { return NamedTx{t, t.ID()} }

// Names is like Name, for several transactions.
func Names(txs []*Tx) []NamedTx {
	list := make([]NamedTx, len(txs))
	for i, t := range txs {
		list[i] = Name(t)
	}
	return list
}

// Tx returns the transaction, which must not be modified.
func (n NamedTx) Tx() *Tx { return n.tx }

// ID returns the transaction's id.
func (n NamedTx) ID() Hash { return n.id }

// Body is a decoded block whose transactions match the merkle root in its header. Only ReadBody creates a Body.
type Body struct {
	raw    RawBlock
	block  *Block
	id     Hash
	leaves []Hash
	sorted []int32 // indices of the leaves, sorted by id
	txs    []NamedTx
}

// ID returns the block's id.
func (b Body) ID() Hash { return b.id }

// Txs returns the transactions after the coinbase.
func (b Body) Txs() []NamedTx { return b.txs }

// ReadBody decodes raw, which must contain exactly one block, and checks its transactions against the merkle root. An
// error means that the peer that sent raw is at fault, not that the block id is invalid: another peer may have the
// right body. raw must not be modified afterwards.
func ReadBody(raw RawBlock) (Body, error) {
	b := Body{raw: raw, id: raw.ID()}
	b.leaves = make([]Hash, 0, 1+len(raw)/minTx)
	r := NewReader(raw)
	b.block = readBlock(r, func(tx []byte) { b.leaves = append(b.leaves, SumHash(tx)) })
	if err := r.Close(); err != nil {
		return Body{}, err
	}
	var err error
	if b.sorted, err = checkRoot(b.block.Header, b.leaves); err != nil {
		return Body{}, err
	}
	b.txs = make([]NamedTx, len(b.block.Txs))
	for i, t := range b.block.Txs {
		b.txs[i] = NamedTx{t, b.leaves[1+i]}
	}
	return b, nil
}
