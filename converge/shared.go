package converge

import "cairn/chain"

// longestWalk is the number of blocks that SharedHeight examines one by one, before it bisects.
const longestWalk = 64

// SharedHeight returns the height up to which our best chain and the chain that ends in tip are the same, or 0 if
// the tip is unknown. It caches the results in the given map, because many peers may follow the same branch, and each
// step of the search can require a disk read.
func SharedHeight(t Tree, best chain.State, tip chain.Hash, known map[chain.Hash]uint64) (height uint64) {
	var way []chain.Hash
	for {
		if h, ok := known[tip]; ok {
			height = h
			break
		}
		parent, tipHeight, _, ok := t.Header(tip)
		if !ok {
			break
		}
		if at, ok := t.Ancestor(best.ID, tipHeight); ok && at == tip {
			height = tipHeight
			break
		}
		if len(way) == longestWalk {
			height = best.Height - min(best.Height, uint64(BlockAgainst(t, best.ID, tip)))
			break
		}
		way, tip = append(way, tip), parent
	}
	for _, id := range way {
		known[id] = height
	}
	return height
}
