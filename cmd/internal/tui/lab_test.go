package tui

import (
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/lab"
	"cairn/rpc"
)

// checkDepths fails the test unless a scene has the true depth of every payment on every node, also in its chart.
func (w *world) checkDepths(s *scene) {
	w.t.Helper()
	for _, tx := range s.Txs {
		for i, n := range w.nodes {
			want := w.depth(tx.ID, n.tip).N
			if got := tx.Cells[i].Depth; !got.Known || got.N != want {
				w.t.Errorf("%s on %s: depth %v, want %d", tx.title(), n.name, got, want)
			}
			if series := s.Chart.Series[i]; tx.ID == s.Chart.ID && series[len(series)-1].N != want {
				w.t.Errorf("%s on %s: the line ends at %v, want %d", tx.title(), n.name, series[len(series)-1], want)
			}
		}
	}
}

func TestSourcesGiveTrueDepthsThroughoutDoubleSpend(t *testing.T) {
	for _, isLab := range []bool{true, false} {
		for chapter := range healed + 1 {
			w := story(t, isLab, 3, chapter)
			w.checkDepths(w.poll())
		}
	}
}

// Neither side of a cut has heard of the other's payment, which its branch nevertheless excludes.
func TestLabShowsRivalAsExcludedOnNodesThatNeverSawIt(t *testing.T) {
	s := story(t, true, 3, split).poll()
	far := s.tx(cmdtest.ID("far"))
	if far.Cells[0].Depth.N != converge.Off || far.Cells[2].Depth.N != 2 || far.Verdict.Outcome != verdict.NotYet {
		t.Errorf("%+v", far)
	}
	if near := s.tx(cmdtest.ID("near")); near.Verdict.Outcome != verdict.NotYet || near.Verdict.Risk != nil {
		t.Errorf("7 deep on one side only: %+v", near.Verdict)
	}
}

func TestLabShowsBothBranchesAfterLongSplit(t *testing.T) {
	w := story(t, true, 3, split)
	w.mine(300, "", 0, 1)
	w.checkDepths(w.poll())
	s := w.screen(80, 24)
	press(s, "down")
	s.Update(s.pollNow()())
	s.now.Link = ""
	golden(t, "lab_long_split_80x24", s)
}

func TestLabShowsLastDepthOfStoppedNode(t *testing.T) {
	w := story(t, true, 3, calm)
	w.follow("-", 0)
	w.mine(1, "", 1, 2)
	s := w.poll()
	if tx := s.Txs[0]; s.Viewpoint != 1 || tx.Cells[0].Fresh || tx.Cells[0].Depth.N != 7 || tx.Verdict.RiskDepth != 7 {
		t.Errorf("%+v", tx)
	}
	w.follow("-", 1, 2)
	if _, err := w.source.next(t.Context(), choice{}); err == nil {
		t.Error("no error although no node answers")
	}
}

func TestLabKeepsVerdictOnScreenThatOpensAfterCrash(t *testing.T) {
	for _, hasSaidGoodbye := range []bool{false, true} {
		w := story(t, true, 3, calm)
		w.follow("-", 2)
		w.nodes[2].gone = hasSaidGoodbye
		w.mine(3, "", 0, 1)
		w.reopenLab()
		w.poll()
		expectTexts(t, w.screen(100, 30).text(), "■■■■■■ 10 ■■■■■■ (7) ✓ confirmed", "node3 last heard at 10")
	}
}

// node3 receives two blocks between two polls, and is then paused.
func TestLabTakesLaterDepthFromViewpoint(t *testing.T) {
	w := story(t, true, 3, calm)
	w.pay("tx", "node1", "node3", "coin", 5, 0, 1, 2)
	w.mine(4, "tx", 0, 1, 2)
	w.poll()
	w.mine(2, "", 0, 1, 2)
	w.follow("-", 2)
	w.poll()
	expectTexts(t, w.screen(100, 30).text(), "■■■■■■ 6 ■■■■■■ (6) ✓ confirmed")
}

// The viewpoint has last heard node3 before the payment's first block.
func TestLabKeepsLaterDepthThanViewpoint(t *testing.T) {
	w := story(t, true, 3, split)
	w.nodes[2].side, w.nodes[2].parted = 1, w.block("10")
	w.follow("-", 2)
	if c := w.poll().tx(cmdtest.ID("far")).Cells[2]; c.Fresh || c.Depth.N != 2 {
		t.Errorf("%+v", c)
	}
}

// The viewpoint has restarted since it last heard node3.
func TestLabTakesLastTipFromViewpointWithoutItsMoves(t *testing.T) {
	w := story(t, true, 3, calm)
	w.follow("-", 2)
	w.moves = nil
	w.mine(3, "", 0, 1)
	w.reopenLab()
	w.poll()
	expectTexts(t, w.screen(100, 30).text(), "■■■■■■ 10 ■■■■■■ (7) ✓ confirmed")
}

