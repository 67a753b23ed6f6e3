// Package skiplist places the skip pointers of a block tree, with which any ancestor of a block is found in a
// logarithmic number of steps.
package skiplist

// Height returns the height of the ancestor to which the skip pointer of a block at the given height leads. As in
// Bitcoin Core's block index, it clears the lowest bits of the height.
func Height(height uint64) uint64 {
	if height < 2 {
		return 0
	}
	low := func(n uint64) uint64 { return n & (n - 1) }
	if height&1 == 1 {
		return low(low(height-1)) + 1
	}
	return low(height)
}
