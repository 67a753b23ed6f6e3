package confirmation

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge"
	"cairn/converge/stall"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// A query that a test interrupts must not count as unanswered.
func init() { waitSeldom = testproc.Patience }

func TestWaitOutcomeFollowsFromConfirmationDepths(t *testing.T) {
	for _, c := range []struct {
		depths string
		depth  int64
		who    string
		want   string
		have   int
		of     int
	}{
		{"3 3 3", 3, "all", Agreed, 3, 3},
		{"3 3 2", 3, "all", pending, 2, 3},
		{"3 3 2", 3, "quorum", Agreed, 2, 3},
		{"3 2 2", 3, "1", Agreed, 1, 3},
		{"3 ? 3", 3, "all", pending, 2, 3},
		{"3 !9 3", 3, "all", Agreed, 3, 3},
		{"3 !2 3", 3, "all", pending, 2, 3},
		{"3 3 (0)", 3, "all", Agreed, 2, 2},
		{"3", 3, "all", Agreed, 1, 1},
		{"3 3", 3, "3", pending, 2, 2},
		{"0 0", 0, "all", Agreed, 2, 2},
		{"-1 5 5", 3, "quorum", pending, 2, 3},
		{"-3 -3 5", 3, "quorum", ruledOut, 1, 3},
		{"-3 -3 -2", 3, "all", pending, 0, 3},
		{"2 -1", 2, "all", pending, 1, 2},
		{"? ?", 0, "all", pending, 0, 2},
	} {
		who, err := converge.ParseWho(c.who)
		if err != nil {
			t.Fatal(err)
		}
		k := &nodeclient.Knowledge{ConvergenceInfo: rpc.ConvergenceInfo{ID: cmdtest.ID("tx"), Agreement: cmdtest.Agreement(c.depths)}}
		k.Facts = k.Agreement.Facts(rpc.Clean)
		got := (&Waiter{Depth: c.depth, who: who}).newWaitResult(k)
		if got.Result != c.want || got.Have != c.have || len(got.Nodes) != c.of || got.Yes != (c.want == Agreed) {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestWaitEndsWhenAllNodesAgree(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("never seen", "0 0 ?", cmdtest.HangUp, "1 1 0", "2 2 2", "3 3 2", "3 3 3")
	s := f.Run(t, "wait", cmdtest.ID("tx").String(), "--confirmations", "3")
	s.Expect(t, cmdutil.ExitOK, "at least 3 blocks deep on all 3 nodes, as asked, after", "…ooWpeerA 3 (this node)", "…ooWpeerC 3",
		"does not know it", "does not answer", "2 of 3 nodes reached depth 3")
	if f.Calls["getconvergence"] < 7 {
		t.Errorf("asked %d times", f.Calls["getconvergence"])
	}
}

func TestWaitSaysConfirmedOnlyAfterUsualDepthOnAllNodes(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("9 8")
	for flags, want := range map[string]string{
		"":                  `confirmed after .*: at least 6 blocks deep on both nodes`,
		"--confirmations 8": `confirmed after .*: at least 8 blocks deep on both nodes`,
		"--confirmations 5": `at least 5 blocks deep on both nodes, as asked, after .*`,
		"--nodes 1":         `at least 6 blocks deep on both nodes, as asked, after .*`,

		"--nodes 1 --confirmations 9": `at least 9 blocks deep on 1 of 2 nodes, as asked, after .*`,
	} {
		s := f.Run(t, append([]string{"wait", cmdtest.ID("tx").String()}, strings.Fields(flags)...)...)
		if !regexp.MustCompile(`^` + want + `\n`).MatchString(s.Out) {
			t.Errorf("wait %s:\n%swant the first line %q", flags, s.Out, want)
		}
	}
}

func TestWaitSaysRuledOutOnlyIfTxDoes(t *testing.T) {
	const notYet = "\n  not ruled out yet: its rival is "
	for _, c := range []struct{ depths, flags, begins, contains string }{
		{"-1 -1", "--confirmations 1", "excluded by at least 1 block on both nodes, after", notYet + "1 deep on this node, and must be 6"},
		{"-2 -1", "--confirmations 0", "excluded by at least 1 block on both nodes, after", notYet + "2 deep"},
		{"-7 3", "--nodes 1", "excluded by at least 6 blocks on 1 of 2 nodes, after", notYet + "7 deep"},
		{"-6 -6", "--confirmations 1", "ruled out after", "\n  ruled out: its rival is at least 6 deep on both nodes"},
		{"-6 -6", "", "ruled out after", "\n  ruled out: its rival is at least 6 deep on both nodes"},
	} {
		f := cmdtest.NewFakeNode(t)
		f.AnswerDepths(c.depths)
		args := append([]string{"wait", cmdtest.ID("tx").String()}, strings.Fields(c.flags)...)
		if s := f.Run(t, args...); s.Code != cmdutil.ExitFailure || !strings.HasPrefix(s.Out, c.begins) || !strings.Contains(s.Out, c.contains) {
			t.Errorf("%+v: exit code %d:\n%s", c, s.Code, s.Out)
		}
		f.Run(t, append(args, "--json")...).Expect(t, cmdutil.ExitFailure, `"result": "ruled out"`)
	}
}

func TestWaitPrintsResultAsJSON(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("3 3 1")
	s := f.Run(t, "wait", cmdtest.ID("tx").String(), "--confirmations", "3", "--nodes", "quorum", "--json")
	got := cmdtest.DecodeOK[map[string]any](t, s)
	for key, want := range map[string]any{
		"txid": cmdtest.ID("tx").String(), "result": "agreed", "agreed": true, "have": 2.0, "need": 2.0, "depth": 3.0, "confirmations": 3.0,
	} {
		if got[key] != want {
			t.Errorf("%s is %v, want %v", key, got[key], want)
		}
	}
	if n := len(got["nodes"].([]any)); n != 3 || s.Err != "" {
		t.Errorf("%d nodes, stderr %q", n, s.Err)
	}
}

func TestWaitFailsOnConflictingTransaction(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("0 0", "-1 0", "-6 0", "-6 -6")
	f.Run(t, "wait", cmdtest.ID("tx").String()).Expect(t, cmdutil.ExitFailure,
		"not ruled out yet", "at least 6 deep on both nodes", `rival\x1b[2J, which spends`)
	f.AnswerDepths("1 0")
	f.Run(t, "wait", cmdtest.ID("tx").String(), "--timeout", "1ms").Expect(t, cmdutil.ExitUnknown)
	f = cmdtest.NewFakeNode(t) // a query that the last command abandoned may still reach the old one
	f.AnswerDepths("never seen")
	interruptWait(t, f, 2).Expect(t, cmdutil.ExitUnknown,
		"does not know "+cmdtest.ID("tx").String(), "forgotten", "`cairn wallet history --data-dir")
}

// interruptWait runs `cairn wait`, and interrupts it during the query with the given number.
func interruptWait(t *testing.T, f *cmdtest.FakeNode, query int, flags ...string) cmdtest.Result {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	answer := f.Answers["getconvergence"]
	f.Answers["getconvergence"] = func(params []json.RawMessage) any {
		if query--; query == 0 {
			interrupt()
		}
		return answer(params)
	}
	return cmdtest.RunContext(t, ctx, append([]string{"--data-dir", f.Dir, "wait", cmdtest.ID("tx").String()}, flags...)...)
}

func TestWaitSaysThatTheLastQueryFailed(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("5 5", cmdtest.HangUp)
	s := interruptWait(t, f, 5)
	if s.Code != cmdutil.ExitUnknown || !strings.Contains(s.Out, "does not answer") || strings.Contains(s.Out, "%") {
		t.Errorf("exit code %d:\n%s", s.Code, s.Out)
	}
	f = cmdtest.NewFakeNode(t)
	f.AnswerDepths("5 5", cmdtest.HangUp)
	got := cmdtest.Decode[WaitResult](t, interruptWait(t, f, 5, "--json"))
	if got.Trouble == "" || got.Risk != nil || got.Depths[0].Fresh || got.Depths[1].Fresh {
		t.Errorf("%+v", got)
	}
}

func TestWaitTimesOut(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("2 1 ?")
	s := f.Run(t, "wait", cmdtest.ID("tx").String(), "--confirmations", "2", "--timeout", "1ms")
	s.Expect(t, cmdutil.ExitUnknown, "timed out after", "1 of 3 nodes reached depth 2, 3 needed", "…ooWpeerC ? (no recent message)",
		"to continue waiting: cairn wait "+cmdtest.ID("tx").String()+" --confirmations 2 --data-dir "+f.Dir)
}

// If the node cannot be queried, the result is unknown.
func TestWaitReportsUnknownIfNodeIsUnreachable(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Run(t, "--rpc", "127.0.0.1:1", "wait", cmdtest.ID("tx").String()).Expect(t, cmdutil.ExitUnknown, "no node answers at 127.0.0.1:1")
	testfile.Write(t, f.Dir+"/"+datadir.Cookie, "__cookie__:stale")
	f.Run(t, "wait", cmdtest.ID("tx").String()).Expect(t, cmdutil.ExitUnknown, "is not from the node")
}

func TestWaitRejectsInvalidArguments(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	for _, args := range [][]string{
		{},
		{"abc"},
		{cmdtest.ID("a").String(), "6"},
		{cmdtest.ID("a").String(), "--nodes", "most"},
		{cmdtest.ID("a").String(), "--nodes", "0"},
		{cmdtest.ID("a").String(), "--confirmations", "-2"},
		{cmdtest.ID("a").String(), "--confirmations", "deep"},
		{cmdtest.ID("a").String(), "--for", "3"},
	} {
		f.Run(t, append([]string{"wait"}, args...)...).Expect(t, cmdutil.ExitUsage, "Usage: cairn wait {TXID", "`cairn wait --help`")
	}
	if len(f.Calls) != 0 {
		t.Error(f.Calls)
	}
}

func TestWaitNamesAMissingPeerOnce(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.AnswerDepths("5 0", "6 vanished", "7 vanished", "8 8")
	s := f.Run(t, "wait", cmdtest.ID("tx").String())
	s.Expect(t, cmdutil.ExitOK, "at least 6 blocks deep on both nodes")
	if strings.Count(s.Err, "is not connected") != 1 || strings.Contains(s.Out, "is not connected") {
		t.Errorf("stderr:\n%s\nstdout:\n%s", s.Err, s.Out)
	}
}

func TestWaitExplainsThePriceOfAMissingMiner(t *testing.T) {
	f, a := cmdtest.NewFakeNode(t), cmdtest.Agreement("9 9 vanished")
	a.Basis, a.Self.Height, a.Peers[1].Height = &rpc.Basis{}, 109, 100
	a.Self.Hashrate, a.Peers[0].Hashrate, a.Peers[1].Hashrate = new(uint64(8)), new(uint64(7)), new(uint64(1))
	f.Answer("getconvergence", rpc.ConvergenceInfo{Agreement: a})
	s := f.Run(t, "wait", cmdtest.ID("tx").String(), "--timeout", "1ms")
	s.Expect(t, cmdutil.ExitUnknown, "but that is not enough", "1 of 3 miners is away, so 10 confirmations are needed instead of 6")
	if strings.Contains(s.Err, "dismiss") || !strings.Contains(s.Out, "dismiss") { // the price is small, so only the timeout suggests it
		t.Errorf("stderr:\n%s\nstdout:\n%s", s.Err, s.Out)
	}
}

func TestWaitNamesCauseAtTimeout(t *testing.T) {
	f, a := cmdtest.NewFakeNode(t), cmdtest.Agreement("0 0")
	a.Basis, a.Peers[0].Hashrate = &rpc.Basis{}, new(uint64(0))
	f.Answer("getconvergence", rpc.ConvergenceInfo{Agreement: a, Conditions: &rpc.Conditions{Spacing: 2, Idle: 3}})
	got := cmdtest.Decode[WaitResult](t, f.Run(t, "wait", cmdtest.ID("tx").String(), "--timeout", "1ms", "--json"))
	want := []string{"cairn mine start --data-dir " + f.Dir}
	if got.Stall == nil || got.Stall.Code != stall.NoMiner || !slices.Equal(got.Stall.Commands, want) {
		t.Errorf("stall: %+v", got.Stall)
	}
}
