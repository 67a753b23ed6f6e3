package walletcmd

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

// If a result cannot be written to standard output, it is printed on standard error.
func TestResultsGoToStderrIfStdoutFails(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("large", 20))
	tx := acceptPayment(t, f)
	f.RunOnFullDisk(t, "send", cmdtest.OtherAddress(), "2", "--json").Expect(t, cmdutil.ExitUnknown,
		"no space left", "the command succeeded", fmt.Sprintf(`"txid": "%v"`, tx.ID()))
	f.RunOnFullDisk(t, "send", cmdtest.OtherAddress(), "2", "--dry-run").Expect(t, cmdutil.ExitFailure, "no space left")

	old := pendingPayment(t, f)
	tx = acceptPayment(t, f)
	f.RunOnFullDisk(t, "bump", old.ID().String()).Expect(t, cmdutil.ExitUnknown, "bumped "+old.ID().String())
	if !strings.Contains(f.RunOnFullDisk(t, "cancel", old.ID().String()).Err, tx.ID().String()) {
		t.Error("the id of the payment that cancels is lost")
	}

	f.RunOnFullDisk(t, "wallet", "address", "--new").Expect(t, cmdutil.ExitUnknown, "dcrn1")
	f.RunOnFullDisk(t, "wallet", "request", "5").Expect(t, cmdutil.ExitUnknown, "cairn:dcrn1")
}

func TestCreatePrintsMnemonicToStderrIfStdoutFails(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	fresh, words := filepath.Join(f.Dir, "fresh.json"), filepath.Join(f.Dir, "words")
	s := f.RunOnFullDisk(t, "wallet", "create", "--no-passphrase", "--wallet", fresh)
	s.Expect(t, cmdutil.ExitUnknown, "words    ")
	_, after, _ := strings.Cut(s.Err, "words    ")
	mnemonic, _, _ := strings.Cut(after, "\n")
	testfile.Write(t, words, mnemonic)
	first := f.Run(t, "wallet", "address", "--wallet", fresh)
	f.RunOnFullDisk(t, "wallet", "restore", "--no-passphrase", "--mnemonic-file", words, "--wallet", filepath.Join(f.Dir, "again.json")).
		Expect(t, cmdutil.ExitUnknown, strings.TrimSpace(first.Out))
}

func TestConfirmationPromptGivesAddressItsOwnLine(t *testing.T) {
	for name, to := range map[string]string{"ben": "ben", "": "this address"} {
		p := &payment{Name: name, To: "dcrn1q"}
		p.Amount, p.Fee = 150_000_000, 230
		if got, want := p.confirmationPrompt(), "address  dcrn1q\nSend 1.5 CRN to "+to+", fee 0.0000023 CRN?"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
