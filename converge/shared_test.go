package converge

import (
	"fmt"
	"testing"

	"cairn/chain"
)

func TestSharedHeightFindsForkOfAnyLength(t *testing.T) {
	const length = 2 * longestWalk
	ours, theirs := "both <", "both <"
	for i := range length {
		ours += fmt.Sprint(" a", i)
		theirs += fmt.Sprint(" b", i)
	}
	tree := newTestTree("first both", ours, theirs)
	best := chain.State{ID: id(fmt.Sprint("a", length-1)), Height: 2 + length}
	known := map[chain.Hash]uint64{}
	for _, at := range []int{length - 1, longestWalk, longestWalk - 1, 10, length - 1} {
		for _, cache := range []map[chain.Hash]uint64{known, {}} {
			if got := SharedHeight(tree, best, id(fmt.Sprint("b", at)), cache); got != 2 {
				t.Errorf("block %d of the branch shares %d, want 2", at+1, got)
			}
		}
	}
	if got := SharedHeight(tree, chain.State{ID: id("both"), Height: 2}, best.ID, map[chain.Hash]uint64{}); got != 2 {
		t.Errorf("a tip that is far ahead shares %d, want 2", got)
	}
}
