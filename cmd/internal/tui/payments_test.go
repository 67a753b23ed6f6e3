package tui

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/rpc"
)

func TestPaymentListReplacesOnlySettledPayments(t *testing.T) {
	w := story(t, false, 2, calm)
	for i := range maxShown {
		w.pay(fmt.Sprint("waits", i), "ann", "ben", fmt.Sprint(i), 1, 0)
	}
	if s := w.poll(); len(s.Txs) != maxShown || s.tx(cmdtest.ID("early")) != nil {
		t.Errorf("%d payments, or the settled one is still shown", len(s.Txs))
	}
	w.pay("late", "ann", "ben", "late", 1, 0)
	if w.poll().tx(cmdtest.ID("late")) != nil {
		t.Error("it replaced a payment that is not settled")
	}
	w.mine(6, "waits3", 0, 1)
	w.poll()
	if w.poll().tx(cmdtest.ID("waits3")) == nil {
		t.Error("the settled payment was replaced before it could be seen")
	}
	w.now = w.now.Add(settledTime)
	if s := w.poll(); s.Txs[0].ID != cmdtest.ID("late") || s.tx(cmdtest.ID("waits3")) != nil {
		t.Errorf("the first payment is %v", s.Txs[0].ID)
	}
}

func TestPaymentListShowsOnlyNamedPayments(t *testing.T) {
	for _, isLab := range []bool{true, false} {
		w := story(t, isLab, 3, split)
		named := newPaymentList([]chain.Hash{cmdtest.ID("unseen"), cmdtest.ID("near")}, maxShown)
		switch source := w.source.(type) {
		case *labSource:
			source.payments, source.timeline = named, newTimeline()
		case *nodeSource:
			source.payments, source.timeline = named, newTimeline()
		}
		w.polled = nil
		w.poll()
		if s := w.poll(); len(s.Txs) != 2 || !s.Txs[0].Unknown || s.Txs[1].Cells[2].Depth.N != -1 {
			t.Errorf("%+v", s.Txs)
		}
		if text := w.screen(80, 24).text(); !strings.Contains(text, "the node does not know it") {
			t.Error(text)
		}
	}
}

func TestPaymentListKeepsPaymentsDuringSpam(t *testing.T) {
	w := story(t, true, 2, calm)
	w.pay("real", "node1", "node2", "real", 1, 0, 1)
	for i := range 2 * maxShown {
		w.pay(fmt.Sprint("probe", i), "node1", "node1", fmt.Sprint(i), 1, 0, 1)
	}
	if s := w.poll(); len(s.Txs) != 2 {
		t.Errorf("%+v", s.Txs)
	}
}

// A payment with a low fee can wait while many later ones are confirmed.
func TestPaymentListFindsOldPaymentInMempool(t *testing.T) {
	w := newWorld(t, false, "ann")
	w.follow("g", 0)
	w.pay("cheap", "ann", "ben", "cheap", 1, 0)
	for i := range queuedPerRow * maxShown {
		w.pay(fmt.Sprint("fast", i), "ann", "ben", fmt.Sprint(i), 1, 0).blocks = []chain.Hash{cmdtest.ID("1")}
	}
	w.mine(6, "", 0)
	w.poll()
	if s := w.poll(); s.tx(cmdtest.ID("cheap")) == nil || s.tx(cmdtest.ID(fmt.Sprint("fast", queuedPerRow*maxShown-1))) == nil {
		t.Errorf("the waiting payment or the newest one is missing:\n%s", w.screen(80, 60).text())
	}
}

func TestPaymentListIsBoundedUnderFlood(t *testing.T) {
	l := newPaymentList(nil, maxShown)
	for round := range 100 {
		u := &rpc.Timeline{}
		for i := range 150 {
			u.Txs = append(u.Txs, rpc.TimelineTx{ID: cmdtest.ID(fmt.Sprint(round, " ", i))})
		}
		l.addArrivals("node1", u, roundTrip{time.UnixMilli(0), time.UnixMilli(0)})
		l.forgetOld()
	}
	if len(l.queue) != l.maxQueued() || len(l.byID) > 2*keptArrivals+l.maxQueued() {
		t.Errorf("%d queued, %d remembered", len(l.queue), len(l.byID))
	}
}

func TestPaymentThatConflictsThroughAncestorIsNoRival(t *testing.T) {
	w := newWorld(t, false, "ann")
	w.follow("g", 0)
	w.poll()
	winner := w.pay("winner", "ben", "cat", "coin", 5, 0)
	child := w.pay("child", "dan", "eve", "output of the loser", 5, 0)
	w.conflicts = []rpc.TimelineConflict{{ID: child.ID, By: winner.ID}}
	w.poll()
	if text := w.screen(80, 24).text(); strings.Contains(text, "same coin") {
		t.Error(text)
	}
}
