package tui

import (
	"testing"

	"cairn/chain"
	"cairn/rpc"
)

func TestDepthOfIsNeverGuessedAcrossMissingBlocks(t *testing.T) {
	const common, side = 1, 2
	name := func(branch, height byte) rpc.BlockName {
		return rpc.BlockName{ID: chain.Hash{branch, height}, Height: uint64(height)}
	}
	line := newTimeline()
	add := func(branch, height byte) *block {
		return line.addBlock(block{ID: name(branch, height).ID, Prev: name(branch, height-1).ID, Height: uint64(height)})
	}
	own, behind, forked := add(common, 200), add(common, 50), add(side, 90)
	for _, step := range []struct {
		lineage        []rpc.BlockName
		behind, forked string // the depths of our tip below theirs
	}{
		{nil, "?", "?"},
		{[]rpc.BlockName{name(common, 200), name(common, 51), name(common, 50)}, "0", "?"},
		{[]rpc.BlockName{name(side, 90), name(common, 50)}, "0", "?"},
		{[]rpc.BlockName{name(side, 90), name(side, 71), name(common, 70)}, "0", "?"},
		{[]rpc.BlockName{name(common, 200), name(common, 71), name(common, 70)}, "0", "-1"},
	} {
		line.add(selfKey, &rpc.Timeline{Lineages: []rpc.Lineage{{Blocks: step.lineage}}}, roundTrip{}, true)
		if a, b := line.depthOf(own, behind), line.depthOf(own, forked); a.String() != step.behind || b.String() != step.forked {
			t.Errorf("after %v, the depths are %v and %v, want %s and %s", step.lineage, a, b, step.behind, step.forked)
		}
	}
}
