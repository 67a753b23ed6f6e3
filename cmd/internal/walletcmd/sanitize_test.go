package walletcmd

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/valuetext"
	"cairn/test/testfile"
	"cairn/wallet"
)

func TestSendAcceptsPastedValues(t *testing.T) {
	tx := cmdtest.ID("tx").String()
	for _, s := range []string{" " + tx + "\n", tx[:30] + "\r\n  " + tx[30:], "`" + tx + "`,", "\u200b\"" + tx + "\"", "(" + tx + ")"} {
		if got := valuetext.Sanitize(s); got != tx {
			t.Errorf("%q reads as %q", s, got)
		}
	}
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 20))
	to := cmdtest.OtherAddress()
	broken := to[:20] + "\n" + to[20:]
	for _, args := range [][]string{
		{broken, " 1.5 CRN"}, {" " + to + " ", "15e-1"}, {"cairn:" + to[:9] + "\r\n" + to[9:] + "?amount=1.5&label=Rosa M"},
	} {
		s := f.Run(t, append([]string{"send", "--dry-run"}, args...)...)
		s.Expect(t, cmdutil.ExitOK, " 1.5 CRN\n  address  "+to+"\n")
	}
	f.Run(t, "send", to, "1,5").Expect(t, cmdutil.ExitFailure, "use a decimal point, as in 0.5")
	f.Run(t, "send", to, "1 5").Expect(t, cmdutil.ExitFailure, "is not a number of CRN")
}

func TestRestoreAcceptsNumberedMnemonicWords(t *testing.T) {
	var paper strings.Builder
	for i, word := range strings.Fields(wallet.PrefundedMnemonic) {
		paper.WriteString([]string{"1. ", "2) ", "3.", "4 "}[i%4] + word + []string{"\n", ", ", "\t"}[i%3])
	}
	run := cmdtest.InEmptyHome(t)
	testfile.Write(t, "paper", paper.String())
	run("wallet", "restore", "--mnemonic-file", "paper", "--no-passphrase").Expect(t, cmdutil.ExitOK, cmdtest.FirstAddress())
}
