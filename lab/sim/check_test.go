package sim

import (
	"slices"
	"testing"

	"cairn/test/testenv"
)

func TestInvariantsHoldOnRandomNetworksWithFaults(t *testing.T) {
	var all Coverage
	seeds := uint64(40)
	if testing.Short() {
		seeds = 2
	}
	for seed := range seeds {
		all.Add(wantNoViolations(t, CheckConfig{Blocks: 100}, seed))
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
	testenv.SkipIfShort(t)
	wantNoViolations(t, CheckConfig{}, 18)
}

// All peers of a node were paused for minutes, and then sent it the headers of many blocks whose parents it lacked.
func TestInvariantsHoldAfterAllPeersWerePaused(t *testing.T) {
	if testing.Short() {
		t.Skip("needs a network of the full size")
	}
	wantNoViolations(t, CheckConfig{}, 175)
}

// Small networks lose the most messages. In these, paused nodes resume just when the losses begin.
func TestInvariantsHoldForLossesAfterPauses(t *testing.T) {
	if testing.Short() {
		t.Skip("needs networks with all their blocks")
	}
	for _, seed := range []uint64{143, 499, 503, 979, 6147} {
		wantNoViolations(t, CheckConfig{Nodes: 5}, seed)
	}
}

func wantNoViolations(t *testing.T, cfg CheckConfig, seed uint64) Coverage {
	t.Helper()
	r, err := Check(t.Context().Err, cfg, seed)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Violations) > 0 {
		t.Errorf("seed %d: %v", seed, r.Violations)
	}
	return r.Coverage
}