// node3 is cut off, wiped and killed. The viewpoint's last tip of it is higher, but older.
func TestLabKeepsLowerTipOfWipedNode(t *testing.T) {
	w := story(t, true, 3, calm)
	w.part(0, 0, 1)
	w.follow("g", 2)
	w.poll()
	w.follow("-", 2)
	if s := w.poll(); s.Nodes[2].Tip.Height != 0 || s.Txs[0].Cells[2].Depth.N != 0 {
		t.Errorf("%+v", s.Txs[0].Cells[2])
	}
}

func TestLabIgnoresInventedTipOfSilentNode(t *testing.T) {
	w := story(t, true, 3, calm)
	w.tree.addBlock(block{ID: cmdtest.ID("invented"), Prev: cmdtest.ID("nothing"), Height: 1000})
	w.follow("invented", 2)
	w.follow("-", 2)
	for range 2 {
		w.poll()
		expectTexts(t, w.screen(100, 30).text(), "■■■■■■ 7 ■■■■■■ (7)", "node3 last heard at 10")
		w.reopenLab()
	}
}

func TestLabWaitsForSilentNodeAsLongAsViewpointDoes(t *testing.T) {
	w := story(t, true, 3, calm)
	w.follow("-", 2)
	w.pay("tx", "node1", "node3", "coin", 5, 0, 1)
	w.mine(6, "tx", 0, 1)
	w.poll()
	expectTexts(t, w.screen(100, 30).text(), "■■■■■■ 6 ······ (0) not yet")
	w.nodes[2].gone = true
	w.poll()
	expectTexts(t, w.screen(100, 30).text(), "■■■■■■ 6 ······ (0) ✓ confirmed")
}

func TestLabNamesSilentNodesAndTheirRemedy(t *testing.T) {
	for _, c := range []struct {
		silent       []int
		down, paused string
		want         string
	}{
		{[]int{2}, "node3", "", "node3 is not running: run `cairn lab start node3 --dir"},
		{[]int{0}, "", "node1", "node1 is paused: run `cairn lab resume node1 --dir"},
		{[]int{2}, "", "", "node3 does not answer: run `cairn lab status --dir"},
		{[]int{1, 2}, "node2 node3", "", "node2 and node3 are not running: run `cairn lab start node2 node3 --dir"},
		{[]int{1, 2}, "node3", "node2", "node3 is not running and node2 is paused: run `cairn lab start node3 --dir"},
	} {
		for chapter := range healed + 1 {
			w := story(t, true, 3, chapter)
			w.follow("-", c.silent...)
			w.lab.Faults.Down = strings.Fields(c.down)
			w.lab.Faults.Paused = strings.Fields(c.paused)
			w.poll()
			text := w.screen(80, 24).text()
			expectTexts(t, text, c.want)
			if strings.Contains(text, "Press d") {
				t.Errorf("the screen suggests a double spend:\n%s", text)
			}
		}
	}
}

