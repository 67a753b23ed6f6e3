package tui

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/converge/verdict"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

type followCase struct {
	Name, Current, Want string
	Payments            []struct {
		ID               string
		Own, DoubleSpend bool
		SettledFor       *float64
	}
}

func (c *followCase) followed() string {
	now, current := time.Unix(1e9, 0), &payment{}
	var payments []*payment
	names := map[*payment]string{}
	for _, given := range c.Payments {
		p := &payment{own: given.Own}
		if given.DoubleSpend {
			p.rivals = []*payment{{}}
		}
		if p.settled = given.SettledFor != nil; p.settled {
			p.unsettledAt = now.Add(-time.Duration(*given.SettledFor * float64(time.Second)))
		}
		if given.ID == c.Current {
			current = p
		}
		payments, names[p] = append([]*payment{p}, payments...), given.ID
	}
	return names[paymentToFollow(current, payments, now)]
}

func TestFollowingPassesCasesSharedWithPage(t *testing.T) {
	var file struct {
		Cases     []followCase
		Summaries []struct {
			rpc.Traffic
			Text string
		}
	}
	if err := json.Unmarshal([]byte(testfile.Text(t, "testdata/follow.json")), &file); err != nil || len(file.Cases) == 0 {
		t.Fatal(err)
	}
	for _, c := range file.Cases {
		if got := c.followed(); got != c.Want {
			t.Errorf("%s: %q, want %q", c.Name, got, c.Want)
		}
	}
	for _, c := range file.Summaries {
		if got := summary(&c.Traffic); got != c.Text {
			t.Errorf("%q, want %q", got, c.Text)
		}
	}
}

// busyWorld returns three nodes with more waiting payments than a screen lists, and their screen.
func busyWorld(t *testing.T) (*world, *screen) {
	w := newWorld(t, false, "ann", "ben", "cat")
	w.follow("g", 0, 1, 2)
	w.payMany(2 * maxShown)
	w.poll()
	return w, w.screen(80, 24)
}

func (s *screen) poll() { s.Update(s.pollNow()()) }

func TestFollowingShowsPaymentsConvergeAtAnyRate(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, perBlock := range []int{2, 30} {
		w := newWorld(t, false, "ann", "ben", "cat")
		w.follow("g", 0, 1, 2)
		s := w.screen(80, 24)
		depths, converged := map[chain.Hash]string{}, 0
		for range 3 * (verdict.UsualDepth + 2) {
			w.mineWaiting(0, 1, 2)
			w.payMany(perBlock)
			s.poll()
			w.checkDepths(s.now)
			tx := s.selectedTx()
			depths[tx.ID] += tx.Cells[2].Depth.String()
			if depths[tx.ID] == "0123456" && strings.Contains(s.text(), "■■■■■■ 6") && s.now.Chart.ID == tx.ID {
				converged++
			}
		}
		if converged < 3 || !strings.Contains(s.text(), summary(s.now.Traffic)) {
			t.Errorf("%d payments per block: %d have converged: %v\n%s", perBlock, converged, depths, s.text())
		}
	}
}

func TestFollowingMatchesGoldenFiles(t *testing.T) {
	w, s := busyWorld(t)
	for range 4 {
		w.mineWaiting(0, 1, 2)
		w.payMany(maxShown)
		s.poll()
	}
	golden(t, "node_busy_80x24", s)
	s.width, s.height = 60, 15
	golden(t, "node_busy_60x15", s)
}

func TestFollowingYieldsToOwnPaymentAndThenToDoubleSpendInBurst(t *testing.T) {
	w, s := busyWorld(t)
	w.pay("own", "dan", rpc.OwnLabel, "own", 5, 0)
	w.payMany(2 * maxShown)
	s.poll()
	if s.selectedTx().ID != cmdtest.ID("own") {
		t.Errorf("the user's payment has not taken over:\n%s", s.text())
	}
	first, second := w.pay("first", "dan", "eve", "twice", 7, 0), w.pay("second", "dan", "fay", "twice", 7, 0)
	w.conflicts = []rpc.TimelineConflict{{ID: first.ID, By: second.ID}}
	w.payMany(2 * maxShown)
	s.poll()
	if !strings.Contains(s.text(), "same coin as") || len(s.now.Txs) != maxShown || s.now.tx(cmdtest.ID("own")) == nil {
		t.Errorf("the double spend has not taken over:\n%s", s.text())
	}
}

func TestFollowingNeverOverridesChoiceOfUser(t *testing.T) {
	w, s := busyWorld(t)
	press(s, "down", "up") // the first row is a choice too
	chosen := s.selectedTx().ID
	for i := range 9 {
		w.mineWaiting(0, 1, 2)
		w.payMany(maxShown)
		w.pay(fmt.Sprint("own", i), rpc.OwnLabel, "eve", fmt.Sprint("own", i), 5, 0)
		s.poll()
		if s.selectedTx().ID != chosen || s.now.Chart.ID != chosen {
			t.Fatalf("after %d blocks:\n%s", i+1, s.text())
		}
	}
	press(s, "f")
	s.poll()
	if s.selectedTx().ID != cmdtest.ID("own8") {
		t.Errorf("after the key f:\n%s", s.text())
	}
}

func TestFollowingGivesUpOverduePayment(t *testing.T) {
	w := story(t, false, 2, calm)
	w.now = w.now.Add(settledTime)
	w.pay("cheap", "ann", "ben", "cheap", 1, 0)
	w.poll()
	w.mine(overdueBlocks-1, "", 0, 1)
	w.pay("next", "ann", "ben", "next", 1, 0)
	for _, want := range []string{"cheap", "cheap", "next"} {
		if got := w.poll().Chart.ID; got != cmdtest.ID(want) {
			t.Fatalf("the chart does not show %q", want)
		}
		w.mine(1, "", 0, 1)
	}
}

func TestFollowingTakesPaymentOfKeyDuringDoubleSpend(t *testing.T) {
	w := story(t, true, 3, split)
	s := w.screen(80, 24)
	s.pressed.at = w.now
	w.pay("by key", "node1", "node2", "third coin", 1, 0, 1)
	for range 2 {
		s.poll()
		if s.selectedTx().ID != cmdtest.ID("by key") {
			t.Fatal(s.text())
		}
	}
}

func TestKnowledgeNeedsNoCallForEachPayment(t *testing.T) {
	w, _ := busyWorld(t)
	calls := w.nodes[0].Calls
	for _, blocks := range []int{0, 1} {
		for range blocks {
			w.mineWaiting(0, 1, 2)
		}
		w.poll()
		before := calls["getconvergence"]
		w.mine(blocks, "", 0, 1, 2)
		w.checkDepths(w.poll())
		if n := calls["getconvergence"] - before; n > 3 { // the tip, the followed payment, and the block of the others
			t.Errorf("%d calls after %d blocks", n, blocks)
		}
	}
}

func TestFollowingTakesDoubleSpendOfKeyInsteadOfLatePayment(t *testing.T) {
	w := newWorld(t, true, "node1", "node2", "node3")
	w.follow("g", 0, 1, 2)
	w.poll()
	s := w.screen(80, 24)
	press(s, "d")
	s.pressed.at = w.now
	w.pay("automatic", "node1", "node2", "first coin", 1, 0, 1)
	s.poll()
	w.cut(2)
	w.pay("near", "node1", "node2", "second coin", 9, 0, 1)
	s.poll()
	w.pay("far", "node1", "node3", "second coin", 9, 2)
	s.poll()
	expectTexts(t, s.text(), "DEPTH of node1 → node3, 9 CRN same coin as")
}
