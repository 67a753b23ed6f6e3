package tui

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge/verdict"
	"cairn/rpc"
	"cairn/test/testproc"
)

// watchScript runs the command in a pipe. The first poll finds the world as it is, and each later one takes a step.
func (w *world) watchScript(args string, steps ...func()) cmdtest.Result {
	w.script = append([]func(){func() {}}, steps...)
	return w.nodes[0].Run(w.t, strings.Fields("watch "+args)...)
}

func changesOf(t *testing.T, r cmdtest.Result) (list []change) {
	for line := range strings.Lines(r.Out) {
		list = append(list, testproc.Decode[change](t, line))
	}
	return list
}

// pair returns two nodes that agree on the first block.
func pair(t *testing.T) *world {
	w := newWorld(t, false, "ann", "ben")
	w.follow("g", 0, 1)
	return w
}

func TestWatchReportsEveryChange(t *testing.T) {
	// g ┬ a1 ─ a2 (tx)
	//   └ b1 ─ b2 (tx) ─ b3
	watch := func(args string) cmdtest.Result {
		w := pair(t)
		w.grow("g a1 a2")
		w.grow("g b1 b2 b3")
		w.follow("a1", 0)
		w.pay("tx", "ann", "ben", "coin", 5, 0).blocks = []chain.Hash{cmdtest.ID("a2"), cmdtest.ID("b2")}
		return w.watchScript(args, func() { w.follow("a2", 0) }, func() {}, func() { w.follow("b3", 0) }, func() { w.follow("b3", 1) })
	}
	var changes []string
	for _, c := range changesOf(t, watch("--until 2 --json")) {
		changes = append(changes, fmt.Sprintf("%v -%d +%d", c.Tip, c.Undone, c.Came))
	}
	want := fmt.Sprintf("%v -0 +0, %v -0 +1, %v -2 +3, %[3]v -0 +0", cmdtest.ID("a1"), cmdtest.ID("a2"), cmdtest.ID("b3"))
	if got := strings.Join(changes, ", "); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	watch("--until 2").Expect(t, cmdutil.ExitOK, "height 1 "+cmdtest.ID("a1").String(), "reorganisation: 2 blocks undone, 3 applied",
		"tx "+cmdtest.ID("tx").String()+"  at least 2 blocks deep  depths: ann 2 (this node), ben 2  "+
			"risk 5.6 % with 10 % of the hash rate, without mining in advance\n")
}

func TestWatchReportsEveryPaymentThatWasMinedBetweenTwoPolls(t *testing.T) {
	w := pair(t)
	r := w.watchScript("--until 6 --json", func() {
		w.payMany(5 * maxShown)
		w.mineWaiting(0, 1)
	}, func() { w.mine(5, "", 0, 1) })
	r.Expect(t, cmdutil.ExitOK)
	changes := changesOf(t, r)
	confirmed := 0
	for _, tx := range changes[len(changes)-1].Txs {
		if tx.Verdict.Outcome == verdict.Confirmed && !tx.Already {
			confirmed++
		}
	}
	if confirmed != 5*maxShown {
		t.Errorf("%d payments are reported as confirmed", confirmed)
	}
}

func TestWatchSumsUpPaymentsThatGetNoLine(t *testing.T) {
	w := pair(t)
	w.payMany(2 * maxShown)
	w.watchScript("--until 1", func() { w.mineWaiting(0, 1) }).Expect(t, cmdutil.ExitOK, "In all: 48 waiting, 0 on their way")
}

func TestWatchSaysThatPaymentWasConfirmedAtStart(t *testing.T) {
	w := story(t, false, 2, calm)
	w.watchScript("--until 6").Expect(t, cmdutil.ExitOK, "already confirmed at the start")
	w.watchScript("--until 6 --json").Expect(t, cmdutil.ExitOK, `"already":true`)
	r := w.watchScript("--until 8", func() { w.mine(1, "", 0, 1) })
	r.Expect(t, cmdutil.ExitOK, "node2 8")
	if strings.Contains(r.Out, "already") {
		t.Error(r.Out)
	}
}

