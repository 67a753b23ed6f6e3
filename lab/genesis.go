package lab

import (
	"runtime"
	"time"

	"cairn/chain"
	"cairn/lab/scenario"
	"cairn/miner/genesis"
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
	return genesis.BitsFor(int64(rate * s.Interval.Seconds()))
}

// threadRate measures the number of hashes that one thread computes per second.
func threadRate() float64 {
	const nonces = 1 << 20
	began := time.Now()
	sha256d.NewJob(new([chain.HeaderSize]byte), new([32]byte)).Search(0, nonces, nil)
	return nonces / time.Since(began).Seconds()
}
