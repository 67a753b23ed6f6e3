package walletcmd

import (
	"path/filepath"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
)

// afterCoins is a method that a reading calls only in its final check.
const afterCoins = "getblockhash"

func TestPaymentAfterCoinsWereReadDisturbsOnlyHistory(t *testing.T) {
	n := newNetwork(t)
	own := n.address()
	n.mine(own)
	pay := n.payer(own)
	want := rpc.Amount(50 * chain.CRN)
	n.whenRequested(afterCoins, func() {
		pay()
		n.callOrReport("generatetoaddress", 1, n.p.FormatAddress(other))
		pay()
		want += rpc.Amount(2 * chain.CRN)
	})
	for range 3 { // each begins with the cache of the last
		var before rpc.Amount
		n.proxy.with(func() { before = want })
		if b := result[balance](n, "wallet", "balance"); b.Total != before || b.Incomplete != "" {
			t.Errorf("%+v, want a total of %v", b, before)
		}
	}
	sent := n.use("send", n.p.FormatAddress(other), "5")
	sent.Expect(t, cmdutil.ExitOK, "sent ")
	sent.ExpectAbsent(t, "warning")
	n.use("wallet", "history").Expect(t, cmdutil.ExitOK, "payments keep changing")
}

func TestSendReadsAgainIfCopyHasSpentCoin(t *testing.T) {
	n := newNetwork(t)
	n.mine(n.address())
	byCopy := n.pay(swallow, "5") // the node has not seen it
	n.whenRequested(afterCoins, sync.OnceFunc(func() { n.callOrReport("sendrawtransaction", rpc.Hex(byCopy.Bytes())) }))
	n.use("send", n.p.FormatAddress(other), "7").Expect(t, cmdutil.ExitOK, "sent ")
	if pool := call[[]chain.Hash](n, "getrawmempool"); len(pool) != 2 {
		t.Errorf("the mempool has %v, want both payments", pool)
	}
}

// A purse pays a wallet before each query for coins, so the two never have the same payments.
func TestTrackerLetsOnlySeparateRowsBeSomePaymentsApart(t *testing.T) {
	n := newNetwork(t)
	own := n.address()
	coin := chaintest.Funds(n.p, 0)
	pay := func() {
		tx := chaintest.Pay(n.p, coin, chaintest.Key(0), 1000, chain.Output{Value: chain.CRN, To: own})
		coin = chaintest.Outs(tx, 0)[1]
		n.callOrReport("sendrawtransaction", rpc.Hex(tx.Bytes()))
	}
	pay()
	stranger := &network{T: t, wallet: filepath.Join(t.TempDir(), "stranger.json")}
	cmdtest.Run(t, "wallet", "create", "--network", "regtest", "--no-passphrase", "--wallet", stranger.wallet).Expect(t, cmdutil.ExitOK)
	tracker := n.newTracker()
	tracker.NoCopies = true
	read := func(parties ...walletview.Party) []rpc.WalletBalance {
		rows, err := tracker.ReadParties(n.Context(), parties, nil)
		n.must(err)
		return rows.Wallets
	}
	payee := walletview.Party{Wallet: n.openWallet()}
	payer := walletview.Party{Wallet: stranger.openWallet(), Purse: new(chaintest.Address(0))}
	read(payee, payer)

	n.whenRequested("getaddresssummary", pay)
	if rows := read(payee, payer); rows[0].Balance == nil || rows[1].Purse == nil {
		t.Errorf("%+v, want both balances", rows)
	}
	payee.Purse = payer.Purse
	if row := read(payee)[0]; row.Unknown != walletview.KeepsChanging {
		t.Errorf("%+v, want no sum of half a payment", row)
	}
}

func TestCheckSpendersAllowsOnlyOriginalAndSamePayment(t *testing.T) {
	cmd, err := cmdtest.Configure(t, "wallet", "balance")
	if err != nil {
		t.Fatal(err)
	}
	cmd.SetContext(t.Context())
	tx := cmdtest.IncomingTx()
	original, rival := cmdtest.ID("original"), cmdtest.ID("rival")
	for name, c := range map[string]struct {
		replaces  *chain.Hash
		spenders  []chain.Hash
		isAllowed bool
	}{
		"unspent coins":               {nil, nil, true},
		"the same payment":            {nil, []chain.Hash{tx.ID()}, true},
		"a rival":                     {nil, []chain.Hash{rival}, false},
		"the original":                {&original, []chain.Hash{original}, true},
		"a rival beside the original": {&original, []chain.Hash{original, rival}, false},
	} {
		b := broadcast{env: cmdutil.NewEnv(cmd), tx: tx, replaces: c.replaces}
		if err := b.checkSpenders(c.spenders); (err == nil) != c.isAllowed {
			t.Errorf("%s: %v", name, err)
		}
	}
}
