package walletcmd

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge/txstate"
	"cairn/rpc"
	"cairn/wallet"
)

// find returns the first group of a pattern in a command's output.
func find(t *testing.T, pattern, text string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("no match for %s in:\n%s", pattern, text)
	}
	return match[1]
}

// The wallet lists only some of the rewards, and one transaction can spend still fewer.
func TestSendNamesMaximumThatItCanPay(t *testing.T) {
	if testing.Short() {
		t.Skip("mines thousands of blocks, and signs for each")
	}
	n := newNetwork(t)
	n.generate(1500, n.address())
	to := n.p.FormatAddress(other)
	refused := n.use("send", to, "50000")
	refused.Expect(t, cmdutil.ExitFailure, "too many coins")
	most := find(t, `at most\s+([\d.]+)`, refused.Err)
	n.use("send", to, most, "--dry-run").Expect(t, cmdutil.ExitOK)

	own := find(t, `cairn send (\w+) --all --wait 1`, refused.Err)
	combined := n.use("send", own, "--all")
	combined.Expect(t, cmdutil.ExitOK, "3 payments")
	wait := strings.Fields("wait" + find(t, `cairn watch(( [0-9a-f]{8}){3}) `, combined.Out))
	n.generate(2, other)
	n.run(append(wait, "--confirmations", "1")...).Expect(t, cmdutil.ExitOK)
	n.use("send", to, "50000").Expect(t, cmdutil.ExitOK)
}

func TestWaitForSeveralPaymentsNeedsAll(t *testing.T) {
	n := newNetwork(t)
	n.generate(3, n.address())
	confirmed := n.pay(deliver, "1").ID().String()
	n.generate(1, other)
	waiting := n.pay(deliver, "2").ID().String()
	for _, ids := range [][]string{{confirmed, waiting}, {waiting, confirmed}} {
		n.run("wait", ids[0], ids[1], "--confirmations", "1", "--timeout", "1ms").Expect(t, cmdutil.ExitUnknown, ids[0]+" "+ids[1])
	}
	n.generate(1, other)
	n.run("wait", confirmed, waiting, "--confirmations", "1").Expect(t, cmdutil.ExitOK)
}

func TestSendAllNamesWhatStays(t *testing.T) {
	reward, incoming := cmdtest.Coin("reward", 50), cmdtest.Coin("incoming", 2)
	reward.Coinbase, reward.Height = true, 41
	incoming.Confirmations, incoming.Height = 0, 0
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 3), reward, incoming)
	acceptPayment(t, f)
	key, err := schnorr.NewPrivateKey([32]byte{1}) // the prefunded addresses belong to the wallet
	if err != nil {
		t.Fatal(err)
	}
	own, stranger := cmdtest.FirstAddress(), chain.Dev().FormatAddress(key.Public())
	for _, c := range []struct {
		name, to, payee string
		mining          bool
		want            remainder
	}{
		{"mining for the wallet", stranger, own, true, remainder{50e8, 2e8, true}},
		{"mining for another", stranger, stranger, true, remainder{50e8, 2e8, false}},
		{"not mining", stranger, own, false, remainder{50e8, 2e8, false}},
		{"combining coins", own, own, true, remainder{}},
	} {
		info := rpc.MiningInfo{Pay: c.payee}
		info.Mining.On = c.mining
		f.Answer("getmininginfo", info)
		if got := cmdtest.DecodeOK[payment](t, f.Run(t, "send", c.to, "--all", "--json")).remainder; got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
	r := f.Run(t, "send", stranger, "--all")
	r.Expect(t, cmdutil.ExitOK, "50 CRN in immature rewards", "--mine-to", "goes on mining")
	if _, advice, _ := strings.Cut(r.Out, "--mine-to"); strings.Contains(advice, stranger) {
		t.Errorf("the advice is to mine to an address that may be a customer's:\n%s", r.Out)
	}
}

func TestBumpTakesFeeFromCombinedCoins(t *testing.T) {
	n := newNetwork(t)
	own := n.address()
	n.generate(5, own)
	old := result[payment](n, "send", n.p.FormatAddress(own), "--all")
	got := result[replacementResult](n, "bump", old.ID.String())
	if got.Fee <= old.Fee || got.Change+got.Fee != old.Amount+old.Fee {
		t.Errorf("%+v replaces %+v", got, old)
	}
	if state := n.entry(*old.ID).Fate; state != txstate.Replaced {
		t.Errorf("the original is %s", state)
	}
}

// Fees make the eight newest rewards the largest. A fork undoes them, along with the payments' block.
func TestSendSurvivesForkThatUndoesYoungReward(t *testing.T) {
	n := newNetworkWithRules(t, func(p *chain.Params) { p.Maturity = 3 })
	own := n.address()
	n.generate(30, own)
	for i := range 8 {
		n.submit(chaintest.Pay(n.p, chaintest.Funds(n.p, i), chaintest.Key(i), chain.CRN/100))
		n.generate(1, own)
	}
	n.generate(2, other)
	paid := map[string]chain.Hash{}
	for _, amount := range []string{"5", "49", "50", "100", "500"} {
		paid[amount] = n.pay(deliver, amount).ID()
	}
	n.generate(1, other)
	call[any](n, "invalidateblock", call[chain.Hash](n, "getblockhash", 31))
	n.generate(15, other)
	for amount, id := range paid {
		if e := n.entry(id); e.Fate != txstate.Confirmed {
			t.Errorf("%s CRN after the fork: %+v", amount, e)
		}
	}
}

