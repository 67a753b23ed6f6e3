package mempool

import (
	"cmp"

	"cairn/chain"
)

// DefaultMaxTxSize is the default of Config.MaxTxSize, in bytes.
const DefaultMaxTxSize = 100_000

// blockReserve is the number of bytes that a block needs for its header, its transaction count and its coinbase.
const blockReserve = chain.HeaderSize + 9 + 256

// BlockRoom returns the number of bytes that a block of a network has for payments.
func BlockRoom(p *chain.Params) int { return p.MaxBlock - blockReserve }

// ForNetwork returns the configuration with a MaxTxSize that the network's blocks have room for. A larger transaction
// could never be mined, and would lock its coins.
func (c Config) ForNetwork(p *chain.Params) Config {
	c.MaxTxSize = min(cmp.Or(c.MaxTxSize, DefaultMaxTxSize), BlockRoom(p))
	return c
}
