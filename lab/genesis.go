package lab

import (
	"context"
	"fmt"
	"math/big"
	"runtime"
	"time"

	"cairn/chain"
	"cairn/lab/scenario"
	"cairn/miner/sha256d"
)

// blockWork is the average number of hashes needed to find a block at the initial difficulty of dev.
const blockWork = 1 << 21

// hashRate returns a lab's default hash rate, at which its blocks need as much work as the first ones of dev.
func hashRate(s *scenario.Scenario) float64 { return blockWork / s.Interval.Seconds() }

// initialDifficulty returns the difficulty at which the lab's nodes find one block per block interval, on average. The
// hash rate is only a limit, so a rate above the default counts only as far as this machine can reach it.
func (l *Lab) initialDifficulty(s *scenario.Scenario) chain.Bits {
	rate := l.HashRate
	if rate > hashRate(s) {
		threads := min(len(l.Nodes), runtime.GOMAXPROCS(0)) // each node mines with one thread
		rate = min(rate, max(hashRate(s), float64(threads)*threadRate()))
	}
	return bitsFor(int64(rate * s.Interval.Seconds()))
}

// threadRate measures the number of hashes that one thread computes per second.
func threadRate() float64 {
	began := time.Now()
	sha256d.NewJob(new([chain.HeaderSize]byte), new([32]byte)).Search(0, noncesPerCheck, nil)
	return noncesPerCheck / time.Since(began).Seconds()
}

// bitsFor returns the target at which a block needs the given number of hashes on average, but at least two.
func bitsFor(hashes int64) chain.Bits {
	target := new(big.Int).Lsh(big.NewInt(1), 256)
	target.Sub(target, big.NewInt(1)).Div(target, big.NewInt(max(hashes, 2)))
	size := uint(target.BitLen()/8 + 1) // in bytes, with room for the sign bit
	return chain.Bits(uint64(size)<<24 | target.Rsh(target, 8*(size-3)).Uint64())
}

// NewGenesis mines the genesis block of a new network, with the current time and the initial difficulty of dev.
func NewGenesis(ctx context.Context, memo string, funds []chain.Output) (*chain.Block, error) {
	return newGenesis(ctx, chain.Dev().Genesis.Header.Bits, memo, funds)
}

func newGenesis(ctx context.Context, bits chain.Bits, memo string, funds []chain.Output) (*chain.Block, error) {
	g := chain.NewGenesis(uint32(time.Now().Unix()), bits, memo, funds)
	return g, mineGenesis(ctx, g)
}

// noncesPerCheck is the number of nonces that mineGenesis tries between two checks of its context.
const noncesPerCheck = 1 << 20

// mineGenesis finds a valid nonce for the genesis block and stores it in g.
func mineGenesis(ctx context.Context, g *chain.Block) error {
	target, ok := g.Header.Bits.Target()
	if !ok {
		return fmt.Errorf("bits %v do not encode a valid target", g.Header.Bits)
	}
	limit := target.LittleEndian()
	for ctx.Err() == nil {
		raw := g.Header.Bytes()
		job := sha256d.NewJob(&raw, &limit)
		for first := uint64(0); first < 1<<32 && ctx.Err() == nil; first += noncesPerCheck {
			if hits := job.Search(uint32(first), noncesPerCheck, nil); len(hits) > 0 {
				g.Header.Nonce = hits[0]
				return nil
			}
		}
		g.Header.Time++
	}
	return ctx.Err()
}
