package walletcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/localwallet"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

// acceptPayment makes the fake node accept a payment, which is then stored in the returned transaction.
func acceptPayment(t *testing.T, f *cmdtest.FakeNode) *chain.Tx {
	tx := new(chain.Tx)
	f.Answers["sendrawtransaction"] = func(params []json.RawMessage) any {
		var raw rpc.Hex
		malformed := json.Unmarshal(params[0], &raw)
		got, err := chain.DecodeTx(raw)
		if err = cmp.Or(malformed, err); err != nil {
			t.Error(err)
			return rpc.Errorf(rpc.Decoding, "%v", err)
		}
		*tx = *got
		return tx.ID()
	}
	return tx
}

// expectSent fails the test unless the node has received this number of payments.
func expectSent(t *testing.T, f *cmdtest.FakeNode, want int) {
	t.Helper()
	if got := f.Calls["sendrawtransaction"]; got != want {
		t.Errorf("%d payments were sent, want %d", got, want)
	}
}

// expectUsedUp fails the test unless the wallet's file marks this number of addresses on a branch as used.
func expectUsedUp(t *testing.T, w *wallet.Wallet, b wallet.Branch, want uint32) {
	t.Helper()
	if saved, err := wallet.Open(w.Path()); err != nil || saved.Next(b) != want {
		t.Errorf("the wallet has not used up exactly %d addresses on branch %v: %v", want, b, err)
	}
}

func addressAt(t *testing.T, w *wallet.Wallet, b wallet.Branch, index uint32) chain.Address {
	t.Helper()
	a, err := w.Address(b, index)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestSendUsesOnlySpendableCoins(t *testing.T) {
	busy, young := cmdtest.Coin("busy", 1000), cmdtest.Coin("young", 1000)
	busy.SpentBy = new(cmdtest.ID("earlier payment"))
	young.Coinbase, young.Mature, young.Height = true, false, 40
	f, w := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("small", 1), cmdtest.Coin("large", 20), busy, young)
	tx := acceptPayment(t, f)
	got := cmdtest.DecodeOK[payment](t, f.Run(t, "send", cmdtest.OtherAddress(), "12.5", "--memo", "for the stones", "--json"))
	if _, err := chain.CheckTxs(chain.Dev(), []*chain.Tx{tx}); err != nil {
		t.Fatalf("no node would take it: %v", err)
	}
	if len(tx.Inputs) != 1 || tx.Inputs[0].Prev.Tx != cmdtest.ID("large") || string(tx.Memo) != "for the stones" {
		t.Errorf("%+v", tx)
	}
	paid := slices.IndexFunc(tx.Outputs, func(o chain.Output) bool { return o.To == chain.Prefunded()[9] })
	if len(tx.Outputs) != 2 || paid < 0 || tx.Outputs[paid].Value != 1_250_000_000 {
		t.Fatalf("pays %+v", tx.Outputs)
	}
	fee := (localwallet.UsualFeeRate*tx.Size() + 999) / 1000
	if *got.ID != tx.ID() || int(got.Fee) != fee || got.Amount != 1_250_000_000 || got.Change != rpc.Amount(750_000_000-fee) {
		t.Errorf("says %+v for a fee of %d", got, fee)
	}
	expectUsedUp(t, w, wallet.Change, 1)
	if tx.Outputs[1-paid].To != addressAt(t, w, wallet.Change, 0) {
		t.Error("the change goes elsewhere")
	}
}

func TestSendAllSpendsWholeBalance(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3), cmdtest.Coin("b", 4))
	tx := acceptPayment(t, f)
	f.Run(t, "send", cmdtest.OtherAddress(), "--all").Expect(t, cmdutil.ExitOK, "sent ", " 0 CRN back")
	if len(tx.Inputs) != 2 || len(tx.Outputs) != 1 || tx.Outputs[0].Value >= 7*chain.CRN || tx.Outputs[0].Value < 699_000_000 {
		t.Errorf("%+v", tx)
	}
	f, _ = cmdtest.NewFakeNodeWithCoins(t)
	f.Run(t, "send", cmdtest.OtherAddress(), "--all").ExpectAbsent(t, "--all instead")
}

