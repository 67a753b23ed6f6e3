package tui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/converge"
	"cairn/converge/stall"
	"cairn/converge/verdict"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func golden(t *testing.T, name string, s *screen) {
	t.Helper()
	checkFits(t, s)
	testfile.Golden(t, filepath.Join("testdata", "screens", name+".txt"), s.text(),
		"update it with go test -update. The screen is now\n"+s.text())
}

// press sends keys to the screen. It returns the command of the last one, which it does not run.
func press(s *screen, keys ...string) (last tea.Cmd) {
	for _, k := range keys {
		last = s.handleKey(k)
		s.looking = false
	}
	return last
}

func TestScreenMatchesGoldenFiles(t *testing.T) {
	small, usual, large := [2]int{60, 15}, [2]int{80, 24}, [2]int{200, 50}
	for name, c := range map[string]struct {
		lab            bool
		nodes, chapter int
		keys           []string
		sizes          [][2]int
	}{
		"lab_calm":     {true, 3, calm, nil, [][2]int{usual}},
		"lab_split":    {true, 3, split, nil, [][2]int{small, usual, {100, 36}, large}},
		"lab_healed":   {true, 3, healed, nil, [][2]int{usual}},
		"lab_16_split": {true, 16, split, nil, [][2]int{small, usual}},
		"lab_64_split": {true, 64, split, nil, [][2]int{usual, large}},
		"lab_nodes":    {true, 3, split, []string{"tab"}, [][2]int{usual}},
		"lab_balances": {true, 3, split, []string{"b"}, [][2]int{usual}},
		"node_alone":   {false, 1, calm, nil, [][2]int{usual}},
		"node_healed":  {false, 3, healed, nil, [][2]int{usual}},
		"node_details": {false, 3, healed, []string{"home", "down", "enter"}, [][2]int{usual}},
		"node_help":    {false, 3, calm, []string{"?"}, [][2]int{{60, 42}}},
	} {
		w := story(t, c.lab, c.nodes, c.chapter)
		for _, size := range c.sizes {
			s := w.screen(size[0], size[1])
			press(s, c.keys...)
			golden(t, fmt.Sprintf("%s_%dx%d", name, size[0], size[1]), s)
		}
	}
}

func TestScreenChartsBlockUntilThereIsPayment(t *testing.T) {
	w := newWorld(t, false, "ann", "ben", "cat")
	w.follow("g", 0, 1, 2)
	w.poll()
	checkFits(t, w.screen(80, 24))
	w.mine(12, "", 0, 1, 2)
	w.follow("-", 2)
	w.mine(4, "", 0, 1)
	w.grow("15 bad")
	w.poll()
	golden(t, "node_no_payment_80x24", w.screen(80, 24))
}

// checkFits fails the test unless the screen has exactly its size.
func checkFits(t *testing.T, s *screen) {
	t.Helper()
	text := s.render()
	if s.width <= 0 || s.height <= 0 {
		if text != "" {
			t.Fatalf("%d×%d: %q", s.width, s.height, text)
		}
		return
	}
	lines := strings.Split(text, "\n")
	if len(lines) != s.height || slices.ContainsFunc(lines, func(line string) bool { return columns(line) > s.width }) {
		t.Fatalf("%d×%d:\n%s", s.width, s.height, text)
	}
}

func TestScreenFitsEveryTerminal(t *testing.T) {
	testenv.SkipIfShort(t)
	w := story(t, true, 5, split)
	for _, keys := range [][]string{nil, {"enter"}, {"?"}, {"b"}, {"tab", "G"}, {"tab", "tab", "G"}, {"space", "right", "right", "end"}} {
		for _, width := range []int{0, 1, 2, 7, 20, 33, 36, 39, 41, 60, 129, 130} {
			for _, height := range []int{0, 1, 2, 3, 5, 9, 12, 23, 37} {
				s := w.screen(width, height)
				press(s, keys...)
				checkFits(t, s)
			}
		}
	}
}