func TestWatchIgnoresOldDoubleSpendIfThereIsNewPayment(t *testing.T) {
	w := story(t, false, 3, healed)
	w.watchScript("--until 6").Expect(t, cmdutil.ExitFailure, "already ruled out at the start")
	w.pay("new", "ann", "ben", "new", 1, 0)
	w.watchScript("--until 6", func() { w.mine(6, "new", 0, 1, 2) }).Expect(t, cmdutil.ExitOK)
}

func TestWatchPrintsCauseOfStallOnce(t *testing.T) {
	w := pair(t)
	w.pay("tx", "ann", "ben", "coin", 5, 0)
	stalled := func(seconds int) func() {
		return func() {
			w.nodes[0].stall = &rpc.Stall{Code: "no_miner", Text: fmt.Sprintf("no block for %d s", seconds)}
		}
	}
	r := w.watchScript("--until 1", stalled(40), stalled(41), func() { w.mine(1, "tx", 0, 1) })
	r.Expect(t, cmdutil.ExitOK, "no block for 40 s")
	if strings.Count(r.Out, "no block") != 1 || strings.Count(r.Out, "height") != 3 {
		t.Error(r.Out)
	}
}

func TestWatchCountsNoUndoneBlocksOfDeletedChain(t *testing.T) {
	w := pair(t)
	w.mine(3, "", 0, 1)
	w.nodes[0].Answer("getblockheader", rpc.Errorf(rpc.NotFound, "Block not found"))
	r := w.watchScript("--until 1", func() {
		genesis := *w.block("g")
		w.tree, w.moves, w.life = newTimeline(), nil, w.life+1
		w.tree.addBlock(genesis)
		w.grow("g x1")
		w.pay("tx", "ann", "ben", "coin", 5, 0).blocks = []chain.Hash{cmdtest.ID("x1")}
		w.follow("x1", 0, 1)
	})
	r.Expect(t, cmdutil.ExitOK, "height 3 ", "height 1 ")
	if strings.Contains(r.Out, "reorganisation") {
		t.Error(r.Out)
	}
}

func TestWatchExitsOnConflictingTransaction(t *testing.T) {
	w := pair(t)
	w.pay("tx", "ann", "ben", "coin", 5, 0)
	w.pay("rival", "ann", "cat", "coin", 5)
	w.mine(3, "rival", 0)
	w.watchScript(cmdtest.ID("tx").String()+" --until 3", func() { w.follow("3", 1) }).Expect(t, cmdutil.ExitFailure,
		"ann -1 (this node)", "  excluded by at least 3 blocks  depths",
		"not ruled out yet: its rival is 3 deep on this node, and must be 6 deep on both nodes",
		cmdtest.ID("tx").String()+" is excluded by at least 3 blocks on both nodes, but not ruled out yet")
	w.mine(3, "", 0, 1)
	w.watchScript(cmdtest.ID("tx").String()+" --until 3").Expect(t, cmdutil.ExitFailure,
		"  ruled out  depths", cmdtest.ID("tx").String()+" is ruled out; but")
}

func TestWatchFailsIfInterruptedBeforeItsConditionHolds(t *testing.T) {
	for _, c := range []struct {
		tx, until string
		code      int
		says      string
	}{
		{"tx", "6", cmdutil.ExitUnknown, "interrupted before all transactions had depth 6"},
		{"never seen", "6", cmdutil.ExitUnknown, "the node does not know it"},
		{"tx", "0", cmdutil.ExitOK, "risk 5.6 %"},
	} {
		w := pair(t)
		w.pay("tx", "ann", "ben", "coin", 5, 0)
		w.mine(2, "tx", 0, 1)
		ctx, interrupt := context.WithCancel(t.Context())
		w.script = []func(){func() {}, interrupt}
		cmdtest.RunContext(t, ctx, "--data-dir", w.nodes[0].Dir, "watch", cmdtest.ID(c.tx).String(), "--until", c.until).Expect(t, c.code, c.says)
		interrupt()
	}
}