// youngRewardAndOldCoins returns a reward that is mature but not buried, and two older coins of this many grains.
func youngRewardAndOldCoins(grains rpc.Amount) []rpc.Coin {
	young, first, second := cmdtest.Coin("young", 50), cmdtest.Coin("first", 0), cmdtest.Coin("second", 0)
	young.Coinbase, young.Height = true, 35
	first.Amount, first.Height = grains, 2
	second.Amount, second.Height = grains, 3
	return []rpc.Coin{young, first, second}
}

// One input costs 448 grains, and two cost 728.
func TestSendSpendsYoungRewardIfFurtherCoinMakesFeeTooHigh(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, youngRewardAndOldCoins(5000)...)
	for amount, inputs := range map[string]int{"0.00007280": 2, "0.00007279": 1} {
		if got := cmdtest.DecodeOK[payment](t, f.Run(t, "send", cmdtest.OtherAddress(), amount, "--dry-run", "--json")); got.Inputs != inputs {
			t.Errorf("%s CRN: %+v, want %d inputs", amount, got.paymentTx, inputs)
		}
	}
}

// The original has no change. Its replacement costs 1,456 grains with the reward, and over 1,800 with the old coins.
func TestBumpSpendsYoungRewardIfFurtherCoinMakesFeeTooHigh(t *testing.T) {
	for amount, inputs := range map[chain.Amount]int{30_000: 3, 15_000: 2} {
		f, w := cmdtest.NewFakeNodeWithCoins(t, youngRewardAndOldCoins(850)...)
		in := chain.Input{Prev: chain.OutPoint{Tx: cmdtest.ID("spent")}, Value: amount + 368, Owner: addressAt(t, w, wallet.Receive, 0)}
		old := &chain.Tx{Inputs: []chain.Input{in}, Outputs: []chain.Output{{Value: amount, To: studentAddress(1)}}}
		showInPool(t, f, old)
		got := cmdtest.DecodeOK[replacementResult](t, f.Run(t, "bump", old.ID().String(), "--fee-rate", "4000", "--dry-run", "--json"))
		if got.Inputs != inputs {
			t.Errorf("%d grains: %+v, want %d inputs", amount, got, inputs)
		}
	}
}

// A payment spends two rewards. A fork undoes one, and a second payment then spends the other.
func TestHistoryKeepsPaymentRuledOutAfterPayingAgain(t *testing.T) {
	n := newNetwork(t)
	n.generate(2, n.address())
	first := n.pay(deliver, "70").ID()
	n.generate(1, other)
	call[any](n, "invalidateblock", call[chain.Hash](n, "getblockhash", 2))
	n.generate(30, other)
	if e := n.entry(first); !e.Dead {
		t.Fatalf("after the fork: %+v", e)
	}
	n.pay(deliver, "20")
	n.generate(1, other)
	if e := n.entry(first); !e.Dead {
		t.Errorf("after the second payment: %+v", e)
	}
}

// Each of a payment's two coins is spent by a rival, and only one rival is deep.
func TestHistoryRulesPaymentOutByItsDeepestRival(t *testing.T) {
	n := newNetwork(t)
	n.generate(2, n.address())
	lost := n.pay(swallow, "70")
	keys, err := n.openWallet().Unlock("")
	n.must(err)
	for i, depth := range []int{6, 1} {
		in := lost.Inputs[1-i]
		rival := &chain.Tx{Inputs: []chain.Input{in}, Outputs: []chain.Output{{Value: in.Value - 1000, To: other}}}
		n.must(keys.Sign(rival, n.p.GenesisID()))
		n.submit(rival)
		n.generate(depth, other)
		if e := n.entry(lost.ID()); !e.Dead {
			t.Errorf("with %d rivals: %+v", i+1, e)
		}
	}
}

func TestHistoryFoldsUndoneRewards(t *testing.T) {
	n := newNetwork(t)
	n.generate(15, n.address())
	call[any](n, "invalidateblock", call[chain.Hash](n, "getblockhash", 2))
	r := n.use("wallet", "history")
	r.Expect(t, cmdutil.ExitOK, "mined, 14 blocks  +700  undone")
	if lines := strings.Count(r.Out, "mined"); lines != 2 {
		t.Errorf("%d lines of rewards:\n%s", lines, r.Out)
	}
}

// The wallet has outlived its chain, so the node has never seen the coins of its old payments.
func TestHistoryFoldsPaymentsOfAnotherChain(t *testing.T) {
	const payments = 3
	n := newNetwork(t)
	own, w := n.address(), n.openWallet()
	for i := range payments {
		in := chain.Input{Prev: chain.OutPoint{Tx: cmdtest.ID(fmt.Sprint(i))}, Value: 50 * chain.CRN, Owner: own}
		tx := &chain.Tx{Inputs: []chain.Input{in}, Outputs: []chain.Output{{Value: chain.CRN, To: chaintest.Address(stranger)}}}
		n.must(w.Record(wallet.Record{Tx: tx, Time: 1, Made: true}))
	}
	n.generate(defaultLimit, own)
	r := n.use("wallet", "history")
	r.Expect(t, cmdutil.ExitOK, "3 older payments", w.JournalPath())
	r.ExpectAbsent(t, "lost")
	if lost := strings.Count(n.use("wallet", "history", "--limit", "0").Out, "lost:"); lost != payments {
		t.Errorf("--limit 0 lists %d lost payments", lost)
	}
	if list := result[[]historyEntry](n, "wallet", "history"); len(list) != defaultLimit+payments {
		t.Errorf("JSON has %d entries", len(list))
	}
	n.must(os.Remove(w.JournalPath()))
	n.use("wallet", "history").ExpectAbsent(t, "older payments")
}
