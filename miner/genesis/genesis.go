// Package genesis mines the genesis blocks of new networks.
package genesis

import (
	"context"
	"crypto/rand"
	"fmt"
	"math/big"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/miner/sha256d"
)

// Mine returns a genesis block with the current time, which it mines on all cores. Its bits are also those of the
// network's first blocks. Its coinbase has random bytes, so that no two networks have the same genesis block.
func Mine(ctx context.Context, bits chain.Bits, memo string, funds []chain.Output) (*chain.Block, error) {
	return MineCounting(ctx, bits, memo, funds, new(atomic.Uint64))
}

// MineCounting is like Mine. While it searches, it adds the number of its hashes to a counter.
func MineCounting(ctx context.Context, bits chain.Bits, memo string, funds []chain.Output, hashes *atomic.Uint64) (*chain.Block, error) {
	target, ok := bits.Target()
	if !ok {
		return nil, fmt.Errorf("bits %v do not encode a valid target", bits)
	}
	g := chain.NewGenesis(uint32(time.Now().Unix()), bits, memo, funds)
	_, _ = rand.Read(g.Coinbase.Extra) // never fails
	g.Header.Root = g.Coinbase.ID()

	s := search{header: g.Header, limit: target.LittleEndian(), hashes: hashes}
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() { s.run(ctx) })
	}
	workers.Wait()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	g.Header = *s.found.Load()
	return g, nil
}

// batchFor returns the number of nonces that a worker tries between two checks whether it should stop. It is a power of
// two, and small for an easy target, because every hit in a batch is verified.
func batchFor(bits chain.Bits) uint64 { return 1 << min(bits.Work().Big().BitLen(), 18) }

// search is the state that the workers share.
type search struct {
	header chain.Header
	limit  [32]byte
	next   atomic.Uint64 // first attempt that no worker has taken: seconds to add to the time, and then 32 bits of nonce
	found  atomic.Pointer[chain.Header]
	hashes *atomic.Uint64
}

func (s *search) run(ctx context.Context) {
	batch := batchFor(s.header.Bits)
	for ctx.Err() == nil && s.found.Load() == nil {
		first := s.next.Add(batch) - batch
		h := s.header
		h.Time += uint32(first >> 32)
		raw := h.Bytes()
		if hits := sha256d.NewJob(&raw, &s.limit).Search(uint32(first), batch, nil); len(hits) > 0 {
			h.Nonce = hits[0]
			s.found.Store(&h)
		}
		s.hashes.Add(batch)
	}
}

// BitsFor returns the target at which a block needs the given number of hashes on average, but at least two.
func BitsFor(hashes int64) chain.Bits {
	target := new(big.Int).Lsh(big.NewInt(1), 256)
	target.Sub(target, big.NewInt(1)).Div(target, big.NewInt(max(hashes, 2)))
	size := uint(target.BitLen()/8 + 1) // in bytes, with room for the sign bit
	return chain.Bits(uint64(size)<<24 | target.Rsh(target, 8*(size-3)).Uint64())
}
