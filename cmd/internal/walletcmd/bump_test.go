package walletcmd

import (
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge/txstate"
	"cairn/rpc"
	"cairn/wallet"
)

// pendingPayment sends a payment from the wallet of NewFakeNodeWithCoins, adds it to the fake node's mempool, and
// marks the coins that it spends.
func pendingPayment(t *testing.T, f *cmdtest.FakeNode) *chain.Tx {
	t.Helper()
	tx := acceptPayment(t, f)
	f.Run(t, "send", cmdtest.OtherAddress(), "12.5", "--fee-rate", "2000").Expect(t, cmdutil.ExitOK)
	sent := *tx
	showInPool(t, f, &sent)
	return &sent
}

// showInPool adds a transaction to the fake node's mempool.
func showInPool(t *testing.T, f *cmdtest.FakeNode, tx *chain.Tx) {
	f.Answer("getrawtransaction", rpc.Tx{ID: tx.ID(), Hex: tx.Bytes(), Confirmations: new(int64(0))})
	fee := rpc.Amount(txstate.Fee(tx))
	f.Answer("getmempoolentry", rpc.PoolEntry{Fees: rpc.PoolFees{Base: fee, Descendant: fee}})
	f.Answer("getmempooldescendants", []chain.Hash{})
	f.Answer("getmempoolinfo", rpc.PoolInfo{MinFee: 1000, Increment: 1000, RelayFee: 1000})
}

func TestBumpRaisesTheFee(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("large", 20))
	old := pendingPayment(t, f)
	tx := acceptPayment(t, f)
	got := cmdtest.DecodeOK[replacementResult](t, f.Run(t, "bump", old.ID().String(), "--json"))
	if *got.ID != tx.ID() || got.Replaces != old.ID() || got.Canceled || got.Amount != 1_250_000_000 {
		t.Errorf("%+v", got)
	}
	if want := txstate.Fee(old) + chain.Amount(tx.Size()); txstate.Fee(tx) != want || got.Fee != rpc.Amount(want) {
		t.Errorf("fee %d, want %d", txstate.Fee(tx), want)
	}
	if tx.Inputs[0].Prev != old.Inputs[0].Prev || len(tx.Outputs) != 2 {
		t.Errorf("%+v", tx)
	}
	for i, o := range tx.Outputs {
		if o.To != old.Outputs[i].To {
			t.Error("the outputs changed their places or owners")
		}
	}
	dry := f.Run(t, "bump", old.ID().String(), "--fee-rate", "9000", "--dry-run")
	dry.Expect(t, cmdutil.ExitOK, "would replace "+old.ID().String())
	expectSent(t, f, 2)
}

func TestBumpNamesPayeesAndAdvisesShortID(t *testing.T) {
	f, tx := newClass(t)
	kim, other := chain.Dev().FormatAddress(studentAddress(1)), chain.Dev().FormatAddress(studentAddress(9))
	f.Answer("decoderawtransaction", map[string]any{"peer_names": map[string]string{kim: "peer:kim"}})
	for line, want := range map[string]string{
		"peer:kim 5":                  "amount 5 CRN to peer:kim address " + kim,
		other + " 5":                  "amount 5 CRN address " + other,
		"peer:kim 5 " + other + " 30": "5 CRN peer:kim 30 CRN " + other + " amount 35 CRN to 2 payees",
	} {
		f.Run(t, strings.Fields("send "+line)...).Expect(t, cmdutil.ExitOK)
		showInPool(t, f, tx)
		r := f.Run(t, "bump", tx.ID().String())
		expectWords(t, r.Out+r.Err, want, "cairn wait "+tx.ID().Short()+" ")
	}
}

func TestBumpOfPaymentToOneselfPaysNoOthers(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("large", 20))
	tx := acceptPayment(t, f)
	f.Run(t, "send", chain.Dev().FormatAddress(addressAt(t, w, wallet.Receive, 0)), "7").Expect(t, cmdutil.ExitOK)
	showInPool(t, f, tx)
	r := f.Run(t, "bump", tx.ID().String(), "--dry-run")
	r.Expect(t, cmdutil.ExitOK, " 7 CRN to this wallet")
	r.ExpectAbsent(t, "to others")
}

func TestCancelPaysBackToWallet(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("large", 20))
	old := pendingPayment(t, f)
	tx := acceptPayment(t, f)
	f.Run(t, "cancel", old.ID().String()).Expect(t, cmdutil.ExitOK, "canceled "+old.ID().String(), " 0 CRN")
	if len(tx.Outputs) != 1 || tx.Outputs[0].To != addressAt(t, w, wallet.Change, 1) {
		t.Errorf("%+v", tx.Outputs)
	}
	expectUsedUp(t, w, wallet.Change, 2)
}

