package timeline

import "slices"

// ring keeps the most recent elements of a sequence, up to a maximum number.
type ring[T any] struct {
	list  []T
	first uint64 // sequence number of list[0]
	most  int
}

func (r *ring[T]) nextSeq() uint64 { return r.first + uint64(len(r.list)) }

// add appends an element. If this makes the ring too long, add removes the oldest element and returns it.
func (r *ring[T]) add(v T) (gone T, full bool) {
	r.list = append(r.list, v)
	if full = len(r.list) > r.most; full {
		gone, r.list = r.list[0], r.list[1:]
		r.first++
	}
	return gone, full
}

// hasAllFrom reports whether the ring still contains all elements from the given sequence number onwards.
func (r *ring[T]) hasAllFrom(seq uint64) bool { return seq >= r.first && seq <= r.nextSeq() }

// copyFrom returns a copy of these elements. It requires hasAllFrom(seq).
func (r *ring[T]) copyFrom(seq uint64) []T { return slices.Clone(r.list[seq-r.first:]) }

// copyLatest returns a copy of the last elements from a sequence number onwards, up to the given number.
func (r *ring[T]) copyLatest(seq uint64, most int) []T {
	end := r.nextSeq()
	return r.copyFrom(max(min(seq, end), r.first, end-min(end, uint64(most))))
}
