package chain

import (
	"encoding/hex"
	"fmt"
)

const (
	// minTx is the size in bytes of the smallest valid transaction, which has one input, one output and no memo.
	minTx = 1 + 1 + inputSize + 1 + outputSize + 1
	// minReadableTx is the size in bytes of the smallest transaction that can be decoded. It has neither inputs nor
	// outputs, so CheckTxs rejects it with NoInputs.
	minReadableTx = 1 + 1 + 1 + 1
)

// Block is a header and the transactions that its merkle root commits to.
type Block struct {
	Header   Header
	Coinbase *Coinbase
	Txs      []*Tx
}

// Append appends the block's canonical encoding to out: header, number of transactions, coinbase, other transactions.
func (b *Block) Append(out []byte) []byte {
	out = b.Header.Append(out)
	out = AppendVarint(out, uint64(1+len(b.Txs)))
	out = b.Coinbase.Append(out)
	for _, t := range b.Txs {
		out = t.Append(out)
	}
	return out
}

// Bytes returns the block's canonical encoding.
func (b *Block) Bytes() []byte { return b.Append(nil) }

// ID returns the block's id, which is the hash of its header.
func (b *Block) ID() Hash { return b.Header.ID() }

// Leaves returns the leaves of the block's merkle tree: the ids of all transactions, starting with the coinbase.
func (b *Block) Leaves() []Hash {
	ids := []Hash{b.Coinbase.ID()}
	for _, t := range b.Txs {
		ids = append(ids, t.ID())
	}
	return ids
}

// DecodeBlock decodes b, which must contain exactly one block.
func DecodeBlock(b []byte) (*Block, error) { return decode(b, ReadBlock) }

// ReadBlock reads one block from r.
func ReadBlock(r *Reader) *Block { return readBlock(r, func([]byte) {}) }

// readBlock reads one block from r. It calls the given function with the encoding of each transaction, starting with
// the coinbase.
func readBlock(r *Reader, each func(tx []byte)) *Block {
	b := &Block{Header: ReadHeader(r)}
	n := r.Varint()
	if r.err == nil && n == 0 {
		r.Fail("a block without a coinbase")
	}
	from := r.b
	b.Coinbase = ReadCoinbase(r)
	if r.err != nil {
		return b
	}
	each(r.bytesSince(from))
	if n-1 > uint64(r.Left()/minReadableTx) {
		r.Fail("%d transactions announced, %d bytes left", n-1, r.Left())
		return b
	}
	b.Txs = make([]*Tx, 0, min(int(n-1), r.Left()/minTx))
	for i := uint64(1); i < n && r.err == nil; i++ {
		from = r.b
		b.Txs = append(b.Txs, ReadTx(r))
		each(r.bytesSince(from))
	}
	return b
}

// MarshalText returns the block's canonical encoding in hex.
func (b *Block) MarshalText() ([]byte, error) {
	return []byte(hex.EncodeToString(b.Bytes())), nil
}

// UnmarshalText decodes a block from the text that MarshalText returns.
func (b *Block) UnmarshalText(text []byte) error {
	raw, err := hex.DecodeString(string(text))
	if err != nil {
		return fmt.Errorf("block: %w", err)
	}
	d, err := DecodeBlock(raw)
	if err == nil {
		*b = *d
	}
	return err
}

// Announcement contains a block's header, its coinbase and the ids of its other transactions. A node can check the
// proof of work and the merkle root before it relays an announcement, and look up the transactions in its mempool.
type Announcement struct {
	Header   Header
	Coinbase *Coinbase
	IDs      []Hash // ids of the transactions after the coinbase
}

// Announce returns the block's announcement.
func (b *Block) Announce() *Announcement {
	return &Announcement{Header: b.Header, Coinbase: b.Coinbase, IDs: b.Leaves()[1:]}
}

// Append appends the announcement's canonical encoding to b: header, coinbase, number of ids, ids.
func (a *Announcement) Append(b []byte) []byte {
	b = a.Header.Append(b)
	b = a.Coinbase.Append(b)
	return AppendHashes(b, a.IDs)
}

// Bytes returns the announcement's canonical encoding.
func (a *Announcement) Bytes() []byte { return a.Append(nil) }

// ReadAnnouncement reads one announcement from r.
func ReadAnnouncement(r *Reader) *Announcement {
	return &Announcement{Header: ReadHeader(r), Coinbase: ReadCoinbase(r), IDs: ReadHashes(r)}
}

// AppendHashes appends the number of hashes in hs to b, followed by the hashes.
func AppendHashes(b []byte, hs []Hash) []byte {
	b = AppendVarint(b, uint64(len(hs)))
	for i := range hs {
		b = append(b, hs[i][:]...)
	}
	return b
}

// ReadHashes reads a list of hashes that was encoded by AppendHashes. It returns nil if the list is empty.
func ReadHashes(r *Reader) []Hash {
	n := r.Count(32)
	if n == 0 {
		return nil
	}
	hs := make([]Hash, n)
	for i := range hs {
		hs[i] = r.Array32()
	}
	return hs
}