// From 60 × 15 on, the screen has the whole sentence, each side's depths with the verdict, the chart, and the key to
// quit.
func TestScreenNeverCutsOffEssentials(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, nodes := range []int{2, 3, 16} {
		for _, chapter := range []int{split, healed} {
			w := story(t, true, nodes, chapter)
			for _, size := range [][2]int{{60, 15}, {66, 19}, {80, 24}, {131, 22}, {200, 50}} {
				s := w.screen(size[0], size[1])
				text := strings.Join(strings.Fields(s.text()), " ")
				wanted := []string{s.now.Headline.Text, "9,000 CRN", "× excluded", "╌╌╌", "q quit", "× ruled out"}
				if chapter == split {
					wanted = append(wanted[:5], "■■···· 2", "not yet")
				}
				if slices.ContainsFunc(wanted, func(want string) bool { return !strings.Contains(text, want) }) {
					t.Errorf("want %q:\n%s", wanted, s.text())
				}
			}
		}
	}
}

func TestBarNeverCutsOffDepth(t *testing.T) {
	for _, c := range []cell{{}, {Final: true}, {Row: converge.Row{Fresh: true}}, {Final: true, Row: converge.Row{Fresh: true}}} {
		c.Depth = converge.Depth{N: 123456, Known: true}
		if bar := c.bar(narrowCell); columns(bar) > narrowCell || strings.Contains(bar, "1") && !strings.Contains(bar, "123456") {
			t.Error(bar)
		}
	}
}

func TestScreenSurvivesFalseHeights(t *testing.T) {
	w := newWorld(t, false, "ann", "ben", "cat")
	w.grow("g 1 2")
	for name, prev := range map[string]string{"on ours": "2", "on nothing": "unknown"} {
		b := &block{ID: cmdtest.ID(name), Prev: cmdtest.ID(prev), Height: math.MaxInt64}
		w.tree.blocks[b.ID], w.tree.order = b, append(w.tree.order, b)
	}
	w.follow("2", 0)
	w.follow("on ours", 1)
	w.follow("on nothing", 2)
	if s := w.poll(); s.Nodes[1].Tip.Height != 3 {
		t.Errorf("%+v", s.Nodes[1].Tip)
	}
	checkFits(t, w.screen(80, 24))
}

func TestScreenDrawsMoreTipsThanFit(t *testing.T) {
	w := story(t, true, 9, split)
	for i := range 8 {
		w.mine(3, "", []int{0, 1, 2, 3, 4, 5, 6, 7}[i:]...)
	}
	w.poll()
	for width := 30; width < 90; width += 3 {
		checkFits(t, w.screen(width, 30))
	}
}

func TestScreenReportsNewsButNoOrdinaryBlock(t *testing.T) {
	var got []string
	for _, e := range slices.Backward(story(t, true, 3, healed).screen(80, 24).events) {
		got = append(got, e.Text)
	}
	testfile.Golden(t, filepath.Join("testdata", "screens", "events.txt"), strings.Join(got, "\n")+"\n", "update it with go test -update")
}

func TestScreenShowsNoRiskThatVerdictDoubts(t *testing.T) {
	s := story(t, false, 3, calm).screen(80, 24)
	tx := &s.now.Txs[0]
	tx.Facts.Basis = rpc.Basis{Final: true, Halted: true}
	tx.Verdict = verdict.Of(tx.Facts, verdict.Usual)
	main := s.text()
	press(s, "enter")
	if !strings.Contains(main, "risk unknown") || !strings.Contains(s.text(), "two conflicting blocks are final") {
		t.Errorf("%s%s", main, s.text())
	}
}

func TestScreenEscapesTextOfPeers(t *testing.T) {
	w := newWorld(t, false, "ann", cmdtest.Hostile)
	w.follow("g", 0, 1)
	w.pay("tx", cmdtest.Hostile, cmdtest.Hostile+"2", "coin", 1, 0).MemoText = cmdtest.Hostile
	w.poll()
	for _, keys := range [][]string{nil, {"enter"}} {
		s := w.screen(200, 50)
		press(s, keys...)
		if text := s.text(); strings.ContainsAny(text, "\x1b\u202e") || !strings.Contains(text, `\x1b[2J`) {
			t.Errorf("%q", text)
		}
	}
}

func TestScreenWrapsIDOnNarrowTerminal(t *testing.T) {
	s := story(t, false, 3, healed).screen(60, 40)
	press(s, "enter")
	text := strings.Join(strings.Fields(s.text()), "")
	if !strings.Contains(text, cmdtest.ID("far").String()) || !strings.Contains(text, cmdtest.ID("near").String()) {
		t.Error(s.text())
	}
}

