package ownblocks

// heights records the sources of the own blocks on the best chain, where a height identifies a block. Each height has
// two bits: the block's Source plus 1, or 0 if it is not an own block.
type heights []uint8

const (
	bitsPerHeight  = 2
	heightsPerByte = 8 / bitsPerHeight
	heightMask     = 1<<bitsPerHeight - 1
)

func locate(height uint64) (index int, shift uint64) {
	return int(height / heightsPerByte), height % heightsPerByte * bitsPerHeight
}

func (h *heights) at(height uint64) (source Source, isOwn bool) {
	i, shift := locate(height)
	if i >= len(*h) {
		return 0, false
	}
	bits := (*h)[i] >> shift & heightMask
	return Source(bits - 1), bits != 0
}

// add records a block at a height that has none.
func (h *heights) add(height uint64, source Source) {
	i, shift := locate(height)
	if i >= len(*h) {
		*h = append(*h, make([]uint8, i+1-len(*h))...)
	}
	(*h)[i] |= uint8(source+1) << shift
}

// remove deletes the block at a height that has one.
func (h *heights) remove(height uint64) {
	i, shift := locate(height)
	(*h)[i] &^= heightMask << shift
}
