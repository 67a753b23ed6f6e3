package sim

import (
	"bytes"
	_ "embed"
	"testing"

	"cairn/daemon/history"
)

// The starts, blocks and tip changes that a real node recorded in `cairn lab run clock-skew`.
//
//go:embed testdata/real-node.jsonl
var realNode []byte

// A simulated node that receives a real node's blocks has the same tip after each change, through five
// reorganisations.
func TestSimulatedNodeReproducesTipsOfRealNode(t *testing.T) {
	var lines []*history.Record
	undone := 0
	err := history.Read(bytes.NewReader(realNode), func(r *history.Record) error {
		lines = append(lines, r)
		undone += len(r.Undo)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	f, err := ReplayHistory(lines)
	if err != nil {
		t.Fatal(err)
	}
	if len(f.Differs) > 0 || f.Moves < 50 || undone == 0 {
		t.Errorf("%d blocks, %d moves, %d undone: %v", f.Blocks, f.Moves, undone, f.Differs)
	}
}