func TestScreenShowsNoRiskWithExponent(t *testing.T) {
	w := story(t, false, 2, calm)
	w.mine(40, "", 0, 1)
	w.poll()
	s := w.screen(80, 24)
	press(s, "enter")
	if text := s.text(); strings.Contains(text, "e-") || !strings.Contains(text, "<0.001 % by an attacker") {
		t.Error(text)
	}
}

func TestScreenShowsOneHeadlineAndOneNoteWhenSwitchedOff(t *testing.T) {
	w := newWorld(t, false, "ann", "ben")
	w.follow("g", 0, 1)
	w.mine(3, "", 0, 1)
	w.nodes[0].off, w.nodes[0].stall = true, &rpc.Stall{Code: stall.NetworkOff, Text: "the network is off: run `cairn peers on`"}
	w.follow("-", 1)
	w.pay("tx", "ann", "ben", "coin", 5, 0)
	w.mine(7, "tx", 0)
	w.now = w.now.Add(40 * time.Second)
	w.poll()
	golden(t, "node_off_80x24", w.screen(80, 24))
}

func TestScreenShowsWholeCauseOfUsersPaymentOnly(t *testing.T) {
	for payer, shown := range map[string]bool{rpc.OwnLabel: true, "dan": false} {
		w := newWorld(t, false, "ann")
		w.follow("g", 0)
		tx := w.pay("tx", payer, "ben", "coin", 5, 0)
		tx.stall = &rpc.Stall{Text: strings.Repeat("its fee is too low, ", 5) + "so run `cairn bump " + tx.ID.String() + "`"}
		w.poll()
		text := w.screen(60, 15).text()
		if strings.Contains(strings.Join(strings.Fields(text), ""), tx.ID.String()) != shown {
			t.Errorf("a payment by %s:\n%s", payer, text)
		}
	}
}

func TestScreenRepeatsSyncOnlyIfItLacksSource(t *testing.T) {
	s := story(t, false, 3, calm).screen(80, 24)
	s.now.Status.Sync = &rpc.Sync{Phase: "blocks", Height: 10, Target: 900}
	syncing := stall.Conditions{Sync: s.now.Status.Sync.String(), SyncTime: 60, Downloading: true}
	for otherPeers, want := range []bool{true, false} {
		s.now.Stall = stall.Of(stall.Facts{Ignored: otherPeers, Conditions: syncing})
		if note := s.mainNote(); (note != "") != want {
			t.Errorf("the note for %q is %q", s.now.Stall.Text, note)
		}
	}
}

func TestScreenSaysWhenTimesOfPaymentStart(t *testing.T) {
	s := story(t, false, 3, healed).screen(80, 40)
	press(s, "home", "enter")
	s.selectedTx().Knowledge.Reached = []rpc.Milestone{{Depth: 1, All: new(rpc.Seconds(time.Second))}}
	if text := s.text(); !strings.Contains(text, "since node1 first saw it") || !strings.Contains(text, "on all nodes after 1.0 s") {
		t.Error(text)
	}
}

func TestScreenRespondsToKeyPresses(t *testing.T) {
	w := story(t, false, 3, healed)
	s := w.screen(80, 24)
	s.Update(press(s, "home")())
	s.Update(press(s, "j", "down", "k")())
	if s.selectedTx().ID != cmdtest.ID("near") || s.now.Chart.ID != cmdtest.ID("near") {
		t.Errorf("cursor %d, chart of %v", s.cursor, s.now.Chart.ID)
	}
	w.pay("newest", "node2", "node3", "third coin", 1, 0)
	s.Update(s.pollNow()())
	if s.selectedTx().ID != cmdtest.ID("near") || s.cursor != 2 {
		t.Errorf("after a new payment, the cursor is on row %d", s.cursor)
	}
	press(s, "enter")
	if !strings.Contains(s.text(), cmdtest.ID("near").String()) {
		t.Error("enter does not show the details")
	}
	press(s, "esc", "?", "G")
	if !strings.Contains(s.text(), s.now.Link) {
		t.Error("the help does not contain the link for a browser")
	}
	press(s, "?", "home")
	if s.page != mainPage || s.cursor != 0 {
		t.Errorf("page %d, cursor %d", s.page, s.cursor)
	}
	press(s, "tab", "tab", "end")
	if !strings.Contains(s.text(), s.events[len(s.events)-1].Text) {
		t.Errorf("the first event is not shown:\n%s", s.text())
	}
	for _, k := range []string{"q", "ctrl+c", "esc"} {
		if _, quits := press(s, k)().(tea.QuitMsg); !quits {
			t.Errorf("%s does not quit", k)
		}
	}
	s.endsLab = true
	if press(s, "b", "esc", "esc") != nil || s.page != mainPage {
		t.Errorf("esc does more than return to the main page of a lab, page %d", s.page)
	}
	none := &screen{width: 80, height: 24}
	press(none, "enter", "down", "right", "G", "tab", "o", "d")
	checkFits(t, none)
}

