package regtest

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/daemon"
	"cairn/internal/datadir"
	"cairn/node/mempool"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/wallet"
)

var shop = stranger(1)

// stranger returns an address that is not of the node's wallet. i must not be 0.
func stranger(i byte) chain.Address {
	key, err := schnorr.NewPrivateKey([32]byte{i})
	if err != nil {
		panic(err)
	}
	return key.Public()
}

func send(t testing.TB, n *Node, amount chain.Amount) chain.Hash {
	t.Helper()
	id, err := n.Send(t.Context(), shop, amount)
	if err != nil {
		t.Fatal(err)
	}
	return id
}

func openWallet(t *testing.T, n *Node) *wallet.Wallet {
	t.Helper()
	w, err := wallet.Open(n.path(datadir.Wallet))
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// journal returns the ids of the payments that the wallet has made, oldest first.
func journal(t *testing.T, n *Node) (ids []chain.Hash) {
	t.Helper()
	records, err := openWallet(t, n).Records()
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range records {
		if r.Made {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// shopPayments returns the amounts that the shop has received, on the best chain and in the mempool, by payment.
func shopPayments(t testing.TB, n *Node) map[chain.Hash]chain.Amount {
	t.Helper()
	received := map[chain.Hash]chain.Amount{}
	for _, c := range call[[]rpc.Coin](t, n.client, "getaddresscoins", n.params.FormatAddress(shop), 0) {
		received[c.Tx] += chain.Amount(c.Amount)
	}
	return received
}

// wantPaid checks that the shop and the journal have just these payments.
func wantPaid(t *testing.T, n *Node, ids ...chain.Hash) {
	t.Helper()
	received := shopPayments(t, n)
	if len(received) != len(ids) || slices.ContainsFunc(ids, func(id chain.Hash) bool { return received[id] == 0 }) {
		t.Errorf("the shop has %v, want %v", received, ids)
	}
	if got := journal(t, n); !slices.Equal(got, ids) {
		t.Errorf("the journal has %v, want %v", got, ids)
	}
}

func fetchTx(t *testing.T, n *Node, id chain.Hash) *chain.Tx {
	t.Helper()
	tx, err := chain.DecodeTx(call[rpc.Hex](t, n.client, "getrawtransaction", id))
	if err != nil {
		t.Fatal(err)
	}
	return tx
}

func mustReorg(t *testing.T, n *Node, depth int, o ReorgOptions) {
	t.Helper()
	if _, err := n.Reorg(t.Context(), depth, o); err != nil {
		t.Fatal(err)
	}
}

func TestSendPaysAmountAndReturnsChange(t *testing.T) {
	n := start(t)
	change, err := openWallet(t, n).Address(wallet.Change, 0)
	if err != nil {
		t.Fatal(err)
	}
	var ids []chain.Hash
	for _, amount := range []chain.Amount{1, 5 * chain.CRN, 25_000 * chain.CRN, 74_000 * chain.CRN} {
		id := send(t, n, amount)
		ids = append(ids, id)
		tx := fetchTx(t, n, id)
		rest := -amount - chain.Amount(2*tx.Size())
		for _, in := range tx.Inputs {
			rest += in.Value
		}
		if want := []chain.Output{{Value: amount, To: shop}, {Value: rest, To: change}}; !slices.Equal(tx.Outputs, want) {
			t.Errorf("the outputs are %v, want %v", tx.Outputs, want)
		}
	}
	wantPaid(t, n, ids...)
}

func TestSendNamesCauseAndSendsNothing(t *testing.T) {
	n := start(t)
	for _, c := range []struct {
		to     chain.Address
		amount chain.Amount
		cause  string
	}{
		{shop, 0, "give an amount above 0"},
		{chain.Address{}, chain.CRN, "not a valid key"},
		{shop, 100_000 * chain.CRN, "not enough coins: 100000 CRN can be spent"},
		{shop, chain.MaxAmount + 1, "more than a transaction can hold"},
	} {
		id, err := n.Send(t.Context(), c.to, c.amount)
		if err == nil || !strings.Contains(err.Error(), c.cause) || id != (chain.Hash{}) {
			t.Errorf("%v CRN to %v: %v, %v; want %q", c.amount, c.to, id, err, c.cause)
		}
	}
	if _, err := n.Send(t.Context(), shop, 200_000*chain.CRN); !errors.Is(err, wallet.ErrNotEnough) {
		t.Errorf("more than the wallet has: %v", err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := n.Send(ended, shop, chain.CRN); !errors.Is(err, context.Canceled) {
		t.Errorf("after the context has ended: %v", err)
	}
	if pool := call[[]chain.Hash](t, n.client, "getrawmempool"); len(pool) > 0 {
		t.Errorf("the mempool contains %v", pool)
	}
	wantPaid(t, n)
}

// The confirmed coins include a small reward, and a payment to an address that the wallet has handed out.
func TestSendSpendsConfirmedCoinsFirst(t *testing.T) {
	n := start(t)
	w := openWallet(t, n)
	if err := w.Advance(wallet.Usage{Receive: 50}); err != nil {
		t.Fatal(err)
	}
	own, err := w.NextAddress(wallet.Receive)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Send(t.Context(), own, 3*chain.CRN); err != nil {
		t.Fatal(err)
	}
	call[any](t, n.client, "generate", 1)
	for i := range 13 {
		entry := call[rpc.PoolEntry](t, n.client, "getmempoolentry", send(t, n, chain.CRN))
		if confirmedLeft := i < 12; confirmedLeft != (len(entry.Depends) == 0) {
			t.Errorf("payment %d of a wallet with 12 confirmed coins depends on %v", i+1, entry.Depends)
		}
	}
}

// The wallet has two coins, and the larger one stays the larger.
func TestSendFillsAllChainsThatMempoolAdmits(t *testing.T) {
	testenv.SkipIfShort(t)
	n := start(t)
	ids := []chain.Hash{send(t, n, 85_000*chain.CRN)}
	for len(ids) < 2*mempool.DefaultMaxAncestors {
		ids = append(ids, send(t, n, chain.CRN))
	}
	_, err := n.Send(t.Context(), shop, chain.CRN)
	if !errors.Is(err, rpc.TxRejected.Err()) || !strings.Contains(err.Error(), string(mempool.LongChain)) {
		t.Errorf("with full chains: %v", err)
	}
	wantPaid(t, n, ids...)
	call[any](t, n.client, "generate", 1)
	wantPaid(t, n, append(ids, send(t, n, chain.CRN))...)
}

func TestSendWorksFromSeveralGoroutines(t *testing.T) {
	const goroutines, each = 5, 5
	for name, cfg := range map[string]Config{"no blocks": {}, "automine": {AutoMine: 2}, "timed blocks": {BlockTime: daemon.MinBlockTime}} {
		t.Run(name, func(t *testing.T) {
			n := startWith(t, cfg)
			var all sync.WaitGroup
			for range goroutines {
				all.Go(func() {
					for range each {
						if _, err := n.Send(t.Context(), shop, chain.CRN); err != nil {
							t.Error(err)
						}
					}
				})
			}
			all.Wait()
			ids := journal(t, n)
			if len(ids) != goroutines*each {
				t.Errorf("%d payments were made, want %d", len(ids), goroutines*each)
			}
			wantPaid(t, n, ids...)
		})
	}
}

func TestSendWithAutoMineAvoidsDroppedAndDoubleSpentPayments(t *testing.T) {
	n := startWith(t, Config{AutoMine: 6})
	dropped, spent := send(t, n, chain.CRN), send(t, n, chain.CRN)
	mustReorg(t, n, 12, ReorgOptions{Drop: []chain.Hash{dropped}, DoubleSpend: []chain.Hash{spent}})
	for range 12 {
		if got := confirmations(t, n.client, send(t, n, chain.CRN)); got != 6 {
			t.Errorf("a later payment has %d confirmations, want 6", got)
		}
	}
	for id, want := range map[chain.Hash]int{dropped: 0, spent: -1} {
		if got := confirmations(t, n.client, id); got != want {
			t.Errorf("%v has %d confirmations, want %d", id, got, want)
		}
	}
}

// A reorganisation returns a chain of payments that is too long for the mempool. The last one also spends a reward.
func TestSendLeavesCoinsOfHeldPayment(t *testing.T) {
	testenv.SkipIfShort(t)
	n := start(t)
	miner := n.params.FormatAddress(stranger(2))
	call[any](t, n.client, "generate", 1)
	ids := []chain.Hash{send(t, n, 91_000*chain.CRN)}
	for len(ids) < mempool.DefaultMaxAncestors {
		ids = append(ids, send(t, n, 100*chain.CRN))
	}
	call[any](t, n.client, "generatetoaddress", 1, miner)
	ids = append(ids, send(t, n, 6625*chain.CRN))
	call[any](t, n.client, "generatetoaddress", 1, miner)
	call[any](t, n.client, "generatereorg", 2, ids[:1], nil, miner)
	if held := call[[]rpc.HeldTx](t, n.client, "getheldtransactions"); len(held) != 1 {
		t.Fatalf("the node holds %v, want the last payment", held)
	}
	if _, err := n.Send(t.Context(), shop, chain.CRN); !errors.Is(err, wallet.ErrNotEnough) {
		t.Errorf("with no coins but those of the held payment: %v", err)
	}
	call[any](t, n.client, "generatetoaddress", 2, miner)
	wantPaid(t, n, ids...)
}

func TestSendAfterRevertForgetsLaterPayments(t *testing.T) {
	for name, dir := range map[string]string{"memory": "", "disk": t.TempDir()} {
		t.Run(name, func(t *testing.T) {
			n := startIn(t, dir)
			kept := send(t, n, chain.CRN)
			state := call[int64](t, n.client, "savestate")
			send(t, n, 2*chain.CRN)
			call[any](t, n.client, "generate", 1)
			call[any](t, n.client, "revertstate", state)
			wantPaid(t, n, kept, send(t, n, 3*chain.CRN))
		})
	}
}

func TestSaveWaitsForSend(t *testing.T) {
	n := start(t)
	release, err := openWallet(t, n).Lock(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var id chain.Hash
	var sent error
	var payer sync.WaitGroup
	payer.Go(func() { id, sent = n.Send(t.Context(), shop, chain.CRN) })
	eventually(t, "Send waits for the wallet", func() bool {
		free := n.paying.TryLock()
		if free {
			n.paying.Unlock()
		}
		return !free
	})
	released := release()
	state, saved := n.Save()
	payer.Wait()
	if err := errors.Join(released, sent, saved, n.Revert(state)); err != nil {
		t.Fatal(err)
	}
	wantPaid(t, n, id)
}

// No call may fail, and no state may contain half a payment.
func TestSendTakesTurnsWithSaveAndRevert(t *testing.T) {
	testenv.SkipIfShort(t)
	n := startWith(t, Config{AutoMine: 1})
	paying, stop := context.WithCancel(t.Context())
	var payers sync.WaitGroup
	defer payers.Wait()
	defer stop()
	for range 3 {
		payers.Go(func() {
			for paying.Err() == nil {
				if _, err := n.Send(context.Background(), shop, chain.CRN); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	var states []int64
	for range 10 {
		states = append(states, call[int64](t, n.client, "savestate"))
		call[any](t, n.client, "revertstate", states[len(states)-1])
	}
	stop()
	payers.Wait()
	for _, state := range states {
		call[any](t, n.client, "revertstate", state)
		wantPaid(t, n, journal(t, n)...)
	}
}

func TestSendFailsOnceNodeIsClosed(t *testing.T) {
	n := startWith(t, Config{AutoMine: 1})
	paid := make(chan struct{})
	go func() {
		defer close(paid)
		for {
			if _, err := n.Send(t.Context(), shop, chain.CRN); err != nil {
				return
			}
			paid <- struct{}{}
		}
	}()
	<-paid
	if err := n.Close(); err != nil {
		t.Error(err)
	}
	for range paid {
	}
	if _, err := n.Send(t.Context(), shop, chain.CRN); !errors.Is(err, errClosed) {
		t.Errorf("after Close: %v", err)
	}
}
