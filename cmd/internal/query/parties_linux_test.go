package query

import (
	"fmt"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// payment returns a transaction as getblock sends it, without a transfer.
func payment(memo string, from rpc.Input, outputs ...rpc.Output) *rpc.Tx {
	return &rpc.Tx{ID: cmdtest.ID(memo), Fee: new(rpc.Amount(224)), MemoText: memo, Inputs: []rpc.Input{from}, Outputs: outputs}
}

func TestBlockOnTerminalSaysWhoPaidWhom(t *testing.T) {
	you, change := rpc.Input{Address: "a", Label: "you"}, output("b", 44, "you")
	change.Change = true
	toClassmate := payment("class", rpc.Input{Address: "c"}, output("d", 40, ""), output("e", 9, ""))
	toClassmate.PeerNames = map[string]string{"c": "peer:sam", "e": "peer:rosa"}
	toClassmate.TracedNames = map[string]string{"d": "peer:sam"}
	long := strings.Repeat("n", 24)
	lines := map[string]*rpc.Tx{
		"you → ben  5 CRN  fee 0.00000224  lunch":            payment("lunch", you, change, output("f", 5, "ben")),
		"you → you  6 CRN  fee 0.00000224":                   payment("", you, change, output("g", 6, "you")),
		"peer:sam → peer:rosa  9 CRN  fee 0.00000224  class": toClassmate,
		"…h → someone  ≥ 2 CRN  fee 0.00000224  unknown":     payment("unknown", rpc.Input{Address: "h"}, output("i", 7, ""), output("j", 2, "")),

		"you → " + long + "  5 CRN  fee 0.00000224  for ten of the flat\n" + strings.Repeat(" ", 32) + "stones": payment(
			"for ten of the flat stones", you, output("k", 5, long),
		),
		`you → a\nb  1 CRN  fee 0.00000224  ` + rpc.Clean(cmdtest.Hostile): payment(cmdtest.Hostile, you, output("l", 1, "a\nb")),
	}
	body := []*rpc.Tx{reward(output("m", 50, "ben"))}
	for _, tx := range lines {
		body = append(body, tx)
	}
	f := cmdtest.NewFakeNode(t)
	answerChain(t, f, body)
	shown := f.RunOnTerminal(t, "block", "1")
	shown.Expect(t, cmdutil.ExitOK, fmt.Sprintf("\nnewly made → ben  50 CRN\n  %v\n", body[0].ID))
	for line, tx := range lines {
		shown.Expect(t, cmdutil.ExitOK, fmt.Sprintf("\n%s\n  %v\n", line, tx.ID))
	}
	shown.ExpectEscaped(t)
	f.ExpectCalls(t, "", "getrawtransaction")
	f.Run(t, "block", "1").ExpectAbsent(t, "→")
}

func TestBlockListOnTerminalShortensTimesForLongName(t *testing.T) {
	for name, want := range map[string]string{
		"peer:sam":         "2027-01-15 08:00:00 UTC  peer:sam\n",
		"peer:rosa":        "Jan 15 08:00:00  peer:rosa\n",
		"peer:maximiliane": "Jan 15 08:00:00  peer:maximiliane\n",
	} {
		f := cmdtest.NewFakeNode(t)
		answerChain(t, f, []*rpc.Tx{reward(output("a", 50, name))})
		f.RunOnTerminal(t, "block").Expect(t, cmdutil.ExitOK, want)
	}
}

func TestMempoolOnTerminalDescribesFirstPayments(t *testing.T) {
	const replaced = 7 // it leaves the mempool between two calls
	f := cmdtest.NewFakeNode(t)
	f.Answer("getrawtransaction", rpc.Errorf(rpc.NotFound, "No such transaction"))
	var ids []chain.Hash
	entries := map[string]rpc.PoolEntry{}
	for i := range 100 {
		tx := payment(fmt.Sprint("P", i), rpc.Input{Address: "a", Label: "you"}, output("b", 5, "ben"))
		if i == 0 {
			tx.NamedTransfer = &rpc.Transfer{From: "cat", To: []string{"cat"}, Amount: 1}
		}
		if i != replaced {
			f.AnswerFor(t, "getrawtransaction", tx.ID, tx)
		}
		ids = append(ids, tx.ID)
		entries[tx.ID.String()] = rpc.PoolEntry{VSize: 224, Fees: rpc.PoolFees{Base: 224}, Own: true}
	}
	f.Answer("getmempoolinfo", rpc.PoolInfo{Count: len(ids)})
	f.Answer("getrawmempool", ids)
	f.AnswerFor(t, "getrawmempool", true, entries)
	f.Run(t, "mempool").ExpectAbsent(t, "→", "more")
	f.RunOnTerminal(t, "mempool", "--json").Expect(t, cmdutil.ExitOK)
	f.ExpectCalls(t, "", "getrawtransaction")

	shown := f.RunOnTerminal(t, "mempool")
	shown.Expect(t, cmdutil.ExitOK, "cat → cat  0.00000001 CRN", "days, sent here\n",
		fmt.Sprintf("\nyou → ben  5 CRN  fee 0.00000224  P49\n  %v\n  224 bytes, 1000 grains per 1000 bytes, waits", ids[49]))
	described, listed, _ := strings.Cut(shown.Out, "\nand 51 more:\nTRANSACTION")
	for i, id := range ids {
		part := described
		if i >= 50 || i == replaced {
			part = listed
		}
		if !strings.Contains(part, id.String()) || strings.Count(shown.Out, id.String()) != 1 {
			t.Fatalf("payment %d is not in its place:\n%s", i, shown.Out)
		}
	}
	if calls := f.Count("getrawtransaction"); calls != 50 {
		t.Errorf("%d calls of getrawtransaction", calls)
	}
}
