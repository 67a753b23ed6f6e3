package netsync

import (
	"slices"
	"testing"

	"cairn/chain"
)

// Only maxReads compact blocks are compared with the pool at a time. The others wait, and one that was dropped
// meanwhile is skipped.
func TestConcurrentCompactBlockReconstructionsAreLimited(t *testing.T) {
	s := turns{most: maxReads}
	var begun []int
	const many = 10 * maxReads
	for i := range many {
		s.startOrQueue(0, turn{func() bool { return i == maxReads }, func(chain.Time) { begun = append(begun, i) }})
	}
	if len(begun) != maxReads {
		t.Errorf("%d run at a time, want %d", len(begun), maxReads)
	}
	for s.running > 0 {
		s.finishAndStartQueued(0)
	}
	if len(begun) != many-1 || slices.Contains(begun, maxReads) || !slices.IsSorted(begun) {
		t.Errorf("begun: %v", begun)
	}
}
