package genesis

import (
	"context"
	"errors"
	"testing"

	"cairn/chain"
)

func TestMineGivesValidAndDistinctBlocks(t *testing.T) {
	seen := map[chain.Hash]bool{}
	for range 3 {
		g, err := Mine(t.Context(), BitsFor(1<<19), "", nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := chain.NewParams(chain.DevLike("club", g)); err != nil || seen[g.Coinbase.ID()] {
			t.Errorf("block %v is invalid, or repeats a coinbase: %v", g.ID(), err)
		}
		seen[g.Coinbase.ID()] = true
	}
}

func TestMineEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	go cancel()
	if _, err := Mine(ctx, BitsFor(1<<62), "", nil); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