func TestSendNeverLetsASettingOverrideTheAmount(t *testing.T) {
	to := cmdtest.OtherAddress()
	for _, args := range [][]string{{"send", to, "5"}, {"send", "cairn:" + to + "?amount=5"}} {
		f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 30))
		acceptPayment(t, f)
		t.Setenv("CAIRN_SEND_ALL", "true")
		f.Run(t, args...).Expect(t, cmdutil.ExitFailure, "the environment sets --all", "--all=false")
		expectSent(t, f, 0)

		t.Setenv("CAIRN_SEND_ALL", "")
		t.Setenv("CAIRN_ALL", "true") // for `cairn lab run`
		if got := cmdtest.DecodeOK[payment](t, f.Run(t, append(args, "--json")...)); got.Amount != 500_000_000 {
			t.Errorf("%q sends %v", args, got.Amount)
		}
	}
}

// A miner with more coins than one payment can spend sends all of them at once.
func TestSendAllSplitsManyCoinsIntoSeveralPayments(t *testing.T) {
	coins := make([]rpc.Coin, 1500)
	for i := range coins {
		coins[i] = cmdtest.Coin("mined", 50)
		coins[i].Index = uint32(i)
	}
	f, w := cmdtest.NewFakeNodeWithCoins(t, coins...)
	tx := acceptPayment(t, f)
	got := cmdtest.DecodeOK[payment](t, f.Run(t, "send", cmdtest.OtherAddress(), "--all", "--json"))
	if len(got.Parts) != 3 || got.ID != nil || got.Inputs != 1500 || got.Amount+got.Fee != rpc.Amount(75_000*chain.CRN) ||
		*got.Parts[2].ID != tx.ID() {
		t.Errorf("%+v", got)
	}
	if list, err := w.Records(); err != nil || len(list) != 3 {
		t.Errorf("the journal has %d payments, %v", len(list), err)
	}
	signed := f.Run(t, "send", cmdtest.OtherAddress(), "--all", "--sign-only")
	if n := len(regexp.MustCompile(`(?m)^01[0-9a-f]+$`).FindAllString(signed.Out, -1)); n != 3 {
		t.Errorf("%d payments in hex", n)
	}
	calls := 0
	take := f.Answers["sendrawtransaction"]
	f.Answers["sendrawtransaction"] = func(params []json.RawMessage) any {
		if calls++; calls > 1 {
			return rpc.Errorf(rpc.TxRejected, "mempool full")
		}
		return take(params)
	}
	f.Run(t, "send", cmdtest.OtherAddress(), "--all").Expect(t, cmdutil.ExitFailure, "sent 1 of 3 payments", "mempool full")
}

// send does not spend coins that are not worth their fee. Both balance and send report them.
func TestSendAndBalanceReportDust(t *testing.T) {
	grain := func(name string) rpc.Coin {
		c := cmdtest.Coin(name, 0)
		c.Amount = 1
		return c
	}
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 1), grain("b"), grain("c"))
	tx := acceptPayment(t, f)
	f.Run(t, "wallet", "balance").Expect(t, cmdutil.ExitOK, "1.00000002",
		"`cairn send` does not spend 0.00000002 CRN in 2 coins that are not worth the fee")
	if got := cmdtest.Decode[balance](t, f.Run(t, "wallet", "balance", "--json")); got.Dust != 2 || got.Confirmed != rpc.Amount(chain.CRN)+2 {
		t.Errorf("%+v", got)
	}
	f.Run(t, "send", cmdtest.OtherAddress(), "--all").Expect(t, cmdutil.ExitOK, "not spent: 0.00000002 CRN in 2 coins")
	if len(tx.Inputs) != 1 {
		t.Errorf("it spends %d coins", len(tx.Inputs))
	}
	f, _ = cmdtest.NewFakeNodeWithCoins(t, grain("b"))
	f.Run(t, "send", cmdtest.OtherAddress(), "1").Expect(t, cmdutil.ExitFailure, " 0 CRN can be spent",
		"left out: 0.00000001 CRN in 1 coin that is not worth the fee")
}

