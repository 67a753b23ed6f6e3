package timeline

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
	"cairn/store"
)

// listedChain is a best chain, indexed by height. The first byte of a block's id is its number of payments.
type listedChain []chain.Hash

func (l listedChain) At(height uint64) (chain.Hash, error) { return l[height], nil }
func (l listedChain) TxCount(id chain.Hash) (int, error)   { return 1 + int(id[0]), nil }

func (l listedChain) payments() (n int) {
	for _, id := range l {
		n += int(id[0])
	}
	return n
}

func TestCountPaymentsReachesBelowTheRecords(t *testing.T) {
	c, r := newTimeline(chain.Regtest()), rand.New(rand.NewPCG(1, 1))
	best := listedChain{{}}
	for round := range 200 {
		top := len(best) - 1
		height := r.IntN(top + 1)
		upTo, above, err := c.CountPayments(best, chain.State{ID: best[top], Height: uint64(top)}, uint64(height))
		if err != nil || upTo != best[:height+1].payments() || above != best[height+1:].payments() {
			t.Fatalf("round %d: %d payments up to block %d, and %d up to block %d: %v", round, upTo, height, above, top, err)
		}
		best = best[:max(1, len(best)-r.IntN(2*subtotalStep))]
		for range r.IntN(3 * subtotalStep) {
			best = append(best, chain.Hash{byte(r.IntN(3)), byte(round), 1})
		}
	}
	if kept := len(c.counter.subtotals); kept > 6*subtotalStep {
		t.Errorf("%d subtotals are kept for %d blocks", kept, len(best))
	}
}

func TestRecordChangesNeedsLagAndAnOverdueClaimForSilence(t *testing.T) {
	for _, c := range []struct {
		lag   int
		age   chain.Time
		heard bool
	}{
		{timeouts.OverdueLag, timeouts.ClaimPoll, false},
		{timeouts.OverdueLag, timeouts.ClaimPoll - 1, true},
		{timeouts.OverdueLag - 1, timeouts.ClaimFresh - 1, true},
		{0, timeouts.ClaimFresh, false},
	} {
		p := chain.Regtest()
		n, line := newNode(t, p, store.NewMemory(p)), newTimeline(p)
		tip := extend(t, n, p.GenesisState(), "shared")
		if _, err := n.Tip(testTime, "ben", node.TipClaim{Peer: "ben", Header: tip.Header, Height: 1, Counter: 1}); err != nil {
			t.Fatal(err)
		}
		line.RecordChanges(testTime, n, n.Claims(), nil)
		for range c.lag {
			tip = extend(t, n, tip.State, "ours")
		}
		line.RecordChanges(testTime+c.age, n, n.Claims(), nil)
		if _, heard := line.tipOf["ben"]; heard != c.heard {
			t.Errorf("%d blocks behind after %d ms: heard is %v", c.lag, c.age, heard)
		}
	}
}

func TestLineagesRelateTipsBelowTheRecords(t *testing.T) {
	p := chain.Regtest()
	n, c := newNode(t, p, store.NewMemory(p)), newTimeline(p)
	grow := func(at chain.State, name string, blocks int) chain.State {
		for range blocks {
			at = extend(t, n, at, name).State
		}
		return at
	}
	fork := grow(p.GenesisState(), "both", 2)
	side := grow(fork, "theirs", 3)
	recent := grow(fork, "ours", 10)
	own := grow(recent, "ours", 2)
	c.Limit(4)
	c.RecordTip(testTime, n, own.ID)
	for tip, want := range map[chain.Hash]string{recent.ID: "[]", {1}: "[]", fork.ID: "[14 3 2]", side.ID: "[14 3 2 5 3 2]"} {
		var heights []uint64
		for _, l := range lineages(n, own.ID, c.unlinkedTips(own.ID, nil, []Move{{Tip: tip}})) {
			for _, b := range l.Blocks {
				heights = append(heights, b.Height)
			}
		}
		if got := fmt.Sprint(heights); got != want {
			t.Errorf("the lineages have the heights %s, want %s", got, want)
		}
	}
}
