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
	"cairn/internal/testproc"
	"cairn/internal/verdict"
	"cairn/rpc"
)

func TestWatchReportsEveryChange(t *testing.T) {
	// root ┬ a1 ─ a2
	//      └ b1 ─ b2 ─ b3
	f := cmdtest.NewFakeNode(t)
	heights := map[string]uint64{"root": 0, "a1": 1, "a2": 2, "b1": 1, "b2": 2, "b3": 3}
	parents := map[string]string{"a1": "root", "a2": "a1", "b1": "root", "b2": "b1", "b3": "b2"}
	scenes := []struct{ tip, depths string }{{"a1", "0 0"}, {"a2", "1 0"}, {"a2", "1 0"}, {"b3", "2 0"}, {"b3", "2 2"}}
	at := -1
	f.Answers["getconvergence"] = func(params []json.RawMessage) any {
		if len(params) == 0 {
			at = min(at+1, len(scenes)-1)
			info := rpc.ConvergenceInfo{ID: cmdtest.ID(scenes[at].tip), Kind: rpc.KindBlock, Agreement: cmdtest.Agreement("1 0")}
			info.Self.Tip, info.Self.Height = &info.ID, heights[scenes[at].tip]
			return info
		}
		return rpc.ConvergenceInfo{ID: cmdtest.ID("tx"), Kind: rpc.KindTx, Agreement: cmdtest.Agreement(scenes[at].depths)}
	}
	f.Answer("getrawmempool", []chain.Hash{cmdtest.ID("tx")})
	f.Answers["getblockheader"] = func(params []json.RawMessage) any {
		for name, parent := range parents {
			if string(params[0]) == cmdtest.QuotedJSON(t, cmdtest.ID(name)) {
				h := rpc.Header{Hash: cmdtest.ID(name), Confirmations: -1, Previous: new(cmdtest.ID(parent))}
				if name[0] == scenes[at].tip[0] {
					h.Confirmations = 1
				}
				return h
			}
		}
		return rpc.Header{Hash: cmdtest.ID("root"), Confirmations: 4}
	}
	s := f.Run(t, "watch", "--until", "2", "--json")
	s.Expect(t, cmdutil.ExitOK)
	var changes []string
	for line := range strings.Lines(s.Out) {
		c := testproc.Decode[change](t, line)
		changes = append(changes, fmt.Sprintf("%v -%d +%d", c.Tip, c.Undone, c.Came))
	}
	want := fmt.Sprintf("%v -0 +0, %v -0 +1, %v -2 +3, %[3]v -0 +0", cmdtest.ID("a1"), cmdtest.ID("a2"), cmdtest.ID("b3"))
	if got := strings.Join(changes, ", "); got != want {
		t.Errorf("%s, want %s", got, want)
	}

	at = -1
	f.Run(t, "watch", "--until", "2").Expect(t, cmdutil.ExitOK, "height 1 …"+cmdtest.ID("a1").Short(),
		"reorganisation: 2 blocks undone, 3 applied",
		"tx …"+cmdtest.ID("tx").Short()+
			"  depth this node (…ooWpeerA) 2, …ooWpeerB 2  risk 5.6 % with 10 % of the hash rate, without mining in advance\n")
}

func TestWatchSurvivesDeletedChain(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getrawmempool", []chain.Hash{})
	f.Answer("getblockheader", rpc.Errorf(rpc.NotFound, "Block not found"))
	polls := 0
	f.Answers["getconvergence"] = func(params []json.RawMessage) any {
		if len(params) == 0 {
			polls++
		}
		return rpc.ConvergenceInfo{ID: cmdtest.ID(fmt.Sprint("tip", min(polls, 2))), Agreement: cmdtest.Agreement(fmt.Sprintf("%d 3", polls))}
	}
	f.Run(t, "watch", cmdtest.ID("tx").String(), "--until", "3").Expect(t, cmdutil.ExitOK,
		"…"+cmdtest.ID("tip1").Short(), "…"+cmdtest.ID("tip2").Short())
}

func TestWatchExitsOnConflictingTransaction(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getrawmempool", []chain.Hash{})
	f.Answer("getblockheader", rpc.Header{Confirmations: 1})
	f.AnswerDepths("1 1", "-3 0", "1 1", "-3 -3") // the tip and the transaction, in turns
	f.Run(t, "watch", cmdtest.ID("tx").String(), "--until", "3").Expect(t, cmdutil.ExitFailure,
		"…ooWpeerA) -1", "not ruled out yet", "at least 3 deep on all 2 nodes")
}

func TestWatchFailsIfInterruptedBeforeItsConditionHolds(t *testing.T) {
	for _, c := range []struct {
		depths, until string
		code          int
		says          string
	}{
		{"2 2", "6", cmdutil.ExitUnknown, "interrupted before all transactions had depth 6"},
		{"never seen", "6", cmdutil.ExitUnknown, "the node does not know it"},
		{"2 2", "0", cmdutil.ExitOK, "risk 5.6 %"},
	} {
		f := cmdtest.NewFakeNode(t)
		ctx, interrupt := context.WithCancel(t.Context())
		f.AnswerDepths("1 1", c.depths, "1 1")
		f.Answers["getrawmempool"] = func([]json.RawMessage) any {
			if f.Calls["getrawmempool"] > 1 {
				interrupt()
			}
			return []chain.Hash{}
		}
		cmdtest.RunContext(t, ctx, "--data-dir", f.Dir, "watch", cmdtest.ID("tx").String(), "--until", c.until).Expect(t, c.code, c.says)
		interrupt()
	}
}

func TestConditionFailsIfTheLastPollFailed(t *testing.T) {
	a, c := cmdtest.Agreement("6 6"), condition{depth: 6}
	deep := []verdict.Facts{a.Facts(rpc.Clean)}
	if c.recordPollAndCheckDone(deep, errors.New("connection refused")) || !strings.Contains(fmt.Sprint(c.exitError(nil)), "does not answer") {
		t.Errorf("after a failed poll: %v", c.exitError(nil))
	}
	if !c.recordPollAndCheckDone(deep, nil) || c.exitError(nil) != nil {
		t.Errorf("after a successful poll: %v", c.exitError(nil))
	}
}