func TestSendDryRunChangesNothing(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
	s := f.Run(t, "send", cmdtest.OtherAddress(), "1", "--dry-run")
	s.Expect(t, cmdutil.ExitOK, "would send", "address  "+cmdtest.OtherAddress())
	expectSent(t, f, 0)
	expectUsedUp(t, w, wallet.Change, 0)
}

func TestSendPaysMempoolMinimumFee(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
	f.Answer("getmempoolinfo", rpc.PoolInfo{MinFee: 9000})
	rateOf := func(args ...string) uint64 {
		return cmdtest.DecodeOK[payment](t,
			f.Run(t, append([]string{"send", cmdtest.OtherAddress(), "1", "--dry-run", "--json"}, args...)...)).FeeRate
	}
	if got := rateOf(); got != 9000 {
		t.Errorf("%d grains per 1000 bytes", got)
	}
	f.Answer("estimatesmartfee", rpc.Estimate{Rate: 12000, Blocks: 2})
	if got := rateOf(); got != 12000 {
		t.Errorf("%d grains per 1000 bytes, the node estimates 12000", got)
	}
	if got := rateOf("--fee-rate", "9500"); got != 9500 {
		t.Errorf("%d grains per 1000 bytes", got)
	}
	f.Run(t, "send", cmdtest.OtherAddress(), "1", "--dry-run", "--fee-rate", "1500").Expect(t, cmdutil.ExitFailure, "at least 9000 grains")
	f.Answer("estimatesmartfee", rpc.Errorf(rpc.Misc, "it knows too little"))
	f.Answer("getmempoolinfo", rpc.PoolInfo{MinFee: 1000})
	if got := rateOf(); got != localwallet.UsualFeeRate {
		t.Errorf("%d grains per 1000 bytes without an estimate", got)
	}
}

func TestRejectedSendBroadcastsNothing(t *testing.T) {
	testenv.SkipIfShort(t)
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
	acceptPayment(t, f)
	pay := func(args ...string) cmdtest.Result { return f.Run(t, append([]string{"send"}, args...)...) }
	pay(cmdtest.OtherAddress(), "0.00001").Expect(t, cmdutil.ExitFailure, "above 10 %", "--allow-high-fee")
	pay(cmdtest.OtherAddress(), "4").Expect(t, cmdutil.ExitFailure, "not enough coins", "3 CRN can be spent")
	pay(cmdtest.OtherAddress(), "0").Expect(t, cmdutil.ExitFailure, "must be above 0", "Usage: cairn send")
	pay(cmdtest.OtherAddress(), "-1").Expect(t, cmdutil.ExitFailure, `amount "-1" is negative`, "Usage: cairn send")
	pay(cmdtest.OtherAddress(), "-1.5").Expect(t, cmdutil.ExitFailure, `amount "-1.5" is negative`)
	pay(cmdtest.OtherAddress(), "1", "-x").Expect(t, cmdutil.ExitFailure, "no flag -x")
	pay(cmdtest.OtherAddress(), "92233720369").Expect(t, cmdutil.ExitFailure, "too large: the maximum is")
	pay(cmdtest.OtherAddress(), "99999999999999999999999").Expect(t, cmdutil.ExitFailure, "too large")
	pay(cmdtest.OtherAddress(), "1", "--fee-rate", "999999999999").Expect(t, cmdutil.ExitFailure, "give a lower one")
	pay(cmdtest.OtherAddress(), "much").Expect(t, cmdutil.ExitFailure, "not a number of CRN")
	pay(cmdtest.OtherAddress(), "1.123456789").Expect(t, cmdutil.ExitFailure, "decimals")
	pay(cmdtest.OtherAddress()).Expect(t, cmdutil.ExitFailure, "AMOUNT is missing")
	pay(cmdtest.OtherAddress(), "1", "--all").Expect(t, cmdutil.ExitFailure, "unexpected argument")
	pay(chain.Main().FormatAddress(chain.Prefunded()[0]), "1").Expect(t, cmdutil.ExitFailure, "belongs to another network")
	pay(cmdtest.OtherAddress()+"q", "1").Expect(t, cmdutil.ExitFailure, "mistyped", "checksum is wrong")
	pay(cmdtest.OtherAddress()[:40], "1").Expect(t, cmdutil.ExitFailure, "mistyped or truncated")
	pay(cmdtest.OtherAddress(), "1", "--memo", string(make([]byte, 81))).Expect(t, cmdutil.ExitFailure, "memo of 81 bytes")
	expectSent(t, f, 0)
	pay(cmdtest.OtherAddress(), "0.00001", "--allow-high-fee").Expect(t, cmdutil.ExitOK, "sent ")
}

