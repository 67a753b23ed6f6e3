package sim

import (
	"slices"
	"testing"
)

func TestInvariantsHoldOnRandomNetworksWithFaults(t *testing.T) {
	var all Coverage
	seeds := uint64(40)
	if testing.Short() {
		seeds = 5
	}
	for seed := range seeds {
		r, err := Check(t.Context().Err, CheckConfig{Blocks: 100}, seed)
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Violations) > 0 {
			t.Errorf("seed %d: %v", seed, r.Violations)
		}
		all.Add(r.Coverage)
	}
	t.Logf("%+v", all)
	if !testing.Short() &&
		slices.Contains([]int{all.Reorgs3, all.Reorgs10, all.Orphans, all.BothSides, all.TornReorgs, all.Evictions, all.Replaced}, 0) {
		t.Errorf("the faults did too little: %+v", all)
	}
}

// A payment was replaced by a conflicting one in a block. The node then restarted, and a reorganisation removed that
// block.
func TestInvariantsHoldForReplacedPaymentAfterReorg(t *testing.T) {
	r, err := Check(t.Context().Err, CheckConfig{}, 18)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Violations) > 0 {
		t.Error(r.Violations)
	}
}
