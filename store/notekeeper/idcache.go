package notekeeper

import (
	"cairn/chain"
	"cairn/store/chainnote"
)

// maxCachedIDs limits an idCache to about 1 MB.
const maxCachedIDs = 1 << 14

// idCache remembers ids of one branch, by height. A note names some thirty blocks, and looking them up in the store
// would be half the cost of noting each block that a test requests.
type idCache struct {
	tip chain.State
	ids map[uint64]chain.Hash
}

// of returns a cached version of at, which looks up ids on the best chain that ends at a tip.
func (c *idCache) of(tip chain.State, at chainnote.BlockAt) chainnote.BlockAt {
	if id, _ := at(c.tip.Height); id != c.tip.ID || c.ids == nil || len(c.ids) > maxCachedIDs { // an error gives no id
		c.ids = map[uint64]chain.Hash{}
	}
	c.tip, c.ids[tip.Height] = tip, tip.ID
	return func(height uint64) (id chain.Hash, err error) {
		if id, found := c.ids[height]; found {
			return id, nil
		}
		if id, err = at(height); err == nil {
			c.ids[height] = id
		}
		return id, err
	}
}
