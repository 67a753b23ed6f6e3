package sim

import (
	"testing"

	"cairn/chain"
	"cairn/daemon/history"
)

// Each of many nodes has a complete history, but together they need few records.
func TestHistoryRecordsAreDeduplicatedAcrossNodes(t *testing.T) {
	s := parse(t, "nodes 200\nlinks 50ms\ntopology random 4\nuntil 40s\nat 5s node1 pays node2 1 as LETTER")
	r := playSeed(t, s, 1)
	all, different := 0, map[*history.Record]bool{}
	for i, lines := range r.Record {
		blocks, last := map[chain.Hash]bool{}, int64(0)
		for _, l := range lines {
			all++
			different[l.Record] = true
			if l.Time < last {
				t.Fatalf("%s goes back from %d to %d", s.Nodes[i].Name, last, l.Time)
			}
			last = l.Time
			if l.Kind == history.Block {
				if blocks[*l.ID] {
					t.Fatalf("%s stored block %s twice", s.Nodes[i].Name, l.ID.Short())
				}
				blocks[*l.ID] = true
			}
		}
		if len(blocks) != r.Blocks {
			t.Errorf("%s has %d of %d blocks", s.Nodes[i].Name, len(blocks), r.Blocks)
		}
	}
	if len(different) > all/10 {
		t.Errorf("%d records for %d lines", len(different), all)
	}
}
