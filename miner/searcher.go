package miner

import (
	"math/rand/v2"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/miner/sha256d"
)

// firstRollingBit is the lowest bit of chain.RollingBits, the version bits that miners may change. The headers of a
// family have different versions, which are equal below this bit.
const firstRollingBit = 13

// searcher holds the search state of one thread. Only that thread uses it.
type searcher struct {
	m      *Miner
	batch  batchSize
	counts []*atomic.Uint64 // counters to which the number of computed hashes is added
	hits   []sha256d.Hit
	tuner  sha256d.Tuner

	job      *job           // job to which the fields below belong
	headers  []chain.Header // headers that are searched together; they differ only in their version
	coinbase *chain.Coinbase
	family   *sha256d.Family // headers, prepared for the kernel
	nonce    uint32          // next nonce to try with each header
	left     uint64          // number of nonces that have not been tried with this coinbase yet
}

// newSearcher returns a searcher that searches several headers together; width is their number. The searcher adds the
// number of hashes that it computes to the miner's counter, and to any additional counters.
func newSearcher(m *Miner, width int, also ...*atomic.Uint64) *searcher {
	return &searcher{m: m, batch: newBatchSize(width), counts: append(also, &m.hashes), headers: make([]chain.Header, width)}
}

// search computes about n hashes for the job j: at most n, except that it computes at least one for each header. It
// returns the first block that it finds, or nil, and the exact number of hashes.
func (s *searcher) search(j *job, n uint64) (found *chain.Block, hashes uint64) {
	width := uint64(len(s.headers))
	first, n := s.claimNonces(j, max(n/width, 1))
	start := time.Now()
	s.hits = s.tuner.Search(s.family, first, n, s.hits[:0])
	hashes = n * width
	s.batch.adjust(hashes, time.Since(start))
	for _, c := range s.counts {
		c.Add(hashes)
	}
	if len(s.hits) == 0 {
		return nil, hashes
	}
	return s.blockFromHit(s.hits[0]), hashes
}

// claimNonces claims up to n nonces that no thread has tried for j yet. They are consecutive and begin with first.
// The greatest nonce is followed by 0.
func (s *searcher) claimNonces(j *job, n uint64) (first uint32, claimed uint64) {
	if s.job != j || s.left == 0 {
		s.advanceExtraNonce(j)
	}
	first, claimed = s.nonce, min(n, s.left)
	s.nonce += uint32(claimed)
	s.left -= claimed
	return first, claimed
}

// advanceExtraNonce rebuilds the headers with the miner's next extra nonce, so that all nonces can be tried again.
// The headers differ only in the version bits that miners may change, which lets the kernel share work between them.
func (s *searcher) advanceExtraNonce(j *job) {
	s.job = j
	h, coinbase := j.withExtraNonce(s.m.extra.Add(1))
	s.coinbase = coinbase
	raw := make([]sha256d.Header, len(s.headers))
	for i := range s.headers {
		s.headers[i] = h
		s.headers[i].Version ^= uint32(i) << firstRollingBit
		raw[i] = s.headers[i].Bytes()
	}
	family, err := sha256d.NewFamily(raw, &j.target)
	if err != nil {
		panic(err) // cannot happen, because the headers differ only in their version
	}
	s.family = family
	s.nonce, s.left = rand.Uint32(), s.m.space
}

func (s *searcher) blockFromHit(hit sha256d.Hit) *chain.Block {
	h := s.headers[hit.Header]
	h.Nonce = hit.Nonce
	return &chain.Block{Header: h, Coinbase: s.coinbase, Txs: s.job.block.Txs}
}
