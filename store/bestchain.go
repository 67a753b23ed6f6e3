package store

import "cairn/chain"

// ReadBestChain calls read with the tip of the best chain, and a function that returns the id of its block at a height.
// Both belong to one snapshot, which lasts until read returns.
func (b *Badger) ReadBestChain(read func(tip chain.State, at func(height uint64) (chain.Hash, error)) error) error {
	r, err := b.Reader()
	if err != nil {
		return err
	}
	defer r.Close()
	tip, err := r.Tip()
	if err != nil {
		return err
	}
	return read(tip.State, r.At)
}

// IsInLongReorg reports whether a long reorganisation has begun, and not ended.
func (b *Badger) IsInLongReorg() (bool, error) {
	pending, err := ReadPendingReorg(b)
	return pending != nil, err
}
