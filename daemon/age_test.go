package daemon_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge/txstate"
	"cairn/node"
	"cairn/test/testenv"
)

// The tests in this file cross the limits that an honest dev network reaches as it grows older.

// paymentSeries returns a function that makes payments, each of which spends the previous one.
func paymentSeries(p *chain.Params) (next func() *chain.Tx) {
	coin := chaintest.Funds(p, 0)
	return func() *chain.Tx {
		tx := payAll(p, coin, 0, 1000, 0)
		coin = chaintest.Outs(tx, 0)[0]
		return tx
	}
}

// confirm submits a payment and mines a block.
func (tn *testNode) confirm(tx *chain.Tx) chain.Hash {
	tn.t.Helper()
	tn.submit(tx)
	return tn.generate(1)[0]
}

func TestFullTimelineForgetsOnlyOldestRecords(t *testing.T) {
	const most = 8
	p := chain.Regtest()
	a, next := start(t, p), paymentSeries(p)
	indexed := a.LimitTimeline(most)
	first, cursor := next(), a.timeline("").Cursor
	a.confirm(first)
	var tip chain.Hash
	for range 3 * most {
		tx := next()
		tip = a.confirm(tx)
		until(t, "the payment has its milestone", func() bool { return a.reached(tx.ID(), 1) })
	}
	got := a.timeline(cursor)
	if !got.Whole || len(got.Blocks) != most || len(got.Moves) != most || len(got.Txs) != most || got.Blocks[most-1].ID != tip {
		t.Errorf("an outdated cursor gives %+v", got)
	}
	if n := indexed(); n != 2*most {
		t.Errorf("the indexes have %d entries, want %d", n, 2*most)
	}
	if depths := a.depths(first.ID(), tip); !slices.Equal(depths, []int64{3*most + 1}) {
		t.Errorf("a forgotten payment has the depths %v", depths)
	}
}

func TestFullReorgLogKeepsNewestRecordsAcrossRestart(t *testing.T) {
	const kept, reorgs = 128, 140
	a := start(t, chain.Regtest())
	var undone []chain.Hash
	for i := range reorgs {
		b := chaintest.Block(a.Params, a.tip(), chaintest.Plan{Gap: int64(i + 1)})
		a.submitBlock(b)
		a.invalidate(b.ID())
		undone = append(undone, b.ID())
	}
	records := a.restart().Node.ReorgRecords()
	if len(records) != kept {
		t.Fatalf("%d records, want %d", len(records), kept)
	}
	for i, r := range records {
		if want := undone[reorgs-1-i]; r.From.ID != want {
			t.Fatalf("record %d begins at %v, want %v", i, r.From.ID, want)
		}
	}
}

// The slots are full, and the only settled one is far from the place where the search continues.
func TestFullPaymentSlotsAreReusedOnceSettled(t *testing.T) {
	const slots = 24
	p := chain.Regtest()
	a, next := start(t, p), paymentSeries(p)
	a.LimitSlots(slots)
	a.confirm(next())
	a.generate(50)
	for range slots - 1 {
		a.submit(next())
	}
	a.generate(1)
	refused := next()
	if err := a.submitTx(t.Context(), refused); err == nil || !strings.Contains(err.Error(), "wait for further blocks") {
		t.Fatalf("with all slots in use, the result is %v", err)
	}
	a.generate(50)
	a.submit(next())
}

// A conflict search reads a limited number of bytes and coins. Beyond that, the node must not claim that the payment
// can still be confirmed on the other branch.
func TestDepthIsUnknownIfAncestorsSpanLongFork(t *testing.T) {
	p := chain.Regtest()
	blockSize := len(chaintest.Next(p, p.GenesisState(), chaintest.Address(0), paymentSeries(p)()).Bytes())
	for name, limits := range map[string]txstate.Limits{
		"bytes": {Bytes: 25 * blockSize, Coins: txstate.SearchLimits.Coins},
		"coins": {Bytes: txstate.SearchLimits.Bytes, Coins: 25},
	} {
		t.Run(name, func(t *testing.T) {
			limitSearch(t, limits)
			a, next := start(t, p), paymentSeries(p)
			rival := chaintest.Block(p, p.GenesisState(), chaintest.Plan{Name: "rival"})
			a.generate(1)
			a.submitBlock(rival)
			for _, c := range []struct{ blocks, want int64 }{{20, 0}, {10, -2}} {
				var tx *chain.Tx
				var tip chain.Hash
				for range c.blocks {
					tx = next()
					tip = a.confirm(tx)
				}
				a = a.restart() // so that the payments are only in blocks
				if got := a.depths(tx.ID(), tip, rival.ID()); !slices.Equal(got, []int64{1, c.want}) {
					t.Errorf("after %d further blocks, the depths are %v, want 1 and %d", c.blocks, got, c.want)
				}
			}
		})
	}
}

func TestStaleBlocksLeaveMetricsAfterThousandHeights(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	a.generate(2)
	a.submitBlock(chaintest.Block(p, p.GenesisState(), chaintest.Plan{Name: "stale"}))
	for _, c := range []struct{ blocks, want int }{{1, 1}, {1000, 0}} {
		a.generate(c.blocks)
		if got, _ := a.counts("cairn_chain_stale_blocks"); int(got) != c.want {
			t.Errorf("at height %d, %v blocks count as stale, want %d", a.tip().Height, got, c.want)
		}
	}
}

// A node that was off for 20 minutes has the headers of its peer's chain, but not yet the blocks.
func TestPeerFarAheadIsNotReportedAsFork(t *testing.T) {
	testenv.SkipIfShort(t)
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		b, slow := v.joinLiar()
		b.generate(3)
		a := v.join(nil)
		until(t, "both have the first blocks", sameTip(a, b))
		a.online(false)
		b.generate(600)
		slow.bend(only(staySilent, node.WantBodies))
		a.online(true)
		until(t, "a has the headers", func() bool { n, _ := a.counts("cairn_chain_headers_height"); return n == 603 })
		until(t, "b is ahead", func() bool { n, _ := a.counts("cairn_peer_tips", "stance", "ahead"); return n == 1 })
		if agreed, _ := a.counts("cairn_agreed_height"); agreed != float64(a.tip().Height) {
			t.Errorf("the agreed height is %v, want %d", agreed, a.tip().Height)
		}
	})
}

// Periodic work, such as saving the mempool and the address book, begins only after many minutes.
func TestNodesLogNoWarningsInHalfAnHour(t *testing.T) {
	if testing.Short() {
		t.Skip("runs 1,800 ticks on each node")
	}
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		a, b := newVirtual(t, p).pair()
		next := paymentSeries(p)
		for range 30 {
			a.submit(next())
			time.Sleep(time.Minute)
			b.generate(5)
		}
		until(t, "both have all blocks", sameTip(a, b))
		for _, n := range []*testNode{a, b} {
			if log := n.log.String(); strings.Contains(log, "level=WARN") || strings.Contains(log, "level=ERROR") {
				t.Errorf("a node has logged:\n%s", log)
			}
		}
	})
}
