package chain

import "slices"

// nodeSize is the size in bytes of the data that is hashed for an inner node of the merkle tree: the hashes of its
// two children.
const nodeSize = 64

// MerkleRoot returns the root of the merkle tree over the leaves. As in Bitcoin, a level with an odd number of nodes
// repeats its last node, so different lists of leaves can have the same root (CVE-2012-2459). ok is false if two
// sibling nodes are equal without being such a repetition, because the leaves may then be a forgery.
func MerkleRoot(leaves []Hash) (root Hash, ok bool) {
	if len(leaves) == 0 {
		return Hash{}, true
	}
	ok = true
	level := slices.Clone(leaves)
	for len(level) > 1 {
		for i := 0; i+1 < len(level); i += 2 {
			ok = ok && level[i] != level[i+1]
		}
		level = parents(level)
	}
	return level[0], ok
}

func parents(level []Hash) []Hash {
	if len(level)%2 == 1 {
		level = append(level, level[len(level)-1])
	}
	up := level[:0]
	for i := 0; i < len(level); i += 2 {
		up = append(up, pair(level[i], level[i+1]))
	}
	return up
}

// merkleTree stores all levels of a merkle tree, starting with the leaves, so that replacing a leaf requires only one
// hash per level.
type merkleTree struct{ levels [][]Hash }

// growMerkle returns the merkle tree over the leaves, of which there must be at least one. The tree uses the given
// slice for its leaves, so replacing a leaf of the tree also changes the slice.
func growMerkle(leaves []Hash) (t merkleTree) {
	level := leaves
	for ; len(level) > 1; level = parents(slices.Clone(level)) {
		t.levels = append(t.levels, level)
	}
	t.levels = append(t.levels, level)
	return t
}

func (t merkleTree) root() Hash { return t.levels[len(t.levels)-1][0] }

func (t merkleTree) updateLeaf(i int, leaf Hash) {
	for _, level := range t.levels[:len(t.levels)-1] {
		level[i] = leaf
		leaf = pair(level[i&^1], level[min(i|1, len(level)-1)])
		i /= 2
	}
	t.levels[len(t.levels)-1][0] = leaf
}

func pair(left, right Hash) Hash {
	var b [nodeSize]byte
	copy(b[:32], left[:])
	copy(b[32:], right[:])
	return SumHash(b[:])
}

// MerkleBranch returns the siblings of the nodes on the path from leaf i to the root, starting at the bottom. With
// this branch, miners and light clients can compute the root without knowing the other leaves.
func MerkleBranch(leaves []Hash, i int) []Hash {
	var branch []Hash
	levels := growMerkle(leaves).levels
	for _, level := range levels[:len(levels)-1] {
		branch = append(branch, level[min(i^1, len(level)-1)])
		i /= 2
	}
	return branch
}

// MerkleFromBranch computes the merkle root from leaf i and its branch.
func MerkleFromBranch(leaf Hash, i int, branch []Hash) Hash {
	for _, side := range branch {
		if i%2 == 0 {
			leaf = pair(leaf, side)
		} else {
			leaf = pair(side, leaf)
		}
		i /= 2
	}
	return leaf
}
