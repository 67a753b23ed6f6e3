package ownblocks

import (
	"runtime"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// TestAccountAndLogAgreeWithBlocks in package daemon tests the account on real nodes.

var regtest = chain.Regtest()

// blockAt returns the same block for each call with a height.
func blockAt(height uint64) []chain.CheckedBlock {
	parent := regtest.GenesisState()
	parent.Height = height - 1
	return []chain.CheckedBlock{chaintest.Check(regtest, chaintest.Next(regtest, parent, chaintest.Address(0)))}
}

func (a *Account) mine(b []chain.CheckedBlock) {
	a.Submitted(b[0].ID(), Origin{Source: Miner})
	a.Committed([]node.Step{{Entries: make([]node.Entry, 1), Bodies: b, Tip: b[0].ID()}})
	a.EndTurn(heightOf(&b[0]))
}

// A long reorganisation has many commits, and queries run between them.
func TestSummaryChangesOnlyAtEndOfTurn(t *testing.T) {
	a := New()
	a.mine(blockAt(1))
	a.mine(blockAt(2))
	before := a.Summary()
	a.Committed([]node.Step{{Bodies: blockAt(2), Undo: true}})
	if got := a.Summary(); got != before {
		t.Errorf("during the turn, the summary is %+v, want %+v", got, before)
	}
	want := Summary{OnChain: Counts{Miner: 1}, Stale: Counts{Miner: 1}, Rewards: before.Rewards / 2, Recent: 1, Window: 1}
	if changes := a.EndTurn(1); changes.Undone != 1 || a.Summary() != want {
		t.Errorf("after %+v, the summary is %+v, want %+v", changes, a.Summary(), want)
	}
}

func TestRecentIDsKeepLatestAndForgetOldest(t *testing.T) {
	const keep = 4
	for n := range byte(3 * keep) {
		ids := newRecentIDs[byte](keep)
		for i := range n {
			ids.put(chain.Hash{i}, i)
		}
		var kept []byte
		for i := range n {
			if value, ok := ids.take(chain.Hash{i}); ok {
				kept = append(kept, value)
			}
			if _, ok := ids.take(chain.Hash{i}); ok {
				t.Errorf("entry %d of %d was taken twice", i, n)
			}
		}
		for i := n - min(n, keep); i < n; i++ {
			if !slices.Contains(kept, i) || len(kept) > 2*keep {
				t.Fatalf("of %d entries, it has kept %v", n, kept)
			}
		}
	}
}

// BenchmarkMemoryOfMillionBlocks reports the account's size with all blocks on the chain, and with all stale.
func BenchmarkMemoryOfMillionBlocks(b *testing.B) {
	const blocks = 1_000_000
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	blockAt(1) // it computes the test's keys
	for b.Loop() {
		empty := heap()
		a := New()
		for height := range uint64(blocks) {
			a.mine(blockAt(height + 1))
		}
		b.ReportMetric((heap()-empty)/1e6, "MB-on-chain")
		for height := uint64(blocks); height > 0; height-- {
			a.Committed([]node.Step{{Bodies: blockAt(height), Undo: true}})
		}
		b.ReportMetric((heap()-empty)/1e6, "MB-stale")
		if a.EndTurn(0).Undone != blocks {
			b.Errorf("the summary is %+v", a.Summary())
		}
	}
}
