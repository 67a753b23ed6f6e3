package chain

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"
)

// Minimum and maximum size of a short id, in bytes.
const (
	minShortID = 3
	maxShortID = 6
)

// maxGuesses is the maximum number of combinations of transactions that are compared with the merkle root if short
// ids match several transactions.
const maxGuesses = 16

// shortID hashes both ids, and returns the beginning of the result, which has the given width in bytes. Because the
// hash depends on the block's id, nobody can prepare colliding transactions before the block is found. (BIP152 uses
// the header and a nonce instead.)
func shortID(block, tx Hash, width int) uint64 {
	var salted [2 * len(Hash{})]byte
	copy(salted[:], block[:])
	copy(salted[len(block):], tx[:])
	sum := sha256.Sum256(salted[:])
	return binary.LittleEndian.Uint64(sum[:]) & (1<<(8*width) - 1)
}

// CompactBlock is a compact block (BIP152): the header, the coinbase, and short ids of the other transactions, which
// most nodes already have in their mempool. All short ids in a compact block are different. Before the transactions
// are identified, only the header's proof of work can be checked, because the merkle root requires full ids.
//
// The same block can have several compact blocks, because each sender chooses the width of the short ids according to
// the size of its own mempool. A node relays the first one that it receives and ignores the others.
type CompactBlock struct {
	Header   Header
	Coinbase *Coinbase
	Width    int      // size of each short id in bytes
	Short    []uint64 // short ids of the transactions after the coinbase
}

// Brief returns a compact block for the announced block. held is the expected number of transactions in a receiver's
// mempool, including those in the block. The short ids are wide enough to differ within the block, and to make
// collisions with the other transactions unlikely. If there are collisions, receivers resolve them with the merkle
// root.
func (a *Announcement) Brief(held int) *CompactBlock {
	width, pairs := minShortID, 2*uint64(len(a.IDs))*uint64(max(held, len(a.IDs)))
	for width < maxShortID && pairs > 1<<(8*width) {
		width++
	}
	b := a.compact(width)
	for b.Width < maxShortID && b.hasDuplicateShortID() {
		b = a.compact(b.Width + 1)
	}
	return b
}

func (a *Announcement) compact(width int) *CompactBlock {
	b := &CompactBlock{Header: a.Header, Coinbase: a.Coinbase, Width: width}
	block := a.Header.ID()
	for _, id := range a.IDs {
		b.Short = append(b.Short, shortID(block, id, width))
	}
	return b
}

// Of reports whether b is a compact block for the announced block.
func (b *CompactBlock) Of(a *Announcement) bool {
	return bytes.Equal(a.compact(b.Width).Bytes(), b.Bytes())
}

func (b *CompactBlock) hasDuplicateShortID() bool {
	names := make(map[uint64]bool, len(b.Short))
	for _, name := range b.Short {
		names[name] = true
	}
	return len(names) < len(b.Short)
}

// LargestCompactBlock returns the maximum size in bytes of a compact block if blocks may have up to maxBlock bytes.
func LargestCompactBlock(maxBlock int) int {
	return HeaderSize + MaxCoinbase + 1 + binary.MaxVarintLen64 + maxShortID*(maxBlock/minTx)
}

// CheckCompactBlock checks that the header is valid, that the number of transactions is possible in a block, and that
// all short ids are different.
func CheckCompactBlock(p *Params, b *CompactBlock) error {
	if err := CheckHeader(p, b.Header); err != nil {
		return err
	}
	if size := len(b.Short) * minTx; size > p.MaxBlock {
		return broken(BadLength, "%d transactions of %d bytes or more, allowed %d bytes", len(b.Short), minTx, p.MaxBlock)
	}
	if b.hasDuplicateShortID() {
		return broken(Malformed, "two transactions have the same short id")
	}
	return nil
}

// Expansion finds the full ids of the transactions in a compact block.
type Expansion struct {
	b   *CompactBlock
	ids [][]Hash // for each short id, the full ids that match it
}