// fakeSource is a sceneSource that the test controls.
type fakeSource func() (*scene, error)

func (s fakeSource) next(context.Context, choice) (*scene, error) { return s() }

func TestScreenPollsNeverOverlap(t *testing.T) {
	looks := 0
	s := story(t, false, 3, calm).screen(80, 24)
	s.source = fakeSource(func() (*scene, error) { looks++; return s.now, nil })
	look := s.Init()
	if look == nil || s.pollNow() != nil {
		t.Fatal("a second poll started during the first")
	}
	s.handleKey("space")
	if s.handleKey("space") != nil {
		t.Error("resuming started a second poll")
	}
	if _, tick := s.Update(look()); tick == nil || looks != 1 {
		t.Fatalf("%d polls, and no next one", looks)
	}
	due := tickMsg(s.ticket)
	s.handleKey("space")
	if _, cmd := s.Update(due); cmd != nil {
		t.Error("polled while paused")
	}
	again := s.handleKey("space")
	if again == nil {
		t.Fatal("did not poll after resuming")
	}
	s.Update(again())
	if _, cmd := s.Update(due); cmd != nil {
		t.Error("an outdated tick started a poll")
	}
	if _, cmd := s.Update(tickMsg(s.ticket)); cmd == nil {
		t.Error("the latest tick did not start a poll")
	}
}

func TestScreenShowsErrorUntilNodeAnswers(t *testing.T) {
	s := story(t, false, 3, calm).screen(80, 24)
	before := s.now
	s.Update(lookedMsg{err: errors.New("no node\x1b[2J answers"), at: before.At})
	if text := s.text(); !strings.Contains(text, `no node\x1b[2J answers`) || s.now != before || !strings.Contains(text, "q quit") {
		t.Errorf("%s", text)
	}
	s.Update(lookedMsg{scene: before, at: before.At})
	if s.lastError != "" || !strings.Contains(s.events[0].Text, "answers again") {
		t.Errorf("%q, %v", s.lastError, s.events[0])
	}
}

func TestScreenShowsWholeErrorOfKeyBesideKeysUntilItExpires(t *testing.T) {
	const long = "not enough coins: 0.00000000 CRN can be spent, but 1.00000184 CRN are needed with the fee"
	s := story(t, true, 3, calm).screen(80, 24)
	s.Update(didMsg{errors.New("earlier")})
	earlier := expiredMsg(s.notes)
	s.Update(didMsg{errors.New(long)})
	s.Update(earlier)
	if text := strings.Join(strings.Fields(s.text()), " "); !strings.Contains(text, long) || !strings.Contains(text, "q quit") {
		t.Error(s.text())
	}
	s.Update(expiredMsg(s.notes))
	if strings.Contains(s.text(), "not enough") {
		t.Error(s.text())
	}
}

func TestScreenClosesAtRequestedConfirmationDepth(t *testing.T) {
	for chapter, want := range []string{calm: "<nil>", split: "interrupted before", healed: "may have paid the recipient"} {
		var keys io.Reader
		if chapter == split {
			keys = strings.NewReader("q")
		}
		out, kept, err := story(t, true, 3, chapter).watchUntil(2, keys, tea.WithEnvironment([]string{"TERM=xterm"}))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("chapter %d: %v, want %v", chapter, err, want)
		}
		if chapter != split && !strings.Contains(out, "PAYMENTS") { // the key may close the screen before its first poll
			t.Errorf("chapter %d: the screen shows %q", chapter, out)
		}
		if strings.Contains(kept, "node1 → node2") != (chapter != split) {
			t.Errorf("chapter %d: the terminal keeps %q", chapter, kept)
		}
	}
}

