package tui

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/internal/testfile"
	"cairn/rpc"
)

// noon is the time of the first scene in these tests.
var noon = time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)

// parseTree creates a fork tree. Each line is a branch, starting with the block from which it forks; blocks are ten
// seconds apart. The first line is the best chain.
func parseTree(lines ...string) forkTree {
	t := forkTree{Blocks: map[chain.Hash]treeBlock{}}
	for i, line := range lines {
		names := strings.Fields(line)
		status := "valid-headers"
		if i == 0 {
			status = "active"
			t.Blocks[cmdtest.ID(names[0])] = treeBlock{Height: 100, Time: 1_800_000_000}
		}
		if word, is := strings.CutPrefix(names[len(names)-1], "!"); is {
			status, names = word, names[:len(names)-1]
		}
		for j, name := range names[1:] {
			prev := cmdtest.ID(names[j])
			below := t.Blocks[prev]
			t.Blocks[cmdtest.ID(name)] = treeBlock{&prev, below.Height + 1, below.Time + 10}
		}
		end := cmdtest.ID(names[len(names)-1])
		t.Ends = append(t.Ends, treeEnd{end, status})
		if i == 0 {
			t.Best = end
		}
	}
	return t
}

// newScene creates a scene from the tree, the tip of each node ("-" if unknown), and the depths of transactions on
// each node, in the notation of cmdtest.Agreement.
func newScene(at time.Duration, t forkTree, on string, txs ...string) *scene {
	s := &scene{
		At: noon.Add(at), Network: "dev", Tip: t.Best, Height: t.Blocks[t.Best].Height, Headers: t.Blocks[t.Best].Height,
		Waiting: 1, Hashrate: 333_400, NetRate: 1.2e6, Difficulty: 0.00036, Found: 5, Expected: 4.6, Spacing: 10 * time.Second,
		Reorgs: rpc.Reorgs{Count: 1, Deepest: 2}, Tree: t,
	}
	for i, name := range strings.Fields(on) {
		n := sceneNode{Key: "12D3KooWpeer" + string(rune('A'+i)), Height: t.Blocks[cmdtest.ID(name)].Height, Note: "cairn/1.0"}
		n.Name = cmdutil.ShortPeer(n.Key)
		if i == 0 {
			n.Name = "this node"
		} else {
			n.Age = time.Duration(i) * 1100 * time.Millisecond
		}
		if name != "-" {
			n.Tip = new(cmdtest.ID(name))
		}
		s.Nodes = append(s.Nodes, n)
	}
	for _, words := range txs {
		name, depths, _ := strings.Cut(words, ": ")
		a := cmdtest.Agreement(depths)
		tx := sceneTx{ID: cmdtest.ID(name), Depths: query.CountedRows(a), Facts: a.Facts(cmdutil.ShortPeer)}
		if strings.HasPrefix(depths, "-") {
			tx.Reason, tx.Conflict = "a block confirms another spend of one of its coins", new(cmdtest.ID("rival"))
		}
		s.Txs = append(s.Txs, tx)
	}
	return s
}

// healedScreen is the state in most tests: there were two branches, and the longer one has won.
func healedScreen(width, height int) *screen {
	s := &screen{title: "watch", width: width, height: height}
	s.setSceneAndLogChanges(newScene(0, parseTree("r 1 2 3 4 5 6 7 8 9 a10 a11"), "a11 9 - a11",
		"old: 7 5 ? 7", "paid: 2 0 ? 2"))
	s.setSceneAndLogChanges(newScene(2*time.Second, parseTree("r 1 2 3 4 5 6 7 8 9 a10 a11", "9 b10 b11 b12"), "a11 b12 - a11",
		"new: 0 0 ? 0", "old: 7 8 ? 7", "paid: 2 0 ? 2"))
	s.setSceneAndLogChanges(newScene(4500*time.Millisecond,
		parseTree("r 1 2 3 4 5 6 7 8 9 b10 b11 b12 b13", "9 a10 a11", "a10 c11 !headers-only"),
		"b13 b13 - a11",
		"new: 0 0 ? 0", "old: 9 9 ? 7", "paid: -1 -1 ? 2", "late: 1 1 !3 0"))
	s.setSceneAndLogChanges(newScene(9*time.Second,
		parseTree("r 1 2 3 4 5 6 7 8 9 b10 b11 b12 b13 b14", "9 a10 a11", "a10 c11 !headers-only", "7 x8 !invalid"), "b14 b13 b14 b14",
		"new: 1 0 1 1", "old: 10 9 10 10", "paid: -1 -1 -1 -1", "late: 3 2 !3 3"))
	return s
}

