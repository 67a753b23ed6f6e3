package nodecmd

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/regtest"
	"cairn/wallet"
)

// A recipient waits for a request that is paid in two parts, one of which is dropped and then double-spent.
func TestMineReorgUndoesPaymentThatWaitHasCounted(t *testing.T) {
	run := newShop(t, regtest.Config{}).run
	keys, err := wallet.Derive(wallet.PrefundedMnemonic, "regtest")
	if err != nil {
		t.Fatal(err)
	}
	key, err := keys.Key(wallet.Receive, 1_000_000) // too far for the wallet to find
	if err != nil {
		t.Fatal(err)
	}
	shop := chain.Regtest().FormatAddress(key.Public())
	request := "cairn:" + shop + "?amount=5"
	timesOut := func(want string) {
		t.Helper()
		run(cmdutil.ExitUnknown, want, "wait", request, "--timeout", "1ms")
	}
	timesOut("no payment to the address")
	first := run(0, "", "send", shop, "2", "--quiet")
	second := run(0, "", "send", shop, "3", "--quiet")
	run(0, "", "mine", "generate", "5")
	timesOut("incoming: 5 CRN in 2 payments")
	run(0, "", "mine", "generate", "1")
	run(0, "received 5 CRN in 2 payments", "wait", request)
	run(cmdutil.ExitFailure, "has 6 confirmations", "mine", "reorg", "5", "--double-spend", second)
	run(0, "mined 1 payment again", "mine", "reorg", "6", "--drop", second)
	timesOut("not confirmed yet")
	run(0, "", "mine", "generate", "1")
	run(0, "double-spent", "mine", "reorg", "6", "--double-spend", second)
	run(cmdutil.ExitFailure, "ruled out", "wait", second)
	timesOut("3 of 5 CRN are still missing")
	run(0, "incoming: 2 CRN in "+first, "wait", shop)
	run(cmdutil.ExitUsage, "mistyped", "wait", shop[:30])
	run(cmdutil.ExitUsage, "asks for 5", "wait", request, "4")
}