func TestConditionFailsIfTheLastPollFailed(t *testing.T) {
	deep, c := story(t, false, 2, calm).poll(), condition{depth: 6}
	c.record(deep, errors.New("connection refused"))
	if c.decided || !strings.Contains(fmt.Sprint(c.exitError(nil)), "does not answer") {
		t.Errorf("after a failed poll: %v", c.exitError(nil))
	}
	c.record(deep, nil)
	if !c.decided || c.exitError(nil) != nil || !strings.Contains(c.earlyNote(), "already confirmed") {
		t.Errorf("after a successful poll: %v", c.exitError(nil))
	}
}

func TestWatchWarnsIfEarlierPaymentEndsIt(t *testing.T) {
	w := story(t, false, 2, calm)
	if r := w.watchScript("--until 6"); !strings.Contains(r.Err, "give its id, or add --only-new") {
		t.Errorf("standard error: %q", r.Err)
	}
	if r := w.watchScript("--until 6 " + cmdtest.ID("early").String()); r.Err != "" {
		t.Errorf("with an id: %q", r.Err)
	}
}

// expectToAwaitNext checks that the command ends only with a payment that is made after six more blocks.
func (w *world) expectToAwaitNext(args string) {
	w.watchScript(args,
		func() { w.mineWaiting(0, 1); w.mine(5, "", 0, 1) },
		func() { w.pay("next", "cat", "ann", "next", 2, 0); w.mine(6, "next", 0, 1) },
	).Expect(w.t, cmdutil.ExitOK, "cat → ann, 2 CRN")
}

func TestWatchWithNewIgnoresEarlierPayments(t *testing.T) {
	w := story(t, false, 2, calm)
	w.pay("waiting", "ann", "ben", "waiting", 1, 0)
	w.expectToAwaitNext("--until 6 --only-new")
}

func TestWatchShowsPaymentFromBeforeRestart(t *testing.T) {
	w := pair(t)
	w.pay("tx", rpc.OwnLabel, "ben", "coin", 5, 0)
	w.mine(3, "tx", 0, 1)
	w.nodes[0].earlier = 1
	w.poll()
	w.screen(80, 24).expect(t, "ann → ben  5 CRN  ■■■··· 3")
	w.watchScript("--until 6", func() { w.mine(3, "", 0, 1) }).Expect(t, cmdutil.ExitOK, "ben 6")
	w.expectToAwaitNext("--until 6") // by now, it is too deep to be the awaited one
}

// A script takes the exit code 1 for a payment that is ruled out.
func TestWatchExitsLikeWaitOnWrongCommandLine(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	id := cmdtest.ID("tx").String()
	for _, args := range [][]string{{id, "--node", "nobody"}, {""}, {id, "--unknown"}, {id, "--config", "missing.toml"}} {
		watch := run(append([]string{"watch", "--until", "6"}, args...)...)
		wait := run(append([]string{"wait"}, args...)...)
		if watch.Code != wait.Code || watch.Code == cmdutil.ExitFailure {
			t.Errorf("%q: watch exits with %d, and wait with %d: %s", args, watch.Code, wait.Code, watch.Err)
		}
	}
}

func TestWatchHelpSaysWhichNodesCountAndWhatZeroMeans(t *testing.T) {
	cmd := WatchCommand(nil)
	help := strings.Join(strings.Fields(cmd.Short+" "+cmd.Long+cmd.Flags().FlagUsages()+helpText), " ")
	if strings.Count(help, "all nodes") != strings.Count(help, "all nodes that count") {
		t.Error(help)
	}
	expectTexts(t, help, "may not even have received it")
}

func TestWatchForMissingShortIDEndsOnInterrupt(t *testing.T) {
	for flags, code := range map[string]int{"--lines": cmdutil.ExitOK, "--until=1": cmdutil.ExitUnknown} {
		ctx, interrupt := context.WithCancel(t.Context())
		f := cmdtest.NewFakeNode(t)
		f.AnswerIDs()
		f.Answers["getbestblockhash"] = func([]json.RawMessage) any {
			interrupt()
			return cmdtest.HangUp
		}
		cmdtest.RunContext(t, ctx, "--data-dir", f.Dir, "watch", "deadbeef", flags).Expect(t, code, "looking for deadbeef")
		interrupt()
	}
}
