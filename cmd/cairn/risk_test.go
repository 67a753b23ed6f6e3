package main

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/converge"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// Every command that shows a depth also shows the remaining risk, as text and in JSON.
func TestReversalRiskIsShownWithConfirmationDepth(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	tx := cmdtest.IncomingTx()
	for depth, word := range map[int64]string{0: "–", 1: "20 %", 3: "1.7 %", 30: "<0.001 %"} {
		f.AnswerDepths(fmt.Sprintf("%d %d", depth, depth))
		told := rpc.Tx{ID: tx.ID(), Hex: tx.Bytes(), Confirmations: &depth}
		past := rpc.Account{Tx: tx.ID(), Received: 7}
		if depth > 0 {
			past.Height, past.Position, past.Confirmations = new(uint64(41)), new(uint32(1)), depth
			answerTip(t, f, 40+uint64(depth))
		}
		f.Answer("getrawtransaction", told)
		cmdtest.AnswerHistory(t, f, []rpc.Account{past})
		f.Answer("getblock",
			rpc.FullBlock{Header: rpc.Header{Hash: cmdtest.ID("block"), Height: 41, Confirmations: depth}, Body: []*rpc.Tx{{ID: tx.ID()}}})
		name := tx.ID().String()
		for _, c := range []struct{ typed, says string }{
			{"tx " + name, fmt.Sprintf("this node  %-5d  %s", depth, word)},
			{"block " + name, "risk    " + word + ", the probability that an attacker with 10 % of the work"},
			{"wait " + name + " --nodes 1 --confirmations 0", fmt.Sprintf("risk %s at depth %d, against an attacker with 10 %%", word, depth)},
			{"wallet history", " deep  " + word},
		} {
			s := f.Run(t, strings.Fields(c.typed)...)
			if told := strings.Contains(s.Out, c.says); s.Code != cmdutil.ExitOK || told != (depth > 0 || strings.HasPrefix(c.typed, "tx")) {
				t.Errorf("cairn %s at depth %d: exit %d, says %q: %v\n%s%s", c.typed, depth, s.Code, c.says, told, s.Out, s.Err)
			}
			isRoutine := strings.HasPrefix(c.typed, "wait") || c.typed == "wallet history"
			if depth > 0 && statesAssumption(s) == isRoutine {
				t.Errorf("cairn %s states the assumption of its risk: %v\n%s", c.typed, isRoutine, s.Out)
			}
			if isRoutine && !statesAssumption(cmdtest.Run(t, append(strings.Fields(c.typed), "--help")...)) {
				t.Errorf("the help of cairn %s does not state the assumption of its risk", c.typed)
			}
			sameRisk(t, f.Run(t, append(strings.Fields(c.typed), "--json")...), depth)
		}
	}
}

// answerTip sets the height from which a history counts confirmations.
func answerTip(t *testing.T, f *cmdtest.FakeNode, height uint64) {
	f.Answer("getstatus", rpc.Status{Height: height, Tip: cmdtest.ID("tip")})
	f.AnswerFor(t, "getblockhash", height, cmdtest.ID("tip"))
}

func statesAssumption(s cmdtest.Result) bool {
	return strings.Contains(strings.Join(strings.Fields(s.Out), " "), "`cairn risk` covers every attack")
}

// Unless all nodes have confirmed a payment, no command shows a risk, and each explains why.
func TestReversalRiskIsHiddenUnlessAllNodesConfirm(t *testing.T) {
	testenv.SkipIfShort(t)
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	tx := cmdtest.IncomingTx()
	f.Answer("getrawtransaction", rpc.Tx{ID: tx.ID(), Hex: tx.Bytes()})
	f.Answer("getblock",
		rpc.FullBlock{Header: rpc.Header{Hash: cmdtest.ID("block"), Height: 41, Confirmations: 30}, Body: []*rpc.Tx{{ID: tx.ID()}}})
	cmdtest.AnswerHistory(t, f,
		[]rpc.Account{{Tx: tx.ID(), Received: 7, Height: new(uint64(41)), Position: new(uint32(1)), Confirmations: 30}})
	answerTip(t, f, 70)
	f.Answer("gettimeline", rpc.Timeline{})
	f.Answer("getrawmempool", []chain.Hash{})
	f.Answer("getblockheader", rpc.Header{Confirmations: 1})
	name := tx.ID().String()
	for depths, why := range map[string]string{
		"30 ? ?":    "no recent word from …ooWpeerB and …ooWpeerC",
		"30 !0 !0":  "no recent word from …ooWpeerB and …ooWpeerC",
		"30 -1 0":   "…ooWpeerB and …ooWpeerC lack it in their chains",
		"30 30 ? 0": "no recent word from …ooWpeerC, and …ooWpeerD lacks it in its chain",
		"30 30 ?":   "no recent word from …ooWpeerC",
		"30 30 1":   "",
		"30":        "",
	} {
		f.AnswerDepths(depths)
		for _, typed := range []string{"tx " + name, "block " + name, "wait " + name + " --nodes 1", "wallet history"} {
			args := strings.Fields(typed)
			s := f.Run(t, args...)
			text := strings.Join(strings.Fields(s.Out), " ")
			if figure := strings.Contains(text, "<0.001 %"); figure != (why == "") || !strings.Contains(text, why) {
				t.Errorf("cairn %s with depths %s says:\n%s%s", typed, depths, s.Out, s.Err)
			}
			if told := strings.Contains(f.Run(t, append(args, "--json")...).Out, `"doubt"`); told != (why != "") {
				t.Errorf("cairn %s --json with depths %s: has the field doubt: %v", typed, depths, told)
			}
		}
		f.AnswerDepths(depths, depths, "30 30 30") // watch asks for the tip first, and ends when all agree
		if s := f.Run(t, "watch", name, "--until", "1", "--lines"); !strings.Contains(s.Out, why) {
			t.Errorf("cairn watch with depths %s says:\n%s%s", depths, s.Out, s.Err)
		}
	}
}

// sameRisk fails the test unless JSON output has the risk of a depth, or null without
// confirmations.
func sameRisk(t *testing.T, s cmdtest.Result, depth int64) {
	t.Helper()
	text := strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(s.Out), "["), "]")
	got := testproc.Decode[map[string]any](t, text)
	risk, is := got["risk"].(float64)
	if want := converge.Reversal(confirmation.UsualShare, int(depth)); is != (depth > 0) || is && math.Abs(risk-want) > 1e-12 {
		t.Errorf("risk at depth %d: %v", depth, got["risk"])
	}
	if _, told := got["risk"]; !told {
		t.Errorf("no risk in %s", text)
	}
}
