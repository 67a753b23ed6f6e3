package rpc

import (
	"sync"

	"cairn/chain"
	"cairn/wallet/classmate"
)

// maxCachedBytes limits the encoded size of a paymentCache, and that of the blocks that one call reads to fill it.
const maxCachedBytes = 8 << 20

// paymentCache keeps the transactions through which a classmate's coins were traced. Each of her payments leads back
// through the same earlier ones, and finding one of them means reading its whole block.
type paymentCache struct {
	mu    sync.Mutex // guards the fields below
	txs   map[chain.Hash]classmate.Origin
	bytes int
}

func (c *paymentCache) get(id chain.Hash) (tx classmate.Origin, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	tx, ok = c.txs[id]
	return tx, ok
}

// add adds the transactions of a block. A full cache is emptied first.
func (c *paymentCache) add(b chain.CheckedBlock) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.txs == nil || c.bytes+b.Size() > maxCachedBytes {
		c.txs, c.bytes = map[chain.Hash]classmate.Origin{}, 0
	}
	c.bytes += b.Size()
	c.txs[b.CoinbaseID()] = classmate.Origin{Coinbase: b.Block().Coinbase}
	for _, t := range b.Txs() {
		c.txs[t.ID()] = classmate.Origin{Payment: t.Tx()}
	}
}

// A paymentFinder finds earlier transactions for one call.
type paymentFinder struct {
	call *call
	read int // size of the blocks that it has read
}

// find returns a transaction from any branch or the mempool. The result is empty if there is none, and also after an
// error or once it has read too much, because an address without a name is still a correct answer.
func (f *paymentFinder) find(id chain.Hash) classmate.Origin {
	cache := &f.call.bodies.payments
	if tx, ok := cache.get(id); ok || f.read >= maxCachedBytes {
		return tx
	}
	v, err := f.call.chainSnapshot()
	if err != nil {
		return classmate.Origin{}
	}
	blocks, err := v.TxBlocks(id)
	if err != nil {
		return classmate.Origin{}
	}
	if len(blocks) == 0 {
		return f.unconfirmed(id)
	}
	b, err := v.Body(blocks[0])
	if err != nil {
		return classmate.Origin{}
	}
	f.read += b.Size()
	cache.add(b)
	tx, _ := cache.get(id)
	return tx
}

func (f *paymentFinder) unconfirmed(id chain.Hash) classmate.Origin {
	if tx, ok := f.call.unconfirmedTx(id); ok {
		return classmate.Origin{Payment: tx.Tx()}
	}
	return classmate.Origin{}
}
