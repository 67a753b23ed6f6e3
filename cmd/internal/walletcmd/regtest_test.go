package walletcmd

import (
	"maps"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/regtest"
	"cairn/rpc"
	"cairn/test/testenv"
)

// sharedWallet is a regtest node whose wallet pays a shop, both in Go and by commands.
type sharedWallet struct {
	*testing.T
	node *regtest.Node
}

const shopAddress = "rcrn1qtj7lqerwtk6w4guc7djl96n6pc75rxm7qvcw888f90w7mjkylx7qzmgzl4"

func (w sharedWallet) run(args ...string) cmdtest.Result {
	return cmdtest.Run(w.T, append(args, "--json", "--data-dir", w.node.Dir())...)
}

// payInGo pays 1 CRN. Any goroutine may call it.
func (w sharedWallet) payInGo() (id chain.Hash) {
	shop, err := chain.Regtest().ParseAddress(shopAddress)
	if err == nil {
		id, err = w.node.Send(w.Context(), shop, chain.CRN)
	}
	if err != nil {
		w.Error(err)
	}
	return id
}

// fates returns the fate of each payment to the shop, according to the history.
func (w sharedWallet) fates() map[chain.Hash]string {
	fates := map[chain.Hash]string{}
	for _, e := range cmdtest.DecodeOK[[]historyEntry](w.T, w.run("wallet", "history", "--payments", "--limit", "0")) {
		if e.Kind == kindSent && len(e.To) == 1 && e.To[0] == shopAddress && e.Spent-e.Received-*e.Fee == rpc.Amount(chain.CRN) {
			fates[e.ID] = e.Fate
		}
	}
	return fates
}

func TestHistoryShowsWhatThePayeeGot(t *testing.T) {
	testenv.NewHome(t)
	node, err := regtest.Start(regtest.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	run := func(args ...string) cmdtest.Result { return cmdtest.Run(t, append(args, "--data-dir", node.Dir())...) }
	run("send", shopAddress, "3.25", "--yes").Expect(t, cmdutil.ExitOK)
	run("wallet", "history").Expect(t, cmdutil.ExitOK, " -3.25 ")
}

func TestCommandsShareWalletWithRegtestSend(t *testing.T) {
	testenv.NewHome(t)
	node, err := regtest.Start(regtest.Config{AutoMine: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	w := sharedWallet{t, node}

	dropped, spent := w.payInGo(), w.payInGo()
	undo := regtest.ReorgOptions{Drop: []chain.Hash{dropped}, DoubleSpend: []chain.Hash{spent}}
	if _, err := node.Reorg(t.Context(), 2, undo); err != nil {
		t.Fatal(err)
	}
	ids := make([]chain.Hash, 15)
	var payers sync.WaitGroup
	defer payers.Wait()
	for i := 3; i < len(ids); i++ {
		payers.Go(func() { ids[i] = w.payInGo() })
	}
	for i := range 3 {
		ids[i] = *cmdtest.DecodeOK[paymentTx](t, w.run("send", shopAddress, "1")).ID
	}
	payers.Wait()

	want := map[chain.Hash]string{dropped: "returned", spent: "canceled"}
	for _, id := range ids {
		want[id] = "confirmed"
	}
	if got := w.fates(); !maps.Equal(got, want) {
		t.Errorf("the history has %v, want %v", got, want)
	}
	// The wallet mines all blocks, and so gets back the fees of all payments but the dropped one.
	var entry rpc.PoolEntry
	if err := node.Client().Call(t.Context(), "getmempoolentry", &entry, dropped); err != nil {
		t.Fatal(err)
	}
	const blocks, paid = 18, 16
	total := rpc.Amount((100_000+50*blocks-paid)*chain.CRN) - entry.Fee
	if got := cmdtest.DecodeOK[balance](t, w.run("wallet", "balance")); got.Total != total {
		t.Errorf("the balance is %+v, want a total of %v", got, total)
	}
}
