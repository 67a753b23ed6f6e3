package rpc

import (
	"sync/atomic"

	"cairn/chain"
)

// bodyCache keeps the last block from which a transaction was requested. Wallets request the transactions in their
// history one at a time, and often several from the same block. Without the cache, the node would read, decode and
// hash that block for each of them.
type bodyCache struct {
	latest atomic.Pointer[chain.CheckedBlock]

	payments paymentCache // from many blocks, for tracing change
}

// body returns a block, from the cache if it was the last one read.
func (c *bodyCache) body(v Snapshot, id chain.Hash) (chain.CheckedBlock, error) {
	if b := c.latest.Load(); b != nil && b.ID() == id {
		return *b, nil
	}
	b, err := v.Body(id)
	if err == nil {
		c.latest.Store(&b)
	}
	return b, err
}
