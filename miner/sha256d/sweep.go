package sha256d

import (
	"iter"
	"math/bits"
)

// A sweep splits a range of nonces into portions for assembly, and decodes the masks that assembly writes: for every
// 16 nonces, one mask per header.
//
// Assembly cannot be preempted, and garbage collection has to wait for it, so a portion is only some tenths of a
// millisecond of work.
type sweep struct {
	wide  int    // number of headers searched together
	first uint32 // first nonce of this portion
	took  uint64 // number of nonces in this portion
	left  uint64 // number of nonces after this portion
	masks [portion]uint16
}

const (
	batch   = 16  // number of nonces per mask
	portion = 512 // maximum number of masks per portion
)

// begin starts a sweep over n nonces, starting with first. Call next to get to the first portion.
func (s *sweep) begin(wide int, first uint32, n uint64) {
	s.wide, s.first, s.took, s.left = wide, first, 0, n
}

// next advances to the next portion and reports whether there is one.
func (s *sweep) next() bool {
	s.first += uint32(s.took)
	s.took = min(s.left, uint64(portion/s.wide)*batch)
	s.left -= s.took
	return s.took > 0
}

// batches returns the number of masks per header in this portion. The last mask may include nonces beyond the range.
func (s *sweep) batches() int { return int((s.took + batch - 1) / batch) }

// portionHits yields the hits that this portion's masks contain. Each hit consists of the index of the header and the
// nonce.
func (s *sweep) portionHits() iter.Seq2[int, uint32] {
	return func(yield func(header int, nonce uint32) bool) {
		for i, mask := range s.masks[:s.batches()*s.wide] {
			if mask == 0 {
				continue
			}
			at := uint64(i/s.wide) * batch
			if beyond := s.took - at; beyond < batch {
				mask &= 1<<beyond - 1
			}
			for ; mask != 0; mask &= mask - 1 {
				if !yield(i%s.wide, s.first+uint32(at)+uint32(bits.TrailingZeros16(mask))) {
					return
				}
			}
		}
	}
}

// collect appends the nonces that this portion's masks contain to the given slice. It is for searches with a single
// header.
func (s *sweep) collect(hits []uint32) []uint32 {
	for _, nonce := range s.portionHits() {
		hits = append(hits, nonce)
	}
	return hits
}