// Expand starts an Expansion. held contains the ids of the transactions that the node has.
func (b *CompactBlock) Expand(held []Hash) *Expansion {
	x := &Expansion{b: b, ids: make([][]Hash, len(b.Short))}
	x.Search(held)
	return x
}

// Search continues the search for the full ids. held contains the ids of further transactions that the node has.
func (e *Expansion) Search(held []Hash) {
	block := e.b.Header.ID()
	at := make(map[uint64]int, len(e.b.Short))
	for i, name := range e.b.Short {
		at[name] = i
	}
	for _, id := range held {
		if i, wanted := at[shortID(block, id, e.b.Width)]; wanted && !slices.Contains(e.ids[i], id) {
			e.ids[i] = append(e.ids[i], id)
		}
	}
}

// Missing returns the positions of the transactions that the node must request. For each of them, either no known id
// matches the short id, or so many ids match that there are too many combinations to try.
func (e *Expansion) Missing() (at []uint32) {
	guesses := 1
	for i, ids := range e.ids {
		if n := len(ids); n == 0 || guesses*n > maxGuesses {
			at = append(at, uint32(i))
		} else {
			guesses *= n
		}
	}
	return at
}

// Fill sets the full id of the transaction at the given position.
func (e *Expansion) Fill(at uint32, id Hash) { e.ids[at] = []Hash{id} }

// Announcement returns the announcement with the full ids, or nil if any are missing. If a short id matches several
// full ids, the merkle root determines the right one; Announcement also returns nil if no combination has this root.
func (e *Expansion) Announcement() *Announcement {
	if len(e.Missing()) > 0 {
		return nil
	}
	leaves := append(make([]Hash, 0, 1+len(e.ids)), e.b.Coinbase.ID())
	var open []int // positions of those short ids that match several full ids
	for i, ids := range e.ids {
		leaves = append(leaves, ids[0])
		if len(ids) > 1 {
			open = append(open, i)
		}
	}
	if len(open) > 0 && !e.resolveIDsByMerkleRoot(growMerkle(leaves), open) {
		return nil
	}
	return &Announcement{Header: e.b.Header, Coinbase: e.b.Coinbase, IDs: leaves[1:]}
}

// resolveIDsByMerkleRoot tries all combinations of the full ids that match at the open positions. It stores each
// combination in the tree, until the tree has the merkle root that the header contains. It returns false if no
// combination has this root.
func (e *Expansion) resolveIDsByMerkleRoot(tree merkleTree, open []int) bool {
	if len(open) == 0 {
		return tree.root() == e.b.Header.Root
	}
	for _, id := range e.ids[open[0]] {
		tree.updateLeaf(1+open[0], id)
		if e.resolveIDsByMerkleRoot(tree, open[1:]) {
			return true
		}
	}
	return false
}

// Append appends the compact block's canonical encoding: header, coinbase, width, number of short ids, short ids.
func (b *CompactBlock) Append(to []byte) []byte {
	to = b.Coinbase.Append(b.Header.Append(to))
	to = AppendVarint(append(to, byte(b.Width)), uint64(len(b.Short)))
	for _, name := range b.Short {
		to = append(to, binary.LittleEndian.AppendUint64(nil, name)[:b.Width]...)
	}
	return to
}

// Bytes returns the compact block's canonical encoding.
func (b *CompactBlock) Bytes() []byte { return b.Append(nil) }

// DecodeCompactBlock decodes raw, which must contain exactly one compact block.
func DecodeCompactBlock(raw []byte) (*CompactBlock, error) { return decode(raw, readCompactBlock) }

func readCompactBlock(r *Reader) *CompactBlock {
	b := &CompactBlock{Header: ReadHeader(r), Coinbase: ReadCoinbase(r), Width: int(r.Byte())}
	if b.Width < minShortID || b.Width > maxShortID {
		r.Fail("short ids of %d bytes", b.Width)
		return b
	}
	if n := r.Count(b.Width); n > 0 {
		b.Short = make([]uint64, n)
	}
	for i := range b.Short {
		var name [8]byte
		copy(name[:], r.Take(b.Width))
		b.Short[i] = binary.LittleEndian.Uint64(name[:])
	}
	return b
}