func TestScreenHasNoColoursWithAnyValueOfNoColor(t *testing.T) {
	colour := regexp.MustCompile(`\x1b\[(\d+;)*[349][0-8][;m]`)
	t.Setenv("TERM", "xterm-256color")
	t.Setenv("TTY_FORCE", "1") // lets Bubble Tea treat the buffer as a terminal
	for _, value := range []string{"", "1", "yes", "0"} {
		t.Setenv("NO_COLOR", value)
		out, _, err := story(t, true, 3, calm).watchUntil(2, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := colour.FindString(out); (got != "") != (value == "") {
			t.Errorf("NO_COLOR=%s: the first colour is %q", value, got)
		}
	}
}

// A restarted node may have another port, and has forgotten its timeline.
func TestNodeSourceContinuesAfterNodeRestart(t *testing.T) {
	w := story(t, false, 2, calm)
	w.follow("-", 0)
	if _, err := w.source.next(t.Context(), choice{}); err == nil {
		t.Fatal("no error although the node is down")
	}
	again := newWorld(t, false, "node1", "node2")
	again.now = w.now.Add(time.Minute)
	again.nodes[0].Answer("getblockheader", rpc.Errorf(rpc.NotFound, "Block not found"))
	again.grow("g x1 x2")
	again.follow("x2", 0, 1)
	source := w.source.(*nodeSource)
	source.dial, source.now = again.source.(*nodeSource).dial, again.source.(*nodeSource).now
	source.timeline.feedOf("self").cursor = "" // a real node does not recognise the cursor
	if s := w.poll(); s.tip().Height != 2 || len(s.Txs) != 0 {
		t.Errorf("%+v", s)
	}
}

func TestTimelineCorrectsWrongClock(t *testing.T) {
	asked := time.UnixMilli(1e12)
	for _, c := range []struct{ ahead, readAfter, answeredAfter time.Duration }{
		{40 * time.Second, 0, 0},
		{-40 * time.Second, time.Second, 2 * time.Second},
		{0, 0, 3 * time.Second},
		{0, 3 * time.Second, 3 * time.Second},
	} {
		moved, line := asked.Add(-time.Second), newTimeline()
		line.add("ann", &rpc.Timeline{
			Now: asked.Add(c.readAfter + c.ahead).UnixMilli(), Blocks: []block{{Height: 7}},
			Moves: []rpc.TimelineMove{{moved.Add(c.ahead).UnixMilli(), 0, 0}},
		}, roundTrip{asked, asked.Add(c.answeredAfter)}, false)
		if got := line.moves["ann"][0].at; !got.Equal(moved) {
			t.Errorf("%+v: the move is shifted by %v", c, got.Sub(moved))
		}
	}
}

func TestUnknownIDIsNotBlamedOnUserWhileNodeCatchesUp(t *testing.T) {
	w := story(t, false, 2, calm)
	source := w.source.(*nodeSource)
	source.payments, w.polled = newPaymentList([]chain.Hash{cmdtest.ID("unseen")}, maxShown), nil
	w.poll()
	s := w.screen(80, 24)
	for says, sync := range map[string]*rpc.Sync{
		"does not know it: check the id":          nil,
		"does not know it yet: it is catching up": {Phase: "blocks", Height: 10, Target: 900},
	} {
		s.now.Status.Sync = sync
		var lines strings.Builder
		r := reporter{source: source}
		r.changeOf(s.now, nil).print(&lines, func(id string) string { return id })
		for _, text := range []string{s.text(), lines.String()} {
			if !strings.Contains(text, says) {
				t.Errorf("%q is missing:\n%s", says, text)
			}
		}
	}
}

func TestFirstSentencesNeverEndsWithinSentence(t *testing.T) {
	const text = "ann gave up 2 blocks. Both nodes agree."
	for width, want := range map[int]string{39: text, 38: "ann gave up 2 blocks.", 5: "ann gave up 2 blocks."} {
		if got := firstSentences(text, width); got != want {
			t.Errorf("%d columns: %q, want %q", width, got, want)
		}
	}
}

func TestTruncationToWidthDropsWholeWords(t *testing.T) {
	const note = "cut off, 333 kH/s, 12 found"
	for width, want := range map[int]string{80: note, 27: note, 26: "cut off, 333 kH/s", 12: "cut off", 3: "cut off"} {
		if got := fitting(note, width); got != want {
			t.Errorf("%d columns: %q, want %q", width, got, want)
		}
	}
}
