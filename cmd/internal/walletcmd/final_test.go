package walletcmd

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

func TestWalletMarksOnlyFinalCoinsAndPayments(t *testing.T) {
	old, recent := cmdtest.Coin("old", 1), cmdtest.Coin("recent", 2)
	old.Height, recent.Height = 39, 40
	f, _ := cmdtest.NewFakeNodeWithCoins(t, old, recent)
	const note = "finality is stalled: 2 of 4 votes, 3 needed"
	f.Answer("getstatus",
		rpc.Status{Height: 41, Tip: cmdtest.ID("tip"), FinalityInfo: rpc.FinalityInfo{FinalHeight: &old.Height, FinalityNote: note}})
	f.Run(t, "wallet", "balance").Expect(t, cmdutil.ExitOK, "spendable  3 CRN", "  final    1 CRN", note)

	var rewards []rpc.Account
	for _, c := range []rpc.Coin{recent, old} {
		rewards = append(rewards, rpc.Account{
			Tx: c.Tx, Received: rpc.Amount(chain.CRN), Confirmations: int64(42 - c.Height), Height: &c.Height,
			Position: new(uint32(0)), Block: new(cmdtest.ID("block")),
		})
	}
	cmdtest.AnswerHistory(t, f, rewards)
	f.AnswerDepths("2 2")
	unwrapped(f.Run(t, "wallet", "history")).Expect(t, cmdutil.ExitOK, "2 deep 5.6 %", "3 deep final")

	f.Answer("getstatus",
		rpc.Status{Height: 41, Tip: cmdtest.ID("tip"), FinalityInfo: rpc.FinalityInfo{FinalHeight: &old.Height, Halted: true}})
	f.Run(t, "wallet", "history").Expect(t, cmdutil.ExitOK,
		"2–3 deep, risk unknown", "mined, 2 blocks", "two conflicting blocks are final")
}

func TestSendDoesNotPayIfItCannotWaitForFinality(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
	acceptPayment(t, f)
	f.Run(t, "send", cmdtest.OtherAddress(), "1", "--wait", "final").Expect(t, cmdutil.ExitUsage, "has no validators")
	expectSent(t, f, 0)
}
