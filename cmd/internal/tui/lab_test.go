package tui

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labview"
	"cairn/converge"
	"cairn/rpc"
)

// The screen of a lab uses each node's data only about the node itself and its own branch.
func TestLabScreenCombinesDataFromAllNodes(t *testing.T) {
	tree, other := parseTree("r 1 2 a3 a4"), parseTree("r 1 2 b3")
	var nodes []*cmdtest.FakeNode
	for _, is := range []struct {
		knows  forkTree
		tip    string
		height uint64
		depth  *int64
	}{{tree, "a4", 104, new(int64(3))}, {other, "b3", 103, new(int64(0))}, {tree, "a4", 104, new(int64(2))}} {
		f := cmdtest.NewFakeNode(t)
		answerScene(t, f, newScene(0, is.knows, is.tip, "tx: 0"))
		f.Answer("getstatus",
			rpc.Status{Tip: cmdtest.ID(is.tip), Height: is.height, Peers: 2, Mining: rpc.MiningStatus{Hashrate: 1000, Found: 7}})
		f.Answer("getconvergence",
			rpc.ConvergenceInfo{ID: cmdtest.ID("tx"), Kind: rpc.KindTx, Agreement: rpc.Agreement{Self: rpc.Opinion{Depth: is.depth}}})
		nodes = append(nodes, f)
	}
	nodes[1].Answer("getrawmempool", []chain.Hash{cmdtest.ID("theirs")}) // not received by node1
	nodes[2].Answer("getstatus", cmdtest.HangUp)
	nodes[2].Answer("getconvergence", cmdtest.HangUp)
	l := &labSource{v: labview.NewPoller(cmdtest.Lab(t, nodes...))}
	s, err := l.next(t.Context(), []chain.Hash{cmdtest.ID("tx")})
	if err != nil {
		t.Fatal(err)
	}
	if s.Tip != cmdtest.ID("a4") || s.Height != 104 || s.Hashrate != 2000 || len(s.Nodes) != 3 || len(s.Txs) != 2 ||
		s.Txs[0].ID != cmdtest.ID("theirs") {
		t.Fatalf("%+v", s)
	}
	for i, want := range []tipPosition{{Word: same}, {forked, 1}, {Word: astray}} {
		if got := s.Tree.tipPosition(s.Nodes[i].Tip); got != want {
			t.Errorf("node%d: %v, want %v", i+1, got, want)
		}
	}
	if rows := s.Tree.branches(); len(rows) != 2 || rows[1].On != 0 || len(rows[1].Blocks) != 1 || rows[1].Blocks[0] != cmdtest.ID("b3") {
		t.Errorf("%+v", rows)
	}
	if note := s.Nodes[2].Note; !strings.HasPrefix(note, "does not answer") || s.Nodes[0].Note != "1 kH/s, 7 found, 2 peers" {
		t.Errorf("%q, %q", s.Nodes[0].Note, note)
	}
	for i, want := range []converge.Depth{{N: 3, Known: true}, {Known: true}, {}} {
		if d, fresh := s.Txs[1].depthOnNode(s.Nodes[i].Key); d != want || fresh != (i < 2) {
			t.Errorf("node%d: depth %v, want %v", i+1, d, want)
		}
	}
	nodes[0].Answer("getstatus", cmdtest.HangUp)
	nodes[1].Answer("getstatus", cmdtest.HangUp)
	if _, err := l.next(t.Context(), nil); err == nil {
		t.Error("no error although no node answers")
	}
	look := &screen{title: "lab", width: 80, height: 24}
	look.setSceneAndLogChanges(s)
	look.setSceneAndLogChanges(newScene(time.Second, tree, "a4 b3"))
	checkFits(t, look)
}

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

	defer func(before time.Duration) { cmdutil.NodeTimeout = before }(cmdutil.NodeTimeout)
	cmdutil.NodeTimeout = 100 * time.Millisecond
	silent = cmdtest.NewFakeNode(t)
	silent.Answers["getstatus"] = func([]json.RawMessage) any { <-t.Context().Done(); return cmdtest.HangUp }
	if s := labview.NewPoller(cmdtest.Lab(t, silent)).Poll(t.Context()); s[0].Trouble != "no answer within 100ms" {
		t.Errorf("%+v", s)
	}
}

func TestDepthIsZeroOnLabNodeThatNeverSawPayment(t *testing.T) {
	sender, cutOff := cmdtest.NewFakeNode(t), cmdtest.NewFakeNode(t)
	sender.AnswerDepths("3")
	cutOff.AnswerDepths("never seen")
	poller := labview.NewPoller(cmdtest.Lab(t, sender, cutOff))
	tx := labDepths(t.Context(), poller, []labview.Node{{Name: "node1"}, {Name: "node2"}}, cmdtest.ID("tx"))
	if d, fresh := tx.depthOnNode("node2"); d != (converge.Depth{Known: true}) || !fresh {
		t.Errorf("depth %v, fresh %v; want 0", d, fresh)
	}
}
