package nodecmd

import (
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/regtest"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

// shop runs commands on a regtest node.
type shop struct {
	*testing.T
	dir string
}

func newShop(t *testing.T, cfg regtest.Config) shop {
	n, err := regtest.Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return shop{t, n.Dir()}
}

func (s shop) run(code int, want string, args ...string) string {
	s.Helper()
	r := cmdtest.Run(s.T, append(args, "--data-dir", s.dir)...)
	if r.Code != code || !strings.Contains(r.Out+r.Err, want) {
		s.Fatalf("%v exits with %d, want %d and %q:\n%s%s", args, r.Code, code, want, r.Err, r.Out)
	}
	return strings.TrimSpace(r.Out)
}

func (s shop) timesOut(want string, args ...string) {
	s.Helper()
	s.run(cmdutil.ExitUnknown, want, append([]string{"wait", "--timeout", "1ms"}, args...)...)
}

func TestMineGeneratePaysNoAddressThatWasHandedOut(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newShop(t, regtest.Config{})
	own := s.run(0, "", "wallet", "address")
	s.run(0, own, "mine", "generate", "1", "--json")
	request := s.run(0, "", "wallet", "request", "100")
	s.run(0, own, "mine", "generate", "7", "--json")
	s.run(0, "", "mine", "reorg", "2")
	s.timesOut("no payment to the address", request)
	s.run(0, "(mining reward)", "wait", own)
	s.timesOut("no payment to the address", own, "--payments")
}

func TestWaitCountsNoRewardsForRequest(t *testing.T) {
	s := newShop(t, regtest.Config{})
	address := s.run(0, "", "wallet", "address", "--new")
	s.run(0, "", "mine", "generate", "7", "--to", address)
	request := "cairn:" + address + "?amount=12.5"
	s.timesOut("no payment to the address", request)
	s.run(0, "received 50 CRN", "wait", address, "12.5")
}

func TestWalletAddressShowsNoAddressOfACustomer(t *testing.T) {
	s := newShop(t, regtest.Config{AutoMine: 6})
	customer := s.run(0, "", "wallet", "address", "--new")
	s.run(0, "", "wallet", "create", "--no-passphrase", "--wallet", filepath.Join(s.dir, "payer.json"))
	s.run(0, "", "send", s.run(0, "", "wallet", "address", "--wallet", "payer.json"), "5")
	s.run(0, "", "send", s.run(0, "", "wallet", "address"), "4", "--wallet", "payer.json")
	s.timesOut("no payment to the address", customer, "4")
}

func TestWaitCountsWholeAmountOfRequest(t *testing.T) {
	s := newShop(t, regtest.Config{AutoMine: 6})
	path := filepath.Join(s.dir, "shop.json")
	s.run(0, "", "wallet", "create", "--no-passphrase", "--wallet", path)
	customer := s.run(0, "", "wallet", "address", "--new", "--wallet", path)
	s.run(0, "", "send", customer, "0.01")
	for _, uri := range []string{"cairn:" + customer + "?label=Order#12&amount=3", strings.ToUpper("cairn:" + customer + "?amount=3")} {
		s.timesOut("2.99 of 3 CRN are still missing", uri)
	}
	s.run(cmdutil.ExitUsage, `"ammount"`, "wait", "cairn:"+customer+"?ammount=3")
}

func TestMineGeneratePaysAddressOfPrefundedWallet(t *testing.T) {
	s := newShop(t, regtest.Config{})
	s.run(0, "", "wallet", "balance")
	s.run(0, s.run(0, "", "wallet", "address"), "mine", "generate", "1", "--json")
}

// addNamedWallet creates a named node that has a wallet, and returns the wallet's path.
func (s shop) addNamedWallet(name string) string {
	s.Helper()
	dir, err := localnode.NamedDir(name)
	if err != nil {
		s.Fatal(err)
	}
	path := filepath.Join(dir, datadir.Wallet)
	s.run(0, "", "wallet", "create", "--no-passphrase", "--wallet", path)
	testfile.Write(s.T, filepath.Join(dir, datadir.HostKey), "")
	if err := localnode.RecordNetwork(dir, chain.Regtest()); err != nil {
		s.Fatal(err)
	}
	return path
}

func TestWaitCountsNoCoinsThatRecipientPaysToItself(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.NewHome(t)
	s := newShop(t, regtest.Config{AutoMine: 6})
	path := s.addNamedWallet("ben")
	first := s.run(0, "", "wallet", "address", "--wallet", path)
	s.run(0, "", "send", first, "5")
	s.run(0, "", "send", first, "--all", "--yes", "--wallet", path)
	const missing = "4 of 9 CRN are still missing"
	s.timesOut(missing, first, "9")
	s.timesOut(missing, first, "9", "--payments")
	s.timesOut(missing, "ben", "9")

	for _, amount := range []string{"1", "3"} { // the second payment needs the change of the first
		s.run(0, "", "send", s.run(0, "", "wallet", "address", "--new", "--wallet", path), amount, "--wallet", path)
		s.timesOut(missing, "ben", "9")
	}
	s.run(0, "", "send", "ben", "4")
	s.run(0, "received 9 CRN in 2 payments", "wait", "ben", "9")
}

func TestWaitForNameCountsPaymentsToAllReceivingAddresses(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.NewHome(t)
	s := newShop(t, regtest.Config{AutoMine: 6})
	s.addNamedWallet("beef")
	path := s.addNamedWallet("ben")
	s.run(0, "", "send", "ben", "2")
	s.run(0, "", "mine", "generate", "30", "--to", "ben") // more than the first page of the history
	s.run(0, "", "send", chain.Regtest().FormatAddress(chain.Prefunded()[0]), "1", "--wallet", path)
	s.timesOut("3 of 5 CRN are still missing", "ben", "5") // without rewards and change
	done := make(chan cmdtest.Result)
	go func() { done <- cmdtest.Run(t, "wait", "Ben", "5", "--data-dir", s.dir) }()
	w, err := wallet.Open(path)
	if err == nil {
		err = w.Advance(wallet.Usage{Receive: 2 * wallet.Gap})
	}
	if err != nil {
		t.Error(err)
	}
	second := s.run(0, "", "send", s.run(0, "", "wallet", "address", "--new", "--wallet", path), "3", "--quiet")
	(<-done).Expect(t, cmdutil.ExitOK, "received 5 CRN in 2 payments")
	s.run(0, "", "mine", "reorg", "6", "--double-spend", second)
	s.timesOut("still missing", "ben", "5")
	s.run(cmdutil.ExitUsage, "eight digits", "wait", "beef")
	s.run(cmdutil.ExitUsage, "nor is it one of the names", "wait", "bne", "5")
}

func TestAutomaticBlockFlagsRefuseBadValuesAndNetworks(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	run("regtest", "--automine", "-1").Expect(t, cmdutil.ExitFailure, "from 1 to 1000")
	run("regtest", "--block-time", "0.002").Expect(t, cmdutil.ExitFailure, "--block-time 2ms")
	run("regtest", "--block-time", "1ms").Expect(t, cmdutil.ExitFailure, "at least 10ms")
	run("node", "--automine", "1").Expect(t, cmdutil.ExitFailure, "--network regtest", "--mine")
}
