package miner

import "time"

const (
	searchTime  = time.Millisecond      // intended duration of a batch, after which a thread checks for a new template
	measureTime = 10 * time.Millisecond // how long a thread searches between two adjustments of its batch size
	firstBatch  = 1 << 10
	// maximum number of hashes in a batch; limits the memory for hits, because every second hash is a hit with the easiest
	// targets
	maxBatch = 1 << 18
)

// batchSize adjusts the number of hashes in a batch, so that a thread computes a batch in about searchTime.
type batchSize struct {
	wide   uint64 // number of headers that a thread searches together; the field size is a multiple of it
	size   uint64 // number of hashes in a batch
	hashes uint64 // number of hashes since the last adjustment
	busy   time.Duration
}

func newBatchSize(wide int) batchSize {
	p := batchSize{wide: uint64(wide)}
	p.size = p.roundDown(firstBatch)
	return p
}

// roundDown rounds n down to a multiple of s.wide. The result is at least s.wide.
func (s *batchSize) roundDown(n uint64) uint64 { return max(n/s.wide, 1) * s.wide }

// adjust records that a search of n hashes took the time d, and adjusts the batch size. It does so only after
// several batches, because a single batch is too short for an accurate measurement with a coarse clock or on a busy
// machine.
func (s *batchSize) adjust(n uint64, d time.Duration) {
	s.hashes += n
	s.busy += d
	if s.busy < measureTime {
		return
	}
	batch := float64(s.hashes) * float64(searchTime) / float64(s.busy)
	s.size = s.roundDown(uint64(min(batch, maxBatch)))
	s.hashes, s.busy = 0, 0
}