var sgr = regexp.MustCompile("\x1b\\[[0-9;]*m")

// stripColours returns a screen without colours.
func stripColours(s string) string { return sgr.ReplaceAllString(s, "") }

func TestScreenShowsUnknownRiskOfFinalPaymentAfterHalt(t *testing.T) {
	s := healedScreen(160, 50)
	next := newScene(10*time.Second, s.now.Tree, "b14 b13 b14 b14", "old: 10 9 10 10")
	next.Txs[0].Facts.Basis = rpc.Basis{Final: true, Halted: true}
	s.setSceneAndLogChanges(next)
	row, details := s.formatTxDepthRow(0, grid{shares: query.Adversaries[:]}), strings.Join(s.riskLines(&s.now.Txs[0]), "\n")
	if !strings.Contains(row, query.UnknownRisk) || !strings.Contains(details, "two conflicting blocks are final") {
		t.Errorf("%s\n%s", row, details)
	}
}

func TestScreenMatchesGoldenFiles(t *testing.T) {
	for name, prepare := range map[string]func(*screen){
		"main":  func(*screen) {},
		"tx":    func(s *screen) { press(s, "down", "down", "enter") },
		"help":  func(s *screen) { press(s, "?") },
		"pause": func(s *screen) { press(s, "p", "tab", "tab", "down") },
		"trouble": func(s *screen) {
			s.Update(lookedMsg{err: errors.New("no node answers"), at: noon.Add(10 * time.Second)})
			s.Update(lookedMsg{err: errors.New("no node answers"), at: noon.Add(15 * time.Second)})
		},
		"final": func(s *screen) {
			next := newScene(10*time.Second, s.now.Tree, "b14 b13 b14 b14", "new: 1 0 1 1", "old: 10 9 10 10")
			next.FinalityInfo = rpc.FinalityInfo{FinalHeight: new(uint64(111)), FinalityNote: "finality is stalled: 2 of 4 votes, 3 needed"}
			next.Txs[1].FinalOn, next.Txs[1].Facts.Final = []string{next.Nodes[0].Key}, true
			s.setSceneAndLogChanges(next)
		},
		"many": func(s *screen) {
			s.setSceneAndLogChanges(newScene(10*time.Second, s.now.Tree, "b14"+strings.Repeat(" b14 b13 a11 -", 5),
				"wide: 3"+strings.Repeat(" 3 2 -1 ?", 5)))
			press(s, "right", "right")
		},
	} {
		for _, size := range [][2]int{{80, 24}, {160, 50}} {
			s := healedScreen(size[0], size[1])
			prepare(s)
			golden(t, fmt.Sprintf("%s_%dx%d.txt", name, size[0], size[1]), stripColours(s.render()))
		}
	}
}