// The error reports immature coins, and when they can be spent.
func TestSendReportsImmatureCoins(t *testing.T) {
	young := cmdtest.Coin("young", 50)
	young.Coinbase, young.Mature, young.Height = true, false, 40
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3), young)
	f.Run(t, "send", cmdtest.OtherAddress(), "4").Expect(t, cmdutil.ExitFailure,
		"3 CRN can be spent", "50 CRN more are immature, the first of them for 1 more block:")
}

// The error reports the coins that our own unconfirmed payments spend.
func TestSendReportsCoinsInUnconfirmedPayments(t *testing.T) {
	busy := cmdtest.Coin("busy", 50)
	busy.SpentBy = new(cmdtest.ID("earlier payment"))
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3), busy)
	f.Run(t, "send", cmdtest.OtherAddress(), "4").Expect(t, cmdutil.ExitFailure, "waiting payments spend another 50 CRN")
}

var hexLine = regexp.MustCompile(`^[0-9a-f]+\n$`)

func TestSendDistinguishesRejectionFromLostResponse(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
	f.Answer("sendrawtransaction", rpc.Errorf(rpc.TxRejected, "txn-mempool-conflict"))
	f.Run(t, "send", cmdtest.OtherAddress(), "1").Expect(t, cmdutil.ExitFailure, "rejected the payment", "txn-mempool-conflict")
	if left, err := w.Records(); err != nil || len(left) != 0 {
		t.Errorf("the journal holds a refused payment: %v, %v", left, err)
	}
	signed := f.Run(t, "send", cmdtest.OtherAddress(), "1", "--sign-only")
	if !hexLine.MatchString(signed.Out) {
		t.Errorf("not hex alone: %q", signed.Out)
	}
	if !strings.Contains(signed.Err, "before your next payment, which may spend the same coins") {
		t.Errorf("the signer is not told that the coins stay free: %q", signed.Err)
	}
	f.Run(t, "send", cmdtest.OtherAddress(), "3").Expect(t, cmdutil.ExitFailure, "give --all instead of an amount")
	f.Answer("sendrawtransaction", cmdtest.HangUp)
	f.Run(t, "send", cmdtest.OtherAddress(), "1").Expect(t, cmdutil.ExitUnknown, "may or may not have accepted",
		"cairn wallet history --data-dir")
	f.Answer("sendrawtransaction", cmdtest.ID("another"))
	f.Run(t, "send", cmdtest.OtherAddress(), "1").Expect(t, cmdutil.ExitFailure, "instead of the payment's id")
}

// A node can fail after it has added a payment to its mempool.
func TestSendKeepsPaymentThatNodeMayHaveAccepted(t *testing.T) {
	for _, c := range []struct {
		answer rpc.Code
		exit   int
		says   string
	}{
		{rpc.Misc, cmdutil.ExitUnknown, "may or may not have accepted"},
		{rpc.Internal, cmdutil.ExitUnknown, "may or may not have accepted"},
		{rpc.TxInChain, cmdutil.ExitOK, "sent "},
	} {
		f, w := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
		f.Answer("sendrawtransaction", rpc.Errorf(c.answer, "an error"))
		f.Run(t, "send", cmdtest.OtherAddress(), "1").Expect(t, c.exit, c.says)
		if kept, err := w.Records(); err != nil || len(kept) != 1 {
			t.Errorf("code %d: the journal has %v, %v", c.answer, kept, err)
		}
	}
}

