package daemon_test

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/rpc"
)

func (tn *testNode) limitedTimeline(cursor string, txs int) rpc.Timeline {
	tn.t.Helper()
	t, err := tn.Node.Timeline(cursor, txs)
	if err != nil {
		tn.t.Fatal(err)
	}
	return t
}

func TestLimitedTimelineKeepsOwnPaymentsAndDoubleSpends(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	cfg.AllLabels = func() map[string]rpc.Label {
		return map[string]rpc.Label{
			p.FormatAddress(chain.Prefunded()[1]): {Name: rpc.OwnLabel}, p.FormatAddress(chain.Prefunded()[2]): {Name: "ben"},
		}
	}
	a := startWith(t, cfg)
	cursor := a.limitedTimeline("", 1).Cursor
	first, own, rival, last := pay(p, 0, 1000, 9), pay(p, 1, 1000, 9), pay(p, 0, 9000, 8), pay(p, 3, 1000, 9)
	for _, tx := range []*chain.Tx{first, own, pay(p, 2, 1000, 9), rival, last} {
		a.submit(tx)
	}
	until(t, "all are recorded", func() bool { return len(a.timeline(cursor).Txs) == 5 })
	got := a.limitedTimeline(cursor, 1)
	if len(got.Txs) != 2 || got.Txs[0].ID != own.ID() || !got.Txs[0].Own || got.Txs[1].ID != last.ID() || got.Txs[1].Own || got.Omitted != 3 {
		t.Errorf("%+v, and %d omitted", got.Txs, got.Omitted)
	}
	if !slices.Equal(got.Conflicts, []rpc.TimelineConflict{{ID: first.ID(), By: rival.ID()}}) {
		t.Errorf("conflicts %v", got.Conflicts)
	}
	if again := a.limitedTimeline(got.Cursor, 1); again.Whole || len(again.Txs)+len(again.Conflicts)+again.Omitted > 0 {
		t.Errorf("the timeline repeats itself: %+v", again)
	}
}

func TestLimitedTimelineSumsUpTrafficOnAllNodes(t *testing.T) {
	p := chain.Regtest()
	a, b := startPair(t, config(t, p))
	reaches := func(want rpc.Traffic) {
		t.Helper()
		until(t, "the traffic is counted", func() bool { return *a.limitedTimeline("", 0).Traffic == want })
	}
	a.submit(pay(p, 0, 1000, 9))
	a.submit(pay(p, 1, 1000, 9))
	reaches(rpc.Traffic{Waiting: 2})
	a.generate(5)
	until(t, "both are 5 deep", func() bool { return a.reached(pay(p, 0, 1000, 9).ID(), 5) })
	reaches(rpc.Traffic{Confirming: 2})
	a.generate(1)
	reaches(rpc.Traffic{Confirmed: 2})

	// Without b, nothing further is confirmed on all nodes. After the heal, b's rival has undone a's payment.
	b.online(false)
	undone, rival := pay(p, 2, 1000, 9), pay(p, 2, 1000, 8)
	a.submit(undone)
	b.submit(rival)
	a.generate(6)
	reaches(rpc.Traffic{Confirming: 1, Confirmed: 2})
	b.generate(7)
	b.online(true)
	reaches(rpc.Traffic{Confirmed: 3})
	until(t, "the double spend is reported", func() bool {
		return slices.Contains(a.limitedTimeline("", 8).Conflicts, rpc.TimelineConflict{ID: undone.ID(), By: rival.ID()})
	})
}

func TestLimitedTimelineListsPaymentsFromBeforeTheStart(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	cfg.AllLabels = func() map[string]rpc.Label {
		return map[string]rpc.Label{p.FormatAddress(chain.Prefunded()[0]): {Name: rpc.OwnLabel}}
	}
	a := startWith(t, cfg)
	own, last := pay(p, 0, 1000, 9), pay(p, 2, 1000, 9)
	for _, tx := range []*chain.Tx{own, pay(p, 1, 1000, 9), last} {
		a.generate(1)
		a.submit(tx) // the last one still waits
	}
	a = a.restart()
	got := a.limitedTimeline("", 1)
	if e := got.Earlier; len(e) != 2 || e[0].ID != own.ID() || !e[0].Own || e[1].ID != last.ID() || len(got.Txs) > 0 {
		t.Errorf("earlier %+v, and new %+v", e, got.Txs)
	}
	if again := a.limitedTimeline(got.Cursor, 1); len(again.Earlier) > 0 {
		t.Errorf("the timeline repeats itself: %+v", again.Earlier)
	}
}

func TestLimitedTimelineListsUndonePaymentsAfterRestart(t *testing.T) {
	p := chain.Regtest()
	a, b := startPair(t, config(t, p))
	b.online(false)
	undone, rival, kept := pay(p, 2, 1000, 9), pay(p, 2, 1000, 8), pay(p, 1, 1000, 9)
	a.submit(undone)
	a.submit(kept) // returns to the mempool
	b.submit(rival)
	a.generate(1)
	mined := int64(a.tip().Time) * 1000
	b.generate(2)
	b.online(true)
	until(t, "the double spend is reported", func() bool { return len(a.limitedTimeline("", 8).Conflicts) > 0 })
	if got := a.limitedTimeline("", 8).Undone; len(got) > 0 {
		t.Errorf("before the restart: %+v", got)
	}
	got := a.restart().limitedTimeline("", 8)
	if len(got.Undone) != 1 || got.Undone[0].ID != undone.ID() {
		t.Errorf("after the restart: %+v, want only %v", got.Undone, undone.ID())
	}
	for _, tx := range slices.Concat(got.Earlier, got.Undone) {
		if tx.ID != rival.ID() && tx.Seen > mined {
			t.Errorf("%v has the time %d, but was in a block at %d", tx.ID, tx.Seen, mined)
		}
	}
}