func TestRejectedFeeBumpSendsNothing(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("large", 20))
	old := pendingPayment(t, f)
	bump := func(args ...string) cmdtest.Result { return f.Run(t, append([]string{"bump"}, args...)...) }
	bump().Expect(t, cmdutil.ExitFailure, "TXID is missing")
	bump("12").Expect(t, cmdutil.ExitFailure, "is not an id")
	bump(old.ID().String(), "--fee-rate", "3000000000").Expect(t, cmdutil.ExitFailure, "above 10 %", "--allow-high-fee")
	bump(old.ID().String(), "--fee-rate", "900000000000").Expect(t, cmdutil.ExitFailure, "give a lower one")
	f.Answer("getrawtransaction", rpc.Tx{ID: old.ID(), Hex: old.Bytes(), Confirmations: new(int64(3))})
	bump(old.ID().String()).Expect(t, cmdutil.ExitFailure, "already has 3 confirmations")

	foreign := *old
	foreign.Inputs = slices.Clone(old.Inputs)
	foreign.Inputs[0].Owner = chain.Address(cmdtest.ID("somebody else"))
	showInPool(t, f, &foreign)
	bump(foreign.ID().String()).Expect(t, cmdutil.ExitFailure, "not an address of this wallet", "only the sender")

	f.Answer("getrawtransaction", rpc.Errorf(rpc.NotFound, "No such mempool or blockchain transaction"))
	bump(cmdtest.ID("nothing").String()).Expect(t, cmdutil.ExitFailure, "neither the node nor this wallet's journal")
	expectSent(t, f, 1)
	showInPool(t, f, old)
	f.Answer("sendrawtransaction", rpc.Errorf(rpc.TxRejected, "insufficient fee"))
	bump(old.ID().String()).Expect(t, cmdutil.ExitFailure, "rejected the replacement", "insufficient fee")
}

// An address counts as used even if all its coins are spent.
func TestSpentAddressesCountAsUsed(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t)
	old := chain.Dev().FormatAddress(addressAt(t, w, wallet.Receive, 19))
	f.AnswerFor(t, "getaddresshistory", old, []rpc.Account{{Tx: cmdtest.ID("long ago"), Received: 5, Spent: 0}})
	f.Run(t, "wallet", "balance").Expect(t, cmdutil.ExitOK)
	expectUsedUp(t, w, wallet.Receive, 20)
}

// Incoming coins can be spent after a confirmation, our own change before.
func TestSendSpendsOwnUnconfirmedChange(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("large", 20))
	old := pendingPayment(t, f)
	spent, gift, change := cmdtest.Coin("large", 20), cmdtest.Coin("gift", 50), cmdtest.Coin("change", 7)
	spent.SpentBy = new(old.ID())
	gift.Confirmations, gift.Height, change.Confirmations, change.Height = 0, 0, 0, 0
	change.Tx, change.Index = old.ID(), 0
	f.AnswerFor(t, "getaddresssummary", cmdtest.FirstAddress(), rpc.AddressSummary{Coins: []rpc.Coin{spent, gift, change}})
	f.Answer("getrawtransaction", rpc.Tx{Hex: cmdtest.IncomingTx().Bytes()})
	f.AnswerFor(t, "getrawtransaction", old.ID(), rpc.Tx{Hex: old.Bytes()})
	f.Run(t, "send", cmdtest.OtherAddress(), "9").Expect(t, cmdutil.ExitFailure, "7 CRN can be spent",
		"another 50 CRN can be spent once")
	tx := acceptPayment(t, f)
	f.Run(t, "send", cmdtest.OtherAddress(), "5").Expect(t, cmdutil.ExitOK)
	if len(tx.Inputs) != 1 || tx.Inputs[0].Prev.Tx != old.ID() {
		t.Errorf("%+v", tx.Inputs)
	}
}

// A payment to ourselves spends all coins. They are available for a higher fee, and the error for a fee above their
// value does not also count them as pending.
func TestFeeBumpDoesNotCountOwnInputsTwice(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("large", 20))
	tx := acceptPayment(t, f)
	f.Run(t, "send", cmdtest.FirstAddress(), "--all").Expect(t, cmdutil.ExitOK)
	old := *tx
	showInPool(t, f, &old)
	spent, back := cmdtest.Coin("large", 20), cmdtest.Coin("back", 19)
	spent.SpentBy = new(old.ID())
	back.Tx, back.Index, back.Confirmations, back.Height = old.ID(), 0, 0, 0
	f.AnswerFor(t, "getaddresssummary", cmdtest.FirstAddress(), rpc.AddressSummary{Coins: []rpc.Coin{spent, back}})
	s := f.Run(t, "bump", old.ID().String(), "--fee-rate", "50000000000")
	s.Expect(t, cmdutil.ExitFailure, "not enough coins: 20 CRN can be spent")
	s.ExpectAbsent(t, "payments spend another", "once they are in a block")
}
