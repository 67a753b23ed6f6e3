package chain

import "encoding/binary"

// MerkleProof proves to anyone with the header that the block contains the given transactions. The encoding is that
// of Bitcoin's merkleblock message (BIP37, "Partial Merkle branch format").
type MerkleProof struct {
	Header Header
	Total  uint32 // number of transactions in the block, including the coinbase
	Hashes []Hash // hashes of the nodes that the verifier cannot compute, depth first, left before right
	Flags  []byte // one bit for each visited node, lowest bit first; set if the node's subtree contains a proven transaction
}

// maxLeaves is an upper limit on the number of transactions in a block.
const maxLeaves = 1 << 17

// ProveTxs returns a proof that the block contains certain transactions, namely those for whose ids the given
// function returns true. h is the block's header, and leaves are the ids of all its transactions, starting with the
// coinbase.
func ProveTxs(h Header, leaves []Hash, proven func(Hash) bool) *MerkleProof {
	marks := make([]bool, len(leaves))
	for i, leaf := range leaves {
		marks[i] = proven(leaf)
	}
	b := proofBuilder{merkleTree: growMerkle(leaves), p: MerkleProof{Header: h, Total: uint32(len(leaves))}}
	for range b.levels {
		b.below = append(b.below, marks)
		marks = make([]bool, (len(marks)+1)/2)
		for i, yes := range b.below[len(b.below)-1] {
			marks[i/2] = marks[i/2] || yes
		}
	}
	b.encodeSubtree(len(b.levels)-1, 0)
	return &b.p
}

// proofBuilder creates a proof from a merkle tree.
type proofBuilder struct {
	merkleTree
	below [][]bool // for each node of the tree, whether its subtree contains a proven transaction
	p     MerkleProof
	bits  int // number of flags in the proof so far
}

func (b *proofBuilder) encodeSubtree(level, i int) {
	yes := b.below[level][i]
	b.addFlag(yes)
	if level == 0 || !yes {
		b.p.Hashes = append(b.p.Hashes, b.levels[level][i])
		return
	}
	b.encodeSubtree(level-1, 2*i)
	if right := 2*i + 1; right < len(b.levels[level-1]) {
		b.encodeSubtree(level-1, right)
	}
}

func (b *proofBuilder) addFlag(yes bool) {
	if b.bits%8 == 0 {
		b.p.Flags = append(b.p.Flags, 0)
	}
	if yes {
		b.p.Flags[b.bits/8] |= 1 << (b.bits % 8)
	}
	b.bits++
}

// Append appends the encoded proof to b: header, total number of transactions, number of hashes, hashes, number of
// flag bytes, flags.
func (p *MerkleProof) Append(b []byte) []byte {
	b = p.Header.Append(b)
	b = binary.LittleEndian.AppendUint32(b, p.Total)
	b = AppendHashes(b, p.Hashes)
	return AppendBytes(b, p.Flags)
}

// Bytes returns the encoded proof.
func (p *MerkleProof) Bytes() []byte { return p.Append(nil) }

// DecodeMerkleProof decodes b, which must contain exactly one proof. Call Txs to verify the proof.
func DecodeMerkleProof(b []byte) (*MerkleProof, error) {
	return decode(b, func(r *Reader) *MerkleProof {
		p := &MerkleProof{Header: ReadHeader(r), Total: r.Uint32()}
		p.Hashes = ReadHashes(r)
		p.Flags = r.Bytes(maxLeaves)
		return p
	})
}

// Txs verifies the proof, and returns the ids of the proven transactions in the order of the block. The proof is
// valid if it results in the merkle root that the header contains. Txs checks neither the header's proof of work nor
// whether the header is part of a chain. All errors are of type *RuleError.
func (p *MerkleProof) Txs() ([]Hash, error) {
	c := proofReader{p: p}
	switch {
	case p.Total == 0 || p.Total > maxLeaves:
		return nil, broken(Malformed, "a block of %d transactions", p.Total)
	case uint64(len(p.Hashes)) > uint64(p.Total):
		return nil, broken(Malformed, "%d hashes for %d transactions", len(p.Hashes), p.Total)
	}
	top := 0
	for width(p.Total, top) > 1 {
		top++
	}
	root := c.readSubtreeHash(top, 0)
	switch {
	case c.err != nil:
		return nil, c.err
	case c.used != len(p.Hashes) || (c.bits+7)/8 != len(p.Flags) || c.hasPaddingBits():
		return nil, broken(Malformed, "unexpected data after the end of the tree")
	case root != p.Header.Root:
		return nil, broken(BadRoot, "the proof leads to %v, the header has %v", root, p.Header.Root)
	}
	return c.found, nil
}

// width returns the number of nodes at the given level of a merkle tree, where level 0 contains the leaves.
func width(leaves uint32, level int) uint32 { return (leaves + 1<<level - 1) >> level }

// proofReader computes the merkle root from a proof, and collects the ids of the proven transactions.
type proofReader struct {
	p     *MerkleProof
	used  int // number of hashes used so far
	bits  int // number of flags used so far
	found []Hash
	err   error
}

func (r *proofReader) readSubtreeHash(level int, i uint32) Hash {
	yes := r.readBit()
	if level == 0 || !yes {
		h := r.readHash()
		if yes {
			r.found = append(r.found, h)
		}
		return h
	}
	left := r.readSubtreeHash(level-1, 2*i)
	right := left
	if 2*i+1 < width(r.p.Total, level-1) {
		if right = r.readSubtreeHash(level-1, 2*i+1); right == left && r.err == nil {
			r.err = broken(Mutated, "equal left and right (CVE-2012-2459)")
		}
	}
	return pair(left, right)
}

func (r *proofReader) readBit() bool {
	if r.bits/8 >= len(r.p.Flags) {
		r.failTruncated()
		return false
	}
	yes := r.p.Flags[r.bits/8]>>(r.bits%8)&1 == 1
	r.bits++
	return yes
}

func (r *proofReader) readHash() (h Hash) {
	if r.used >= len(r.p.Hashes) {
		r.failTruncated()
		return h
	}
	r.used++
	return r.p.Hashes[r.used-1]
}

func (r *proofReader) failTruncated() {
	if r.err == nil {
		r.err = broken(Malformed, "the proof ends too early")
	}
}

// hasPaddingBits reports whether any unused bit in the last byte of the flags is set. Such a proof is invalid, so that
// every proof has exactly one encoding.
func (r *proofReader) hasPaddingBits() bool {
	return r.bits%8 != 0 && r.p.Flags[len(r.p.Flags)-1]>>(r.bits%8) != 0
}