func golden(t *testing.T, name, got string) {
	t.Helper()
	var trimmed strings.Builder
	for line := range strings.Lines(got + "\n") {
		trimmed.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	path := filepath.Join("testdata", "watch", name)
	testfile.Golden(t, path, trimmed.String(), "update it with go test -update. The screen is now\n"+trimmed.String())
}

// press sends keys to the screen.
func press(s *screen, keys ...string) (last tea.Cmd) {
	for _, k := range keys {
		last = s.handleKey(k)
	}
	return last
}

func TestScreenUsesExpectedColours(t *testing.T) {
	s := healedScreen(160, 50)
	colourful := s.render()
	s.setSceneAndLogChanges(newScene(10*time.Second, s.now.Tree, "b14 b14", "late: 3 3"))
	colourful += s.render()
	for _, want := range []string{
		goodStyle.paint(right("10", depthWidth)), fairStyle.paint(right("3", depthWidth)), warnStyle.paint(right("1", depthWidth)),
		badStyle.paint(right("-1", depthWidth)), goodStyle.paint(left("same", 11)),
	} {
		if want == stripColours(want) || !strings.Contains(colourful, want) {
			t.Errorf("no text is coloured as %q", want)
		}
	}
}

// checkFits fails the test if the screen exceeds its size.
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
	if len(lines) != s.height {
		t.Fatalf("%d×%d: %d lines", s.width, s.height, len(lines))
	}
	for _, line := range lines {
		if w := lipgloss.Width(line); w > s.width {
			t.Fatalf("%d×%d: a line of %d columns: %q", s.width, s.height, w, line)
		}
	}
}

func TestScreenFitsSmallTerminals(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for _, keys := range [][]string{nil, {"enter"}, {"?"}, {"tab", "G"}, {"tab", "tab", "G"}, {"p", "right", "right", "end"}} {
		for width := range 90 {
			for _, height := range []int{0, 1, 2, 3, 4, 5, 7, 9, 12, 23, 37} {
				s := healedScreen(width, height)
				press(s, keys...)
				checkFits(t, s)
			}
		}
	}
}

func FuzzScreen(f *testing.F) {
	f.Add(80, 24, 3, 3, "jj\tl?")
	f.Add(160, 50, 20, 24, "\tGp")
	f.Add(1, 1, 1, 0, "e")
	f.Fuzz(func(t *testing.T, width, height, nodes, txs int, keys string) {
		s := &screen{title: "watch", width: width % 400, height: height % 200}
		tree := parseTree("r 1 2 3 a4 a5 a6", "3 b4 b5", "b4 c5 !invalid", "1 d2 d3 d4")
		for i := range 2 {
			on := "a6"
			for n := range nodes % 40 {
				on += " " + []string{"a6", "b5", "-", "d4", "2"}[(n+i)%5]
			}
			var rows []string
			for n := range txs % 40 {
				rows = append(rows, fmt.Sprintf("tx%d: %d 1 ? -1", n+i, n%9-1))
			}
			s.setSceneAndLogChanges(newScene(time.Duration(i)*time.Second, tree, on, rows...))
		}
		for _, r := range keys {
			k := map[rune]string{'\t': "tab", 'e': "enter", ' ': "space", 'u': "pgup", 'd': "pgdown"}[r]
			if k == "" {
				k = string(r)
			}
			s.Update(tea.WindowSizeMsg{Width: s.width, Height: s.height})
			press(s, k)
			checkFits(t, s)
		}
		checkFits(t, s)
	})
}

