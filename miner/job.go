package miner

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"cairn/chain"
	"cairn/miner/sha256d"
)

// ExtraNonce is the size of the extra nonce in bytes. The miner writes it, little-endian, to the start of the
// coinbase's Extra.
const ExtraNonce = 8

// job is a block template prepared for the search. It is immutable, so all threads share it.
type job struct {
	block  *chain.Block
	branch []chain.Hash   // merkle branch of the coinbase
	target sha256d.Target // highest hash that is a valid proof of work, as little-endian bytes
	hashes float64        // expected number of hashes until a block is found
}

func newJob(p *chain.Params, b *chain.Block) (*job, error) {
	if b == nil || b.Coinbase == nil {
		return nil, errors.New("template without a coinbase")
	}
	if n := len(b.Coinbase.Extra); n < ExtraNonce {
		return nil, fmt.Errorf("template's coinbase has %d bytes of extra, but the extra nonce needs %d", n, ExtraNonce)
	}
	// Apart from the missing proof of work, the template's header must be valid.
	if err := chain.CheckHeader(p, b.Header); err != nil && chain.KindOf(err) != chain.HighHash {
		return nil, fmt.Errorf("template: %w", err)
	}
	target, _ := b.Header.Bits.Target()
	j := &job{block: b, branch: chain.MerkleBranch(b.Leaves(), 0), target: target.LittleEndian()}
	j.hashes, _ = b.Header.Bits.Work().Big().Float64()
	return j, nil
}

// chance returns the probability that a batch of n hashes finds a block. For easy targets, that is less than n divided
// by j.hashes, because a thread uses only the first hit of a batch.
func (j *job) chance(n uint64) float64 { return -math.Expm1(float64(n) * math.Log1p(-1/j.hashes)) }

// withExtraNonce returns the header and the coinbase of the job with the given extra nonce. Another coinbase has
// another id, so the header gets another merkle root.
func (j *job) withExtraNonce(extra uint64) (chain.Header, *chain.Coinbase) {
	cb := *j.block.Coinbase
	cb.Extra = slices.Clone(cb.Extra)
	binary.LittleEndian.PutUint64(cb.Extra, extra)
	h := j.block.Header
	h.Root = chain.MerkleFromBranch(cb.ID(), 0, j.branch)
	return h, &cb
}
