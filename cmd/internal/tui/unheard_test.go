package tui

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/converge"
	"cairn/rpc"
)

// ownSplit lets the user spend a coin on both sides of a split between own nodes. The screen has not polled since.
//
//	g ─ 1 ─ 2 ┬ near ─ ○           home, cat
//	          └ far ─ ○ ─ ○ ─ ○    ben
func ownSplit(t *testing.T) *world {
	w := newWorld(t, false, "home", "ben", "cat")
	w.serve(1)
	w.serve(2)
	w.follow("g", 0, 1, 2)
	w.mine(2, "", 0, 1, 2)
	w.poll()
	w.part(0, 1, 0)
	w.pay("near", rpc.OwnLabel, "cat", "coin", 9, 0, 2)
	w.pay("far", rpc.OwnLabel, "ben", "coin", 9, 1)
	w.mine(2, "near", 0, 2)
	w.mine(4, "far", 1)
	return w
}

// part gives each node its side.
func (w *world) part(sides ...int) {
	for i, n := range w.nodes {
		n.side, n.parted = sides[i], n.tip
	}
}

func expectTexts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			t.Errorf("%q is missing:\n%s", part, text)
		}
	}
}

func TestUnheardNodeShowsItsSideOfSplit(t *testing.T) {
	w := ownSplit(t)
	onBen := w.txs[cmdtest.ID("far")].Tx
	onBen.Transfer = &rpc.Transfer{From: "home", To: []string{rpc.OwnLabel}}
	w.nodes[1].Answer("getrawtransaction", onBen)
	w.checkDepths(w.poll())
	expectTexts(t, w.screen(80, 24).text(), "home’s coin is spent on both sides", "home → ben 9 CRN")
	golden(t, "own_split", w.screen(130, 45))
	if calls := w.nodes[2].Calls; len(calls) > 0 {
		t.Errorf("cat is heard, but got the calls %v", calls)
	}
}

func TestUnheardNodesAreGroupedByTheirConnections(t *testing.T) {
	for want, sides := range map[string][]int{"[[0] [1 2]]": {0, 1, 1}, "[[0] [1] [2]]": {0, 1, 2}, "[]": {0, 0, 0}} {
		w := ownSplit(t)
		w.part(sides...)
		if got := fmt.Sprint(w.poll().Sides); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestUnheardNodeAddsNoPaymentToCondition(t *testing.T) {
	w := ownSplit(t)
	w.source.(*nodeSource).othersPayments = false
	s := w.poll()
	if len(s.Txs) != 1 || s.Headline.Text != "The network is split: 2 blocks on one side, 4 on the other." {
		t.Errorf("%d payments below %q", len(s.Txs), s.Headline.Text)
	}
	if ben := s.Txs[0].Facts.Nodes[1]; ben.Fresh {
		t.Errorf("the verdict rests on an answer that home has not heard: %+v", ben)
	}
}

func TestUnheardNodeKeepsItsLastAnswerIfAnyCallFails(t *testing.T) {
	for _, method := range []string{"gettimeline", "getconvergence", "getrawtransaction", "getdepths"} {
		for _, hangs := range []bool{false, true} {
			t.Run(fmt.Sprint(method, hangs), func(t *testing.T) {
				w := ownSplit(t)
				w.poll()
				w.pay("later", "ben", "cat", "other coin", 1, 1)
				w.mine(3, "later", 1)
				if hangs {
					source := w.source.(*nodeSource)
					source.patience, source.unheard["ben"].patience = 50*time.Millisecond, 50*time.Millisecond
				}
				w.nodes[1].Answers[method] = func([]json.RawMessage) any {
					if hangs {
						<-t.Context().Done()
					}
					return cmdtest.HangUp
				}
				w.poll()
				expectTexts(t, w.screen(130, 45).text(), "Nothing is heard of ben. It was last heard at block 6.",
					"(4)", "(excluded)", "last seen by ben", "ben last heard at 6", "not heard last heard 6 s ago")
			})
		}
	}
}

func TestUnheardNodeIsLeftAloneAfterHeal(t *testing.T) {
	w := ownSplit(t)
	w.poll()
	w.part(0, 0, 0)
	w.mine(1, "", 1, 0, 2)
	expectTexts(t, w.poll().Headline.Text, "won, 5 blocks to 2. home’s payment to cat is undone.")
	calls := w.nodes[1].Count("gettimeline")
	w.mine(int(healTime/time.Second), "", 0, 1, 2)
	w.checkDepths(w.poll())
	if more := w.nodes[1].Count("gettimeline") - calls; more > 0 {
		t.Errorf("%d more calls", more)
	}
}

func TestUnheardNodeThatForgetsPaymentStillExcludesIt(t *testing.T) {
	w := ownSplit(t)
	w.source.(*nodeSource).othersPayments = false // a listed rival would show the exclusion
	w.receive(cmdtest.ID("near"), 1)
	w.poll()
	w.nodes[1].Answer("getdepths", []rpc.TxDepths{})
	w.mine(2, "", 1)
	if got := w.poll().Txs[0].Cells[1].Depth; got.N != converge.Off {
		t.Errorf("the depth on ben is %v", got)
	}
}

func TestUnheardNodeKeepsItsPaymentIfItMissesPollAtHeal(t *testing.T) {
	w := ownSplit(t)
	w.poll()
	w.part(0, 0, 0)
	w.nodes[1].Answer("gettimeline", cmdtest.HangUp)
	if w.poll().tx(cmdtest.ID("far")) == nil {
		t.Error("the payment has left the screen before home could fetch it")
	}
}

func TestUnheardNodeThatHasStoppedLeavesSumsOfStory(t *testing.T) {
	w := ownSplit(t)
	w.part(0, 1, 1)
	w.follow("8", 2)
	w.poll()
	w.part(0, 0, 1)
	w.follow("-", 2)
	w.nodes[2].Answer("gettimeline", cmdtest.HangUp)
	w.mine(1, "", 1, 0)
	w.poll()
	expectTexts(t, w.screen(130, 45).text(), "work won", "cat last heard", "BALANCES at block 2 ")
}

// home has replaced a payment that ben has confirmed. A new screen may get ben's first answer only at its second poll.
func TestUnheardNodeDescribesPaymentThatSelectedNodeHasForgotten(t *testing.T) {
	for _, isLate := range []bool{false, true} {
		w := ownSplit(t)
		w.receive(cmdtest.ID("far"), 0)
		describe := w.nodes[0].Answers["getrawtransaction"]
		w.nodes[0].Answers["getrawtransaction"] = func(p []json.RawMessage) any {
			if param[chain.Hash](t, p, 0) == cmdtest.ID("far") {
				return rpc.Errorf(rpc.NotFound, "No such transaction")
			}
			return describe(p)
		}
		if isLate {
			source := w.source.(*nodeSource)
			source.own = ownNodes{list: func() map[string]*rpc.Client { return nil }}
			w.poll()
			source.own = ownNodes{list: w.ownClients}
		}
		if w.poll().tx(cmdtest.ID("far")) == nil {
			t.Errorf("late %v: the payment has no row", isLate)
		}
	}
}
