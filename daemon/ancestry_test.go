package daemon_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge/txstate"
	"cairn/test/testenv"
)

// The limits of a search once a payment's fate is known.
const (
	liveTxs        = 128
	liveCoins      = 1000
	cutoffInterval = 1000
)

const unknownDepth = -2 // in the result of testNode.depths

func (tn *testNode) wantDepth(tx *chain.Tx, on *sideBuilder, want int64) {
	tn.t.Helper()
	if got := tn.depths(tx.ID(), on.tip.ID)[0]; got != want {
		tn.t.Errorf("the depth on the branch %q is %d, want %d", on.name, got, want)
	}
}

func TestSearchForOtherBranchesEndsAfterFewConfirmedAncestors(t *testing.T) {
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coin := best.add()
	behind, stale, hostile := best.fork("behind"), best.fork("stale"), best.fork("hostile")
	txs := best.addChain(coin, liveTxs+1)
	stale.add()
	hostile.add(payAll(a.Params, coin, 0, 9000, 1))
	for length, want := range map[int][]int64{liveTxs: {1, 0, 0, -1}, liveTxs + 1: {1, 0, unknownDepth, unknownDepth}} {
		if got := a.depths(txs[length-1].ID(), best.tip.ID, behind.tip.ID, stale.tip.ID, hostile.tip.ID); !slices.Equal(got, want) {
			t.Errorf("after %d chained payments, the depths are %v, want %v", length, got, want)
		}
	}
}

func TestSearchForOtherBranchesEndsAfterFewCoins(t *testing.T) {
	for coins, want := range map[int]int64{liveCoins - 1: 0, liveCoins: unknownDepth} {
		a := start(t, chain.Regtest())
		best, stale := a.forkAtGenesis("best"), a.forkAtGenesis("stale")
		outputs := slices.Repeat([]chain.Output{{Value: 10_000, To: chaintest.Address(0)}}, coins)
		parent := chaintest.Pay(a.Params, chaintest.Funds(a.Params, 0), chaintest.Key(0), 1000, outputs...)
		payment := combine(a.Params, chaintest.Outs(parent, 0)[:coins]...)
		best.add(parent, payment)
		stale.add()
		a.wantDepth(payment, stale, want)
	}
}

// Our branch has a rival of the last payment, and the other branch a rival of the first. The verdict needs both.
func TestExcludedPaymentIsSearchedBehindManyConfirmedAncestors(t *testing.T) {
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coin := best.add()
	hostile := best.fork("hostile")
	last := outputOf(best.addChain(coin, liveTxs+1)[liveTxs])
	payment := combine(a.Params, last)
	a.submit(payment)
	best.add(payAll(a.Params, last, 0, 9000, 1))
	hostile.add(payAll(a.Params, coin, 0, 9000, 1))
	a.wantDepth(payment, hostile, -1)
}

// Each payment spends stale rewards, and then the output of a parent that has a rival.
func TestSearchEndsEarlyOnlyIfStaleRewardDecidesOnAllBranches(t *testing.T) {
	testenv.SkipIfShort(t)
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coin := best.add()
	loser := best.fork("loser")
	rewards := loser.grow(cutoffInterval - 1)
	late := loser.fork("late") // it has all rewards, so only the rival excludes the payments
	parent, rival := combine(a.Params, coin), payAll(a.Params, coin, 0, 9000, 1)
	within := combine(a.Params, slices.Concat(rewards[1:], []chain.Coin{outputOf(parent)})...)
	beyond := combine(a.Params, append(rewards, outputOf(parent))...)
	loser.fork("twin").add(parent, within)
	loser.add(parent, beyond)
	late.add(rival)
	best.add(rival)
	best.grow(cutoffInterval)
	for payment, isNamed := range map[*chain.Tx]bool{within: true, beyond: false} {
		a.wantRuledOut(payment, cutoffInterval+1)
		a.wantDepth(payment, late, -1)
		got, err := a.Node.TxAgreement(payment.ID())
		if err != nil || (got.By != nil) != isNamed || (got.Conflict != nil) != isNamed {
			t.Errorf("with %d inputs, the rivals are %v and %v: %v", len(payment.Inputs), got.By, got.Conflict, err)
		}
		if note := got.Verdict.Note; strings.Contains(note, "its rival") != isNamed {
			t.Errorf("with %d inputs, the note is %q", len(payment.Inputs), note)
		}
	}
}

// A side block is not validated, so its payment can have a rival that is deeper than the fork.
func TestShallowStaleRewardDoesNotHideDeepRival(t *testing.T) {
	testenv.SkipIfShort(t)
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coin := best.add()
	best.add(payAll(a.Params, coin, 0, 9000, 1))
	side := best.fork("side")
	best.grow(5)
	reward := side.add()
	payment := combine(a.Params, reward, outputOf(side.addChain(coin, cutoffInterval)[cutoffInterval-1]))
	side.add(payment)
	a.wantRuledOut(payment, 6)
}

// submitChain is like addChain for payments of the node's user, with a block for each few.
func (s *sideBuilder) submitChain(coin chain.Coin, count int) {
	for txs := range slices.Chunk(chainFrom(s.node.Params, coin, count), 20) {
		for _, tx := range txs {
			s.node.submit(tx)
		}
		s.add(txs...)
	}
}

// Allocations stand in for CPU time.
func TestForgettingUndoneChainTakesLinearWork(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, cause := range []string{"rival", "reward", "rewards beyond the limit"} {
		t.Run(cause, func(t *testing.T) {
			if small, large := allocationsToForget(t, cause, 40), allocationsToForget(t, cause, 400); large > 12*small {
				t.Errorf("%d allocations for 40 payments, but %d for 400", small, large)
			}
		})
	}
}

func allocationsToForget(t *testing.T, cause string, payments int) uint64 {
	limitSearch(t, txstate.Limits{Bytes: txstate.SearchLimits.Bytes, Coins: payments + 10})
	a := start(t, chain.Regtest())
	best := a.forkAtGenesis("best")
	coin := best.add()
	loser := best.fork("loser")
	var rivals []*chain.Tx
	switch cause {
	case "rival":
		rivals = append(rivals, payAll(a.Params, coin, 0, 9000, 1))
	case "reward":
		coin = loser.add()
	default:
		first := combine(a.Params, loser.add(), outputOf(loser.addChain(coin, payments+10)[payments+9]))
		loser.add(first)
		coin = outputOf(first)
	}
	loser.submitChain(coin, payments)
	best.add(rivals...)
	best.grow(101)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	a = a.restart()
	defer a.Close()
	until(t, "the first payment is forgotten", func() bool { return a.kept(0, 0) == 0 })
	runtime.ReadMemStats(&after)
	return after.Mallocs - before.Mallocs
}

func TestPaymentIsKeptUntilItsNewestStaleRewardIsBuried(t *testing.T) {
	a := start(t, chain.Regtest())
	a.submit(combine(a.Params, a.forkAtGenesis("loser").grow(3)...))
	best := a.forkAtGenesis("best")
	best.grow(101)
	for _, want := range []bool{true, false} {
		best.add()
		best.node = best.node.restart()
		if isKept := best.node.kept(0, 0) > 0; isKept != want {
			t.Errorf("at height %d, the payment is kept: %v", best.tip.Height, isKept)
		}
	}
}