func TestLabBlamesSilentNodeOnlyIfItHoldsUpPayment(t *testing.T) {
	w := story(t, true, 3, calm)
	expectStart := func(want string) {
		t.Helper()
		if got := w.poll().Absence; !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
	w.follow("-", 2)
	w.pay("tx", "node1", "node3", "coin", 5, 0, 1)
	w.mine(5, "tx", 0, 1)
	expectStart("node3 does not answer")
	w.mine(1, "", 0, 1)
	expectStart("A payment waits because node3 does not answer")
	w.nodes[2].gone = true
	expectStart("node3 does not answer")
}

func TestWithRunningNodesFirstKeepsOriginal(t *testing.T) {
	l := &lab.Lab{Nodes: []lab.Node{{Name: "ann"}, {Name: "ben"}, {Name: "cat"}}}
	got := withRunningNodesFirst(l, &lab.State{Down: []string{"ann"}, Paused: []string{"ben"}}).Names()
	if !slices.Equal(got, []string{"cat", "ann", "ben"}) || l.Nodes[0].Name != "ann" {
		t.Errorf("%v, from %v", got, l.Names())
	}
}

// The viewpoint has dismissed node3, which nevertheless answers with the rival.
func TestLabConfirmsNothingThatAnAnsweringNodeLacks(t *testing.T) {
	w := story(t, true, 3, split)
	w.nodes[2].gone = true
	if v := w.poll().tx(cmdtest.ID("near")).Verdict; v.Outcome != verdict.NotYet {
		t.Errorf("%+v", v)
	}
}

func TestLabMarksPaymentFinalOnEachNodeByItsOwnVotes(t *testing.T) {
	w := story(t, true, 3, calm)
	w.nodes[0].final, w.nodes[1].final, w.nodes[2].final = new(uint64(4)), new(uint64(3)), new(uint64(9))
	if c := w.poll().Txs[0].Cells; !c[0].Final || c[1].Final || !c[2].Final {
		t.Errorf("the payment is in block 4: %+v", c)
	}
}

// The viewpoint answers about a payment after it has reported its tip, and may have changed branches in between.
func TestLabTakesNoFinalityFromAnotherBranch(t *testing.T) {
	w := story(t, true, 3, split)
	w.nodes[0].Answer("getconvergence", rpc.ConvergenceInfo{
		Agreement: rpc.Agreement{Self: rpc.Opinion{Depth: new(int64(converge.Off))}, Basis: &rpc.Basis{Final: true}},
	})
	if v := w.poll().tx(cmdtest.ID("near")).Verdict; v.Outcome != verdict.NotYet {
		t.Errorf("%+v", v)
	}
}

func TestLabShowsDepthOfNamedBlock(t *testing.T) {
	w := story(t, true, 3, split)
	w.source.(*labSource).payments = newPaymentList([]chain.Hash{w.nodes[2].tip.ID}, maxShown)
	if c := w.poll().Txs[0].Cells; c[0].Depth.N != converge.Off || c[2].Depth.N != 1 {
		t.Errorf("%+v", c)
	}
}

func TestLabShowsGuestOnSideOfItsPeer(t *testing.T) {
	w := story(t, true, 3, split)
	w.lab.Guests = []lab.Guest{{Name: "ada", Via: "node3", Tips: []rpc.TimelineBlock{*w.nodes[2].tip}}}
	s := w.poll()
	if far := s.tx(cmdtest.ID("far")); !slices.Equal(s.Sides[1], []int{2, 3}) || far.Cells[3].Depth.N != 2 || len(far.Facts.Nodes) != 3 {
		t.Errorf("sides %v, %+v", s.Sides, far)
	}
	if event := cutEvent(s, 3); event != "heal" {
		t.Errorf("the key c on the guest: %q", event)
	}
}

// A poll without news asks for no depth and no transaction.
func TestLabAsksForEachDepthOnce(t *testing.T) {
	w := story(t, true, 3, healed)
	calls := func() (n int) {
		for _, node := range w.nodes {
			n += node.Count("getdepths") + node.Count("getrawtransaction") + node.Count("getchaintips")
		}
		return n
	}
	w.poll()
	before := calls()
	w.poll()
	if calls() != before {
		t.Errorf("%d more calls", calls()-before)
	}
}

func TestLabKeysApplyEvents(t *testing.T) {
	const twice = "node1 pays node2 9 as P; node1 pays node3 9 with the coin of P via node3"
	for _, c := range []struct {
		nodes, chapter int
		keys, want     string
	}{
		{3, calm, "c", "cut node1"},
		{3, calm, "3 c", "cut node3"},
		{3, calm, "tab down c", "cut node2"},
		{3, split, "3 c", "heal"},
		{3, split, "h", "heal"},
		{3, calm, "p", "pay"},
		{3, calm, "d", "cut node3; " + twice},
		{3, split, "d", twice},
		{2, calm, "d", "cut node2; node1 pays node2 9 as P; node1 pays node2 9 with the coin of P via node2"},
		{1, calm, "d", ""},
	} {
		s := story(t, true, c.nodes, c.chapter).screen(80, 24)
		var events []string
		apply := func(event string) error {
			events = append(events, paymentName.ReplaceAllString(event, "P"))
			return nil
		}
		s.lab = &controls{apply: apply, pay: func() error { return apply("pay") }}
		s.Update(press(s, strings.Fields(c.keys)...)())
		if got := strings.Join(events, "; "); got != c.want || (s.note == "") != (c.want != "") {
			t.Errorf("%q: %q with the note %q, want %q", c.keys, got, s.note, c.want)
		}
	}
}

func TestLabScreenPaysWhenItOpens(t *testing.T) {
	s := story(t, true, 3, calm).screen(80, 24)
	s.payAtOnce, s.lab.pay = true, func() error { return errors.New("it has paid") }
	for _, cmd := range s.Init()().(tea.BatchMsg) {
		s.Update(cmd())
	}
	if s.note != "it has paid" {
		t.Errorf("%q", s.note)
	}
}

var paymentName = regexp.MustCompile(`P\d+`)

// A node that accepts calls but does not answer does not delay the others.
func TestPollSkipsUnresponsiveNode(t *testing.T) {
	silent, well := cmdtest.NewFakeNode(t), cmdtest.NewFakeNode(t)
	asked := make(chan struct{})
	silent.Answers["getstatus"] = func([]json.RawMessage) any { <-asked; return cmdtest.HangUp }
	well.Answers["getstatus"] = func([]json.RawMessage) any { close(asked); return rpc.Status{Height: 41} }
	s := labview.NewPoller(cmdtest.Lab(t, silent, well)).Poll(t.Context())
	if strings.HasPrefix(s[0].Trouble, "no answer within") || s[1].Trouble != "" || s[1].Height != 41 {
		t.Errorf("%+v", s)
	}

	defer func(before time.Duration) { nodeclient.NodeTimeout = before }(nodeclient.NodeTimeout)
	nodeclient.NodeTimeout = 100 * time.Millisecond
	silent = cmdtest.NewFakeNode(t)
	silent.Answers["getstatus"] = func([]json.RawMessage) any { <-t.Context().Done(); return cmdtest.HangUp }
	if s := labview.NewPoller(cmdtest.Lab(t, silent)).Poll(t.Context()); s[0].Trouble != "no answer within 100ms" {
		t.Errorf("%+v", s)
	}
}
