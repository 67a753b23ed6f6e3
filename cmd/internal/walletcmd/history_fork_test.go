package walletcmd

import (
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// The peer is on another branch, which has also confirmed the newest entry, but not the reward before it.
func TestHistoryInfersNoRiskFromPaymentOnBothBranches(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	shared := cmdtest.IncomingTx()
	f.Answer("getrawtransaction", rpc.Tx{ID: shared.ID(), Hex: shared.Bytes()})
	cmdtest.AnswerHistory(t, f, []rpc.Account{
		{Tx: shared.ID(), Received: 7, Confirmations: 30, Height: new(uint64(12)), Position: new(uint32(1)), Block: new(cmdtest.ID("12"))},
		{Tx: cmdtest.ID("r"), Received: 7, Confirmations: 31, Height: new(uint64(11)), Position: new(uint32(0)), Block: new(cmdtest.ID("11"))},
	})
	f.AnswerDepths("30 -30")
	everywhere := rpc.ConvergenceInfo{Agreement: cmdtest.Agreement("30 30")}
	everywhere.Basis = &rpc.Basis{}
	f.AnswerFor(t, "getconvergence", shared.ID(), everywhere)
	f.Run(t, "wallet", "history").Expect(t, cmdutil.ExitOK, "31 deep  unknown")

	f.AnswerDepths("30 30")
	f.Run(t, "wallet", "history").Expect(t, cmdutil.ExitOK, "31 deep  <0.001")
}