func TestSendWithWaitFlagWaitsForConfirmations(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
	tx := acceptPayment(t, f)
	f.AnswerDepths("0 0", "2 2")
	got := cmdtest.DecodeOK[payment](t, f.Run(t, "send", cmdtest.OtherAddress(), "1", "--wait", "2", "--json"))
	if got.Waited == nil || got.Waited.Result != confirmation.Agreed || got.Waited.ID != tx.ID() {
		t.Errorf("%+v", got.Waited)
	}
	f.AnswerDepths("0 0", "-2 -2")
	f.Run(t, "send", cmdtest.OtherAddress(), "1", "--wait", "2").Expect(t, cmdutil.ExitFailure, "sent ", "excluded by at least 2 blocks")
	f.AnswerDepths("0 0")
	f.Run(t, "send", cmdtest.OtherAddress(), "1", "--wait", "2", "--nodes", "quorum", "--timeout", "1ms").
		Expect(t, cmdutil.ExitUnknown, "sent ", fmt.Sprintf("cairn wait %v --confirmations 2 --nodes quorum --data-dir", tx.ID()))
}

func TestSendHelpSaysThatOnlyNodesThatCountMustAgree(t *testing.T) {
	expectWords(t, cmdtest.Run(t, "send", "--help").Out, "confirmations on all nodes that count")
}

func TestSendRejectsOtherNetwork(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
	f.Answer("getnetworkparams", chain.Regtest())
	f.Run(t, "send", cmdtest.OtherAddress(), "1").Expect(t, cmdutil.ExitFailure, `is for "dev", this is "regtest"`)
}

// Coins that an unconfirmed payment spends do not count, but its unspent change does.
func TestBalanceExcludesSpentCoinsButCountsChange(t *testing.T) {
	busy, young, back, gone := cmdtest.Coin("busy", 8), cmdtest.Coin("young", 4), cmdtest.Coin("back", 3), cmdtest.Coin("gone", 1)
	busy.SpentBy, gone.SpentBy, young.Coinbase, young.Height = new(cmdtest.ID("payment")), new(cmdtest.ID("next")), true, 41
	back.Confirmations, gone.Confirmations, back.Height, gone.Height = 0, 0, 0, 0
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 1), cmdtest.Coin("b", 2), busy, young, back, gone)
	want := balance{
		Confirmed: rpc.Amount(3 * chain.CRN), Immature: rpc.Amount(4 * chain.CRN), Unconfirmed: rpc.Amount(3 * chain.CRN),
		Total: rpc.Amount(10 * chain.CRN), Coins: 4, Height: 41, Network: "dev",
	}
	if got := cmdtest.DecodeOK[balance](t, f.Run(t, "wallet", "balance", "--json")); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	f.Run(t, "wallet", "balance").Expect(t, cmdutil.ExitOK, "spendable   3 CRN",
		"waiting     3 CRN", "total      10 CRN")
}

// A restored wallet does not know which addresses were used.
func TestBalanceDiscoversUsedAddresses(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t)
	for index, coin := range map[uint32]rpc.Coin{12: cmdtest.Coin("near", 1), 25: cmdtest.Coin("far", 2)} {
		address := chain.Dev().FormatAddress(addressAt(t, w, wallet.Receive, index))
		f.AnswerFor(t, "getaddresssummary", address, rpc.AddressSummary{Coins: []rpc.Coin{coin}})
		f.AnswerFor(t, "getaddresshistory", address, []rpc.Account{{Height: new(uint64(7)), Position: new(uint32(1))}})
	}
	got := cmdtest.DecodeOK[balance](t, f.Run(t, "wallet", "balance", "--json"))
	if got.Confirmed != rpc.Amount(3*chain.CRN) || got.Coins != 2 {
		t.Errorf("%+v", got)
	}
	expectUsedUp(t, w, wallet.Receive, 26)
}

func TestSendRejectsWrongPassphrase(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3))
	sealed := filepath.Join(f.Dir, "sealed.json")
	quick := wallet.Options{WorkFactor: 4}
	if _, err := wallet.Create(sealed, "dev", wallet.PrefundedMnemonic, "right", quick); err != nil {
		t.Fatal(err)
	}
	tx := acceptPayment(t, f)
	pay := func() cmdtest.Result { return f.Run(t, "send", cmdtest.OtherAddress(), "1", "--wallet", sealed) }
	pay().Expect(t, cmdutil.ExitFailure, "no terminal to prompt for it")
	t.Setenv(passphraseVariable, "wrong")
	pay().Expect(t, cmdutil.ExitFailure, "wrong passphrase")
	expectSent(t, f, 0)
	right := filepath.Join(f.Dir, "passphrase")
	testfile.Write(t, right, "right\r\n")
	f.Run(t, "send", cmdtest.OtherAddress(), "1", "--wallet", sealed, "--passphrase-file", right).Expect(t, cmdutil.ExitOK, "sent ")
	if tx.Inputs[0].Prev.Tx != cmdtest.ID("a") || w.Sealed() {
		t.Errorf("%+v", tx)
	}
}

