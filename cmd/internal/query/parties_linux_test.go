package query

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// payment returns a transaction as getblock sends it, without a transfer.
func payment(memo string, from rpc.Input, outputs ...rpc.Output) *rpc.Tx {
	return &rpc.Tx{ID: cmdtest.ID(memo), Fee: new(rpc.Amount(224)), MemoText: memo, Inputs: []rpc.Input{from}, Outputs: outputs}
}

func TestBlockSaysWhoPaidWhom(t *testing.T) {
	you, change := rpc.Input{Address: "a", Label: "you"}, output("b", 44, "you")
	change.Change = true
	toClassmate := payment("class", rpc.Input{Address: "c"}, output("d", 40, ""), output("e", 9, ""))
	toClassmate.PeerNames = map[string]string{"c": "peer:sam", "e": "peer:rosa"}
	toClassmate.TracedNames = map[string]string{"d": "peer:sam"}
	body := []*rpc.Tx{
		reward(output("m", 50, "ben")),
		payment("lunch", you, change, output("f", 5, "ben")),
		payment("", you, change, output("g", 6, "you")),
		toClassmate,
		payment("unknown", rpc.Input{Address: "h"}, output("i", 7, ""), output("j", 2, "")),
		payment(cmdtest.Hostile, you, output("l", 1, "a\nb")),
	}
	const want = `
PAYMENT               AMOUNT   FEE         ID
newly made → ben      50 CRN               %v
you → ben             5 CRN    0.00000224  %v
  memo lunch
you → you             6 CRN    0.00000224  %v
peer:sam → peer:rosa  9 CRN    0.00000224  %v
  memo class
…h → someone          ≥ 2 CRN  0.00000224  %v
  memo unknown
you → a\nb            1 CRN    0.00000224  %v
`
	var ids []any
	for _, tx := range body {
		ids = append(ids, tx.ID)
	}
	f := cmdtest.NewFakeNode(t)
	answerChain(t, f, body)
	shown := f.RunOnTerminal(t, "block", "1")
	shown.Expect(t, cmdutil.ExitOK, terminal.Abbreviate(fmt.Sprintf(want, ids...)))
	shown.ExpectEscaped(t)
	f.Run(t, "block", "1").Expect(t, cmdutil.ExitOK, fmt.Sprintf(want, ids...))
	f.ExpectCalls(t, "", "getrawtransaction")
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

func TestMempoolDescribesFirstPayments(t *testing.T) {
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
		entries[tx.ID.String()] = rpc.PoolEntry{VSize: 224, Fees: rpc.PoolFees{Base: 224}, Own: true, Time: time.Now().Unix()}
	}
	f.Answer("getmempoolinfo", rpc.PoolInfo{Count: len(ids)})
	f.Answer("getrawmempool", ids)
	f.AnswerFor(t, "getrawmempool", true, entries)
	f.RunOnTerminal(t, "mempool", "--json").Expect(t, cmdutil.ExitOK)
	f.ExpectCalls(t, "", "getrawtransaction")

	shown := f.RunOnTerminal(t, "mempool")
	shown.Expect(t, cmdutil.ExitOK, "cat → cat  0.00000001 CRN", "memo P49\n")
	text := strings.Join(strings.Fields(shown.Out), " ")
	for i, id := range ids[1:] {
		want := " you → ben 5 CRN 224 0.00000224 1000 "
		if i+1 >= 50 || i+1 == replaced {
			want = " ? ? 224 0.00000224 1000 "
		}
		if strings.Count(text, valuetext.Short(id)+want) != 1 {
			t.Fatalf("payment %d lacks %q:\n%s", i+1, want, shown.Out)
		}
	}
	if calls := f.Count("getrawtransaction"); calls != 50 {
		t.Errorf("%d calls of getrawtransaction", calls)
	}
}
