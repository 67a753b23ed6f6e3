package walletcmd

import (
	"encoding/json"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/wallet"
)

func historyOf(t *testing.T, f *cmdtest.FakeNode, args ...string) []historyEntry {
	t.Helper()
	s := f.Run(t, append([]string{"wallet", "history", "--json"}, args...)...)
	s.Expect(t, cmdutil.ExitOK)
	return cmdtest.Decode[[]historyEntry](t, s)
}

// An incoming payment is unconfirmed until a block confirms a conflicting transaction. The wallet's
// journal still has the payment.
func TestHistoryRemembersWhatWasUndone(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	tx := cmdtest.IncomingTx("clear\x1b[2Jscreen")
	cmdtest.AnswerHistory(t, f, []rpc.Account{{Tx: tx.ID(), Received: rpc.Amount(7 * chain.CRN), Time: 1000}})
	f.Answer("getrawtransaction", rpc.Tx{ID: tx.ID(), Hex: tx.Bytes(), Confirmations: new(int64(0))})
	got := historyOf(t, f)
	if len(got) != 1 || got[0].Kind != kindReceived || got[0].Fate != fateWaiting || got[0].Fee != nil {
		t.Fatalf("%+v", got)
	}
	f.Run(t, "wallet", "history").Expect(t, cmdutil.ExitOK, "+7.00000000 CRN", "unconfirmed", `clear\x1b[2Jscreen`)

	f.Answer("getrawtransaction", rpc.Tx{ID: tx.ID(), Hex: tx.Bytes(), Confirmations: new(int64(0)), Blocks: []chain.Hash{cmdtest.ID("off")}})
	if got := historyOf(t, f); got[0].Fate != fateReturned || got[0].Undone != 1 {
		t.Errorf("%+v", got)
	}

	cmdtest.AnswerHistory(t, f)
	f.Answer("getconvergence", rpc.Agreement{Conflict: new(cmdtest.ID("their other payment"))})
	got = historyOf(t, f)
	if len(got) != 1 || got[0].Fate != fateConflicted || *got[0].By != cmdtest.ID("their other payment") || got[0].Confirmations != -1 {
		t.Errorf("%+v", got)
	}
	f.Answer("getrawtransaction", rpc.Errorf(rpc.NotFound, "No such mempool or blockchain transaction"))
	f.Answer("getconvergence", rpc.Errorf(rpc.NotFound, "no such thing"))
	f.Run(t, "wallet", "history").Expect(t, cmdutil.ExitOK, "lost:", "the sender can send it again")
}

// An incoming payment was confirmed and undone by a reorganisation before the wallet was opened.
func TestHistoryFindsWhatAReorganisationUndid(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	tx, theirs := cmdtest.IncomingTx(""), cmdtest.IncomingTx("to somebody else")
	theirs.Outputs[0].To = chain.Address(cmdtest.ID("somebody else"))
	txs := map[string]*chain.Tx{cmdtest.QuotedJSON(t, tx.ID()): tx, cmdtest.QuotedJSON(t, theirs.ID()): theirs}
	f.Answers["getrawtransaction"] = func(params []json.RawMessage) any {
		return rpc.Tx{Hex: txs[string(params[0])].Bytes(), Confirmations: new(int64(-1)), Blocks: []chain.Hash{cmdtest.ID("off")}}
	}
	f.Answer("getconvergence", rpc.Agreement{Conflict: new(cmdtest.ID("rival"))})
	undone := rpc.ReorgRecord{At: 5_000_000, ReorgEvent: rpc.ReorgEvent{Txs: []rpc.TxFate{{ID: theirs.ID(), Fate: "conflicted"}, {ID: tx.ID(), Fate: "conflicted"}}}}
	f.Answer("getreorgs", []rpc.ReorgRecord{undone})
	for range 2 { // the second time, the journal has the payment
		got := historyOf(t, f)
		if len(got) != 1 || got[0].ID != tx.ID() || got[0].Kind != kindReceived || got[0].Fate != fateConflicted || got[0].Time != 5000 {
			t.Fatalf("%+v", got)
		}
		f.Answer("getreorgs", []rpc.ReorgRecord{})
	}
}

// If the journal has the transaction that replaced a payment, history does not fetch the other
// payments.
func TestHistoryLooksInTheJournalFirst(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t)
	mine := chain.Prefunded()[0]
	spend := func(fee chain.Amount) *chain.Tx {
		return &chain.Tx{
			Inputs:  []chain.Input{{Prev: chain.OutPoint{Tx: cmdtest.ID("coin")}, Value: 8 * chain.CRN, Owner: mine}},
			Outputs: []chain.Output{{Value: 8*chain.CRN - fee, To: chain.Address(cmdtest.ID("shop"))}},
		}
	}
	old, better := spend(1000), spend(2000)
	replaced := old.ID()
	if err := w.Record(wallet.Record{Tx: old, Time: 5000, Made: true}, wallet.Record{Tx: better, Time: 5001, Made: true, Replaces: &replaced}); err != nil {
		t.Fatal(err)
	}
	past := []rpc.Account{{Tx: better.ID(), Spent: rpc.Amount(8 * chain.CRN), Time: 5001}}
	for i := range uint64(50) {
		past = append(past, rpc.Account{
			Tx: chain.SumHash([]byte{byte(i)}), Spent: rpc.Amount(chain.CRN), Confirmations: int64(i + 1), Time: int64(1000 - i),
			Height: new(100 - i), Position: new(uint32(1)), Block: new(cmdtest.ID("block")),
		})
	}
	cmdtest.AnswerHistory(t, f, past)
	f.Answer("getrawtransaction", rpc.Errorf(rpc.NotFound, "No such mempool or blockchain transaction"))
	got := historyOf(t, f, "--limit", "2")
	if len(got) != 2 || got[1].Fate != fateReplaced || *got[1].By != better.ID() {
		t.Errorf("%+v", got)
	}
	if n := f.Calls["getrawtransaction"]; n != 2 {
		t.Errorf("%d transactions were asked for, 2 are shown", n)
	}
}

// A miner's history is longer than a page.
func TestHistoryReadsEveryPage(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	var pages [2][]rpc.Account
	for i := range uint64(historyPage + 5) {
		height := 2000 - i
		page := &pages[i/historyPage]
		*page = append(*page, rpc.Account{
			Tx: chain.SumHash([]byte{byte(i), byte(i >> 8)}), Received: rpc.Amount(chain.CRN), Confirmations: int64(i + 1),
			Time: int64(height), Height: new(height), Position: new(uint32(0)), Block: new(cmdtest.ID("block")),
		})
	}
	cmdtest.AnswerHistory(t, f, pages[0], pages[1])
	f.AnswerDepths("1 1 1")
	all := historyOf(t, f, "--limit", "0")
	if len(all) != historyPage+5 || *all[0].Height != 2000 || all[len(all)-1].Confirmations != historyPage+5 {
		t.Errorf("%d entries", len(all))
	}
	s := f.Run(t, "wallet", "history", "--limit", "2")
	s.Expect(t, cmdutil.ExitOK, "mined", "+1.00000000 CRN", "confirmed, 1 deep at height 2000")
	if n := strings.Count(s.Out, "mined"); n != 2 {
		t.Errorf("%d lines:\n%s", n, s.Out)
	}
}

func TestHistoryOfNothing(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	f.Run(t, "wallet", "history").Expect(t, cmdutil.ExitOK, "no payments yet")
	if got := historyOf(t, f); got == nil || len(got) != 0 {
		t.Errorf("%+v", got)
	}
}
