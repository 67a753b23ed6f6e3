package walletcmd

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
)

func historyOf(t *testing.T, f *cmdtest.FakeNode, args ...string) []historyEntry {
	t.Helper()
	return cmdtest.DecodeOK[[]historyEntry](t, f.Run(t, append([]string{"wallet", "history", "--json"}, args...)...))
}

// A miner's history is longer than a page.
func TestHistoryReadsEveryPage(t *testing.T) {
	const historyPage = 1000
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	f.Answer("getstatus", rpc.Status{Height: 2000, Tip: cmdtest.ID("tip")})
	f.AnswerFor(t, "getblockhash", 2000, cmdtest.ID("tip"))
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
	s.Expect(t, cmdutil.ExitOK, "mined, 2 blocks  +2   1–2 deep, risk ≤20 %", "older rewards are left out")
	if n := strings.Count(s.Out, "mined"); n != 1 {
		t.Errorf("%d lines:\n%s", n, s.Out)
	}
}

// "Confirmed" is the verdict at depth 6, but a history also leaves out payments that are only 1 deep.
func TestHistoryDoesNotCallOmittedPaymentsConfirmed(t *testing.T) {
	for _, open := range []int{0, 1} {
		note := omissionNote(walletview.History{Omitted: walletview.OmittedPayments, Open: open})
		if !strings.Contains(note, "a block") || strings.Contains(note, "confirmed") {
			t.Errorf("with %d open payments: %s", open, note)
		}
	}
	cmdtest.Run(t, "wallet", "history", "--help").Expect(t, cmdutil.ExitOK, "neither in a block nor ruled out")
}

func TestHistoryOfEmptyWalletListsNoPayments(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	f.Run(t, "wallet", "history").Expect(t, cmdutil.ExitOK, "no payments yet")
	if got := historyOf(t, f); got == nil || len(got) != 0 {
		t.Errorf("%+v", got)
	}
}