// --quiet prints only the payment's id.
func TestSendQuietPrintsOnlyID(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("large", 20))
	tx := acceptPayment(t, f)
	if s := f.Run(t, "send", cmdtest.OtherAddress(), "12.5", "--quiet"); s.Code != cmdutil.ExitOK || s.Out != tx.ID().String()+"\n" {
		t.Errorf("exit %d, printed %q%s", s.Code, s.Out, s.Err)
	}
}

func TestSendPaysNoMoreForDistantTarget(t *testing.T) {
	n := newNetwork(t)
	n.mine(n.address())
	rateWithin := func(blocks string) uint64 {
		return result[payment](n, "send", chain.Regtest().FormatAddress(other), "1", "--dry-run", "--within", blocks).FeeRate
	}
	want := rateWithin("2")
	for _, blocks := range []string{"1008", "1009", "99999"} {
		if got := rateWithin(blocks); got != want {
			t.Errorf("--within %s pays %d grains per 1000 bytes, and --within 2 pays %d", blocks, got, want)
		}
	}
}

func TestSendRefusesFlagsThatItWouldIgnore(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 150))
	acceptPayment(t, f)
	to := cmdtest.OtherAddress()
	cmdtest.ExpectFailures(t, func(args ...string) cmdtest.Result { return f.Run(t, args...) }, []cmdtest.Failure{
		{"send cairn:" + to + "?amount=1.5 --all --yes", cmdutil.ExitFailure, []string{"asks for 1.5 CRN, not for all"}},
		{"send " + to + " 5 --nodes quorum", cmdutil.ExitFailure, []string{"add --wait"}},
		{"send " + to + " 5 --timeout 1m", cmdutil.ExitFailure, []string{"add --wait"}},
		{"send " + to + " 5 --sign-only --wait 3", cmdutil.ExitFailure, []string{"nothing to wait for"}},
		{"send " + to + " 5 --fee-rate 3000 --within 1", cmdutil.ExitFailure, []string{"both set the fee"}},
		{"bump " + cmdtest.ID("tx").String() + " --fee-rate 3000 --within 1", cmdutil.ExitFailure, []string{"both set the fee"}},
		{"send " + to + " 5 --node=", cmdutil.ExitFailure, []string{"--node is empty"}},
		{"send " + to + " 5 --wallet=", cmdutil.ExitFailure, []string{"--wallet is empty"}},
		{"wallet balance --all --rpc 127.0.0.1:1", cmdutil.ExitFailure, []string{"--rpc selects one node"}},
	})
	expectSent(t, f, 0)

	t.Setenv("CAIRN_NODES", "quorum") // a setting is meant for the commands that wait
	f.Run(t, "send", "cairn:"+to, "--all", "--dry-run").Expect(t, cmdutil.ExitOK)
	f.Run(t, "send", to, "5", "--wait", "0", "--timeout", "1m").Expect(t, cmdutil.ExitOK)
	expectSent(t, f, 1)
}

func TestSendPrefersTypedWithinToFeeRateOfSettings(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 150))
	rate := func(flags ...string) uint64 {
		args := append([]string{"send", cmdtest.OtherAddress(), "5", "--dry-run", "--json"}, flags...)
		return cmdtest.DecodeOK[payment](t, f.Run(t, args...)).FeeRate
	}
	estimate := rate()
	t.Setenv("CAIRN_FEE_RATE", "77000")
	if set, typed := rate(), rate("--within", "2"); set != 77000 || typed != estimate {
		t.Errorf("pays %d without --within, and %d with it; the estimate is %d", set, typed, estimate)
	}
}