// Depths that a reorganisation has undone are reported again once they are reached again.
func TestScreenReportsDepthsAgainAfterReorg(t *testing.T) {
	s := &screen{title: "watch", width: 80, height: 24}
	tree := parseTree("r 1 2 3 4 5 6")
	for i, depths := range []string{"0 0", "1 1", "3 3", "0 0", "1 0", "1 1", "1 ?", "3 3"} {
		s.setSceneAndLogChanges(newScene(time.Duration(i)*time.Second, tree, "6 6", "tx: "+depths))
	}
	var got []string
	for _, e := range slices.Backward(s.events) {
		_, words, _ := strings.Cut(e.Text, ": ")
		got = append(got, words)
	}
	want := []string{
		"confirmed in block 106", "depth 1 on 2 of 2 nodes after 1.0 s", "depth 3 on 2 of 2 nodes after 2.0 s",
		"its block was undone, unconfirmed again", "confirmed in block 106", "depth 1 on 2 of 2 nodes after 5.0 s",
		"depth 3 on 2 of 2 nodes after 7.0 s",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestScreenRespondsToKeyPresses(t *testing.T) {
	s := healedScreen(80, 24)
	press(s, "j", "down", "k")
	if s.cursor != 1 || s.selectedTx().ID != cmdtest.ID("old") {
		t.Errorf("cursor %d", s.cursor)
	}
	// The cursor stays on its transaction when rows are inserted above.
	s.setSceneAndLogChanges(newScene(20*time.Second, s.now.Tree, "b14 b14", "newest: 0 0", "new: 1 1", "old: 10 10"))
	if s.selectedTx().ID != cmdtest.ID("old") || s.cursor != 2 {
		t.Errorf("cursor %d", s.cursor)
	}
	press(s, "enter")
	if s.page != txPage || !strings.Contains(s.render(), cmdtest.ID("old").String()) {
		t.Error("enter does not show the details")
	}
	press(s, "esc", "?")
	if s.link = "http://127.0.0.1:1/?token=" + strings.Repeat("f", 48); !strings.Contains(s.render(), s.link) {
		t.Error("the help does not contain the link for a browser")
	}
	press(s, "?", "home")
	if s.page != mainPage || s.cursor != 0 {
		t.Errorf("page %d, cursor %d", s.page, s.cursor)
	}
	press(s, "tab", "tab", "end")
	if s.scroll[eventsPanel] != len(s.events)-1 {
		t.Errorf("scrolled to %d of %d", s.scroll[eventsPanel], len(s.events))
	}
	for _, k := range []string{"q", "ctrl+c", "esc"} {
		if cmd := press(s, k); cmd == nil {
			t.Errorf("%s does not quit", k)
		} else if _, quits := cmd().(tea.QuitMsg); !quits {
			t.Errorf("%s does not quit", k)
		}
	}
	none := &screen{width: 80, height: 24}
	press(none, "enter", "down", "right", "G", "tab")
	checkFits(t, none)
}

// fakeSource is a sceneSource that the test controls.
type fakeSource func(also []chain.Hash) (*scene, error)

func (e fakeSource) next(_ context.Context, also []chain.Hash) (*scene, error) { return e(also) }

func TestScreenPollsNeverOverlap(t *testing.T) {
	looks := 0
	s := healedScreen(80, 24)
	s.ctx, s.source = t.Context(), fakeSource(func([]chain.Hash) (*scene, error) { looks++; return s.now, nil })
	look := s.Init()
	if look == nil || s.pollNow() != nil {
		t.Fatal("a second poll started during the first")
	}
	press(s, "p")
	if cmd := press(s, "p"); cmd != nil {
		t.Error("resuming started a second poll")
	}
	if _, tick := s.Update(look()); tick == nil || looks != 1 {
		t.Fatalf("%d polls, and no next one", looks)
	}
	due := tickMsg(s.ticket)
	press(s, "p")
	if _, cmd := s.Update(due); cmd != nil {
		t.Error("polled while paused")
	}
	again := press(s, "p")
	if again == nil {
		t.Fatal("did not poll after resuming")
	}
	if _, cmd := s.Update(due); cmd != nil {
		t.Error("an outdated tick started a poll")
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
	s := healedScreen(80, 24)
	before := s.now
	s.Update(lookedMsg{err: errors.New("no node\x1b[2J answers"), at: noon})
	text := s.render()
	if !strings.Contains(text, `no node\x1b[2J answers`) || s.now != before || !strings.Contains(s.events[0].Text, "does not answer") {
		t.Errorf("%s", text)
	}
	s.Update(lookedMsg{scene: before, at: noon})
	if s.lastError != "" || !strings.Contains(s.events[0].Text, "answers again") {
		t.Errorf("%q, %v", s.lastError, s.events[0])
	}
}

func TestScreenTracksPaymentsItSends(t *testing.T) {
	s := healedScreen(80, 24)
	var asked [][]chain.Hash
	fail := errors.New("not now")
	s.ctx, s.source = t.Context(), fakeSource(func(also []chain.Hash) (*scene, error) { asked = append(asked, also); return s.now, fail })
	s.pay = func() tea.Msg { return paidMsg{id: cmdtest.ID("first")} }
	cmd := press(s, "p")
	s.Update(cmd())
	look := s.pollNow()
	s.Update(paidMsg{id: cmdtest.ID("second")})
	s.Update(look()) // fails, so the first payment is requested again
	fail = nil
	look = s.pollNow()
	s.Update(paidMsg{id: cmdtest.ID("third")})
	s.Update(look())
	s.Update(s.pollNow()())
	want := [][]chain.Hash{{cmdtest.ID("first")}, {cmdtest.ID("first"), cmdtest.ID("second")}, {cmdtest.ID("third")}}
	if !slices.EqualFunc(asked, want, slices.Equal) || len(s.wanted) != 0 {
		t.Errorf("%v, left %v", asked, s.wanted)
	}
	s.Update(paidMsg{err: errors.New("not enough\x1b[2J coins")})
	if !strings.Contains(stripColours(s.render()), `not enough\x1b[2J coins`) {
		t.Error("the error of the payment is not shown")
	}
}

func TestScreenClosesAtRequestedConfirmationDepth(t *testing.T) {
	for depths, want := range map[string]string{"2 2": "<nil>", "-2 -2": "is ruled out", "-2 2": "interrupted before"} {
		tree := parseTree("r 1 2 3")
		scenes := []*scene{newScene(0, tree, "3 3", "tx: 0 1"), newScene(1, tree, "3 3", "tx: "+depths)}
		s := &screen{title: "watch", until: condition{depth: 2}, source: fakeSource(func([]chain.Hash) (*scene, error) {
			now := scenes[0]
			scenes = scenes[min(1, len(scenes)-1):]
			return now, nil
		})}
		var out strings.Builder
		var keys io.Reader
		if want == "interrupted before" {
			keys = strings.NewReader("q")
		}
		err := live(t.Context(), s, tea.WithInput(keys), tea.WithOutput(&out), tea.WithWindowSize(80, 24),
			tea.WithEnvironment([]string{"TERM=xterm"}))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %v", depths, err, want)
		}
		if !strings.Contains(out.String(), "cairn watch") {
			t.Errorf("the screen shows %q", out.String())
		}
	}
}

// answerScene sets the answers of a fake node to all queries of the screen.
func answerScene(t *testing.T, f *cmdtest.FakeNode, s *scene) {
	f.Answer("getnetworkparams", chain.Dev())
	f.Answer("getmininginfo", rpc.MiningInfo{Rate: s.Hashrate, NetworkRate: s.NetRate, Difficulty: s.Difficulty})
	f.Answer("getstatus", rpc.Status{Headers: s.Headers, Pool: rpc.StatusPool{Count: s.Waiting}, Reorgs: s.Reorgs})
	f.Answers["getconvergence"] = func(params []json.RawMessage) any {
		info := rpc.ConvergenceInfo{ID: s.Tip, Kind: rpc.KindBlock}
		for i, n := range s.Nodes {
			o := rpc.Opinion{
				Peer: n.Key, Agent: cmdtest.Hostile, Connected: true, Counted: true, Tip: n.Tip,
				Height: n.Height, Age: rpc.Seconds(n.Age),
			}
			if len(params) > 0 {
				o.Depth = new(int64(-1))
			}
			if i == 0 {
				info.Self = o
			} else {
				info.Peers = append(info.Peers, o)
			}
		}
		if len(params) > 0 {
			info.Kind, info.Reason, info.Conflict = rpc.KindTx, cmdtest.Hostile, new(cmdtest.ID("rival"))
			if err := json.Unmarshal(params[0], &info.ID); err != nil {
				t.Error(err)
			}
			if find(s.Txs, info.ID) == nil {
				return rpc.Errorf(rpc.NotFound, "No such transaction or block")
			}
		}
		return info
	}
	waiting := []chain.Hash{}
	for _, tx := range s.Txs {
		waiting = append(waiting, tx.ID)
	}
	f.Answer("getrawmempool", waiting)
	var tips []rpc.Tip
	for _, e := range s.Tree.Ends {
		tips = append(tips, rpc.Tip{Height: s.Tree.Blocks[e.ID].Height, Hash: e.ID, Status: e.Status})
	}
	f.Answer("getchaintips", tips)
	f.Answer("getblockheader", rpc.Errorf(rpc.NotFound, "Block not found"))
	for id, b := range s.Tree.Blocks {
		f.AnswerFor(t, "getblockheader", id, rpc.Header{Hash: id, Height: b.Height, Time: b.Time, Previous: b.Prev})
	}
}

// sourceOf returns a source that polls a fake node, whose address may change.
func sourceOf(f **cmdtest.FakeNode) *nodeSource {
	return &nodeSource{dial: func() (*rpc.Client, error) {
		return rpc.Dial((*f).Addr, rpc.Cookie(filepath.Join((*f).Dir, cmdutil.CookieFile))), nil
	}}
}

func TestNodeSourceLoadsScreenDataOverRPC(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	told := healedScreen(80, 24).now
	told.Nodes[1].Key = "12D3KooW" + cmdtest.Hostile
	answerScene(t, f, told)
	l := sourceOf(&f)
	got, err := l.next(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if got.Tip != told.Tip || got.Height != told.Height || len(got.Nodes) != 4 || len(got.Txs) != 4 || got.Network != "dev" {
		t.Errorf("%+v", got)
	}
	if mean, over := got.Tree.meanBlockInterval(); mean != 10*time.Second || over != 14 {
		t.Errorf("mean interval %v over %d blocks", mean, over)
	}
	if len(got.Tree.Blocks) != len(told.Tree.Blocks) || len(got.Tree.Ends) != 4 {
		t.Errorf("%d blocks, %d ends", len(got.Tree.Blocks), len(got.Tree.Ends))
	}
	asked := f.Calls["getblockheader"]
	if _, err := l.next(t.Context(), nil); err != nil || f.Calls["getblockheader"] != asked {
		t.Errorf("%v; asked for %d headers and then for %d more", err, asked, f.Calls["getblockheader"]-asked)
	}
	for _, keys := range [][]string{nil, {"enter"}} {
		s := &screen{title: "watch", width: 160, height: 50}
		s.setSceneAndLogChanges(got)
		press(s, keys...)
		if text := stripColours(s.render()); strings.ContainsAny(text, "\x1b\u202e") || !strings.Contains(text, `\x1b[2J`) {
			t.Errorf("unescaped text of a peer on the screen: %q", text)
		}
	}
}

// A restarted node may have another port and other data.
func TestNodeSourceReloadsDataAfterNodeRestart(t *testing.T) {
	first, second := cmdtest.NewFakeNode(t), cmdtest.NewFakeNode(t)
	f := first
	tree := parseTree("r 1 2 3")
	answerScene(t, first, newScene(0, tree, "3 3", "tx: 0 0"))
	answerScene(t, second, newScene(0, parseTree("r 1 2 3 4"), "4 4"))
	l := sourceOf(&f)
	if s, err := l.next(t.Context(), nil); err != nil || len(s.Txs) != 1 {
		t.Fatal(s, err)
	}
	first.Answer("getchaintips", cmdtest.HangUp)
	if _, err := l.next(t.Context(), nil); err == nil {
		t.Fatal("no error although the node is down")
	}
	f = second
	s, err := l.next(t.Context(), nil)
	if err != nil || s.Height != 104 || len(s.Txs) != 0 {
		t.Fatal(s, err)
	}
}

func TestBlockIntervalIgnoresGenesis(t *testing.T) {
	tree := forkTree{Blocks: map[chain.Hash]treeBlock{}}
	for height, seconds := range []uint32{0, 100_000, 100_002, 100_006} {
		b := treeBlock{Height: uint64(height), Time: seconds}
		if height > 0 {
			b.Prev = new(cmdtest.ID(fmt.Sprint(height - 1)))
		}
		tree.Best = cmdtest.ID(fmt.Sprint(height))
		tree.Blocks[tree.Best] = b
	}
	if mean, over := tree.meanBlockInterval(); mean != 3*time.Second || over != 2 {
		t.Errorf("%v over %d", mean, over)
	}
}

// A new screen also shows the latest confirmed transactions, until they settle.
func TestScreenStartsWithRecentTransactions(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	answerScene(t, f, newScene(0, parseTree("r 1 2 3"), "3 3 -", "paid: 2 2 2"))
	f.Answer("getrawmempool", []chain.Hash{})
	f.Answer("gettimeline", rpc.Timeline{Txs: []rpc.TimelineTx{{ID: cmdtest.ID("forgotten")}, {ID: cmdtest.ID("paid")}}})
	l := sourceOf(&f)
	for range 2 {
		if s, err := l.next(t.Context(), nil); err != nil || len(s.Txs) != 1 || s.Txs[0].ID != cmdtest.ID("paid") {
			t.Fatalf("%+v, %v", s, err)
		}
	}
}

func TestTxSelectionKeepsNamedTransactions(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	answerScene(t, f, newScene(0, parseTree("r 1 2 3"), "3 3 -", "waits: 0 0 0"))
	l := sourceOf(&f)
	l.pool = txSelection{named: true, ids: []chain.Hash{cmdtest.ID("unseen"), cmdtest.ID("waits")}}
	for range 2 {
		s, err := l.next(t.Context(), nil)
		if err != nil || len(s.Txs) != 2 || s.Txs[0].ID != cmdtest.ID("unseen") || s.Txs[0].depthOnQueriedNode().Known ||
			len(s.Txs[0].Depths) != 3 {
			t.Fatalf("%+v, %v", s, err)
		}
	}
}

func TestTxSelectionEvictsSettledTransactions(t *testing.T) {
	var f txSelection
	var waiting []chain.Hash
	var txs []sceneTx
	for i := range maxShown {
		waiting = append(waiting, cmdtest.ID(fmt.Sprint(i)))
		txs = append(txs, sceneTx{ID: waiting[i], Facts: new(cmdtest.Agreement("5 5")).Facts(rpc.Clean)})
	}
	f.addTxs(waiting, nil)
	f.replaceAndOrder(txs)
	if got := f.addTxs([]chain.Hash{cmdtest.ID("one more")}, nil); slices.Contains(got, cmdtest.ID("one more")) {
		t.Error("it replaced a transaction that is not settled")
	}
	slices.Reverse(txs)
	txs[3].Facts = new(cmdtest.Agreement("6 7")).Facts(rpc.Clean)
	f.replaceAndOrder(txs)
	got := f.addTxs([]chain.Hash{cmdtest.ID("one more")}, nil)
	if len(got) != maxShown || !slices.Contains(got, cmdtest.ID("one more")) || slices.Contains(got, cmdtest.ID("3")) {
		t.Errorf("%d transactions are followed", len(got))
	}
}

// The statistics include our own mining only while the node is mining.
func TestStatisticsIncludeOwnMining(t *testing.T) {
	s := &scene{Found: 5, Expected: 4.6}
	if words := strings.Join(s.formatChainStats(), "; "); !strings.Contains(words, "5 blocks found here, one every 4.6 s on average") {
		t.Errorf("the line is %q", words)
	}
	s.Expected = 0
	if words := strings.Join(s.formatChainStats(), "; "); strings.Contains(words, "found") {
		t.Errorf("without mining the line is %q", words)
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

// The screen of watch also shows no risk then.
func TestScreenHidesReversalRiskIfOnlyThisNodeConfirms(t *testing.T) {
	s := healedScreen(160, 50)
	s.setSceneAndLogChanges(newScene(10*time.Second, s.now.Tree, "b14 - - -", "old: 30 ? ? ?"))
	matrix := stripColours(s.render())
	press(s, "enter")
	page := stripColours(s.render())
	if strings.Contains(matrix+page, "<0.001 %") || !strings.Contains(matrix, query.UnknownRisk) ||
		!strings.Contains(page, "no recent word from") {
		t.Errorf("%s\n%s", matrix, page)
	}
}
