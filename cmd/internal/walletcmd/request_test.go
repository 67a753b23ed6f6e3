package walletcmd

import (
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/invoice"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/wallet"
)

func TestSendPaysPaymentRequestURI(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 20))
	tx := acceptPayment(t, f)
	uri := invoice.Request{Address: cmdtest.OtherAddress(), Amount: rpc.Amount(7 * chain.CRN), Label: "Rosa\x1b[2J"}.URI()
	got := cmdtest.DecodeOK[payment](t, f.Run(t, "send", uri, "--json"))
	if got.Amount != rpc.Amount(7*chain.CRN) || got.To != cmdtest.OtherAddress() || got.Label != `Rosa\x1b[2J` {
		t.Errorf("%+v of %+v", got, tx)
	}
	f.Run(t, "send", uri, "7", "--dry-run").Expect(t, cmdutil.ExitOK, "would send")
	f.Run(t, "send", uri, "8").Expect(t, cmdutil.ExitFailure, "asks for 7 CRN, not for 8")
	f.Run(t, "send", "cairn:"+cmdtest.OtherAddress()).Expect(t, cmdutil.ExitFailure, "AMOUNT is missing")
	f.Run(t, "send", "cairn:"+cmdtest.OtherAddress(), "2", "--dry-run").Expect(t, cmdutil.ExitOK, "would send")
	f.Run(t, "send", "cairn:"+chain.Main().FormatAddress(chain.Prefunded()[0])+"?amount=1").Expect(t,
		cmdutil.ExitFailure, "belongs to another network")
}

func TestSendShowsLabelAndMessageOfRequest(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 20))
	uri := "cairn:" + cmdtest.OtherAddress() + "?label=Order#12&message=ten%20stones&amount=3"
	f.Run(t, "send", uri, "--dry-run").Expect(t, cmdutil.ExitOK, " 3 CRN", `requested as "Order#12: ten stones"`)
	f.Run(t, "send", uri, "--dry-run", "--json").Expect(t, cmdutil.ExitOK, `"message": "ten stones"`)
	f.Run(t, "send", uri+"&message=x", "--dry-run").Expect(t, cmdutil.ExitFailure, "2 times")
}

// Every request has a new address, and its QR code fits into 80 columns.
func TestPaymentRequestPrintsQRCode(t *testing.T) {
	dir := t.TempDir()
	w, err := wallet.Create(filepath.Join(dir, datadir.Wallet), "dev", wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true})
	if err != nil {
		t.Fatal(err)
	}
	ask := func(args ...string) cmdtest.Result {
		return cmdtest.Run(t, append([]string{"wallet", "request", "--data-dir", dir}, args...)...)
	}
	first, second := ask("1.5", "--json"), ask("--label", "Rosa", "--json")
	one, two := cmdtest.Decode[invoice.Request](t, first), cmdtest.Decode[invoice.Request](t, second)
	if one.Address == two.Address || one.Amount != 150_000_000 || two.Amount != 0 || two.Label != "Rosa" {
		t.Errorf("%+v, %+v", one, two)
	}
	ask("1.5").Expect(t, cmdutil.ExitOK, "cairn:dcrn1", "?amount=1.5")
	long := ask("1", "--qr", "--message", strings.Repeat("x", 350))
	long.Expect(t, cmdutil.ExitOK, "█▀")
	for line := range strings.Lines(long.Out) {
		if n := len([]rune(strings.TrimSpace(line))); n > 80 && !strings.HasPrefix(line, "cairn:") {
			t.Errorf("%d columns", n)
		}
	}
	ask("1", "--message", strings.Repeat("x", 400)).Expect(t, cmdutil.ExitFailure, "too long for a QR code")
	ask("0").Expect(t, cmdutil.ExitFailure, "must be above 0")
	ask("1", "2").Expect(t, cmdutil.ExitFailure, `unexpected argument "2"`)
	expectUsedUp(t, w, wallet.Receive, 5) // the first one, which no request gets, and none for the refused requests
}

func TestWalletListPrintsWalletsInDataDir(t *testing.T) {
	dir := t.TempDir()
	bare := wallet.Options{NoPassphrase: true}
	list := func() cmdtest.Result { return cmdtest.Run(t, "wallet", "list", "--data-dir", dir) }
	list().Expect(t, cmdutil.ExitOK, "no wallet in")
	for _, name := range []string{"wallet.json", "savings.json"} {
		if _, err := wallet.Create(filepath.Join(dir, name), "dev", wallet.PrefundedMnemonic, "", bare); err != nil {
			t.Fatal(err)
		}
	}
	testfile.Write(t, filepath.Join(dir, datadir.Peers), `{"peers": []}`)
	text := testfile.Read(t, dir, datadir.Wallet)
	testfile.Write(t, filepath.Join(dir, "torn.json"), string(text[:len(text)/2]))
	s := list()
	s.Expect(t, cmdutil.ExitOK, "savings.json", "keys unencrypted", "torn.json", "wallet file damaged")
	cmdtest.Run(t, "wallet", "address", "--wallet", "savings.json", "--data-dir", dir).Expect(t, cmdutil.ExitOK, "dcrn1")
	s.ExpectAbsent(t, datadir.Peers)
}
