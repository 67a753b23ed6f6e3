package regtest

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
)

func confirmations(t *testing.T, node *rpc.Client, id chain.Hash) int {
	t.Helper()
	return call[struct{ Confirmations int }](t, node, "getrawtransaction", id, 1).Confirmations
}

func wantHeight(t *testing.T, node *rpc.Client, want int, after string) {
	t.Helper()
	if got := call[int](t, node, "getblockcount"); got != want {
		t.Fatalf("after %s, the height is %d, want %d", after, got, want)
	}
}

// passOn returns a payment of the first output of a payment to address 9, back to this address.
func passOn(parent *chain.Tx) *chain.Tx {
	coin := chaintest.Outs(parent, 1)[0]
	return chaintest.Pay(chain.Regtest(), coin, chaintest.Key(9), 1000, chain.Output{Value: coin.Value - 1000, To: chaintest.Address(9)})
}

func TestAutoMineBuriesEachPaymentAndSharesBlocks(t *testing.T) {
	node := startWith(t, Config{AutoMine: 6}).Client()
	wantHeight(t, node, 0, "the start")
	if got := confirmations(t, node, submit(t, node, payFunds(1, 9))); got != 6 {
		t.Errorf("the payment has %d confirmations when its call returns", got)
	}
	wantError(t, node, rpc.TxInChain, "", "sendrawtransaction", rpc.Hex(payFunds(1, 9).Bytes()))
	wantHeight(t, node, 6, "a refused payment")
	var burst []rpc.BatchCall
	for from := 2; from < 9; from++ {
		burst = append(burst, rpc.BatchCall{Method: "sendrawtransaction", Params: []any{rpc.Hex(payFunds(from, 9).Bytes())}})
	}
	if err := node.CallBatch(t.Context(), burst); err != nil {
		t.Fatal(err)
	}
	wantHeight(t, node, 12, "a batch")
	if got := call[rpc.MiningInfo](t, node, "getmininginfo"); got.Pooled != 0 || got.Mining.AutoMine != 6 {
		t.Errorf("getmininginfo returns %+v", got)
	}
}

func TestAutoMineBuriesConcurrentPaymentsBesideOtherBlocks(t *testing.T) {
	node := startWith(t, Config{AutoMine: 3}).Client()
	var clients sync.WaitGroup
	for from := 1; from < 9; from++ {
		clients.Go(func() {
			tx := payFunds(from, 9)
			var found struct{ Confirmations int }
			calls := []rpc.BatchCall{
				{Method: "generate", Params: []any{from % 2}},
				{Method: "sendrawtransaction", Params: []any{rpc.Hex(tx.Bytes())}},
				{Method: "getrawtransaction", Params: []any{tx.ID(), 1}, Out: &found},
			}
			if err := node.CallBatch(t.Context(), calls); err != nil || found.Confirmations < 3 {
				t.Errorf("payment %d has %d confirmations: %v, %v", from, found.Confirmations, err, calls)
			}
		})
	}
	clients.Wait()
}

func TestAutoMineBuriesPaymentOfPeer(t *testing.T) {
	miner, payer := startWith(t, Config{AutoMine: 2}), start(t)
	connect(t, miner, payer)
	id := submit(t, payer.Client(), payFunds(1, 9))
	eventually(t, "the payment is buried", func() bool { return confirmations(t, payer.Client(), id) == 2 })
	wantHeight(t, miner.Client(), 2, "a peer's payment")
}

// A dropped payment and its children wait for a block on request, also after a revert.
func TestAutoMineLeavesOutDroppedPayment(t *testing.T) {
	for _, dir := range []string{"", t.TempDir()} {
		n := startWith(t, Config{Dir: dir, AutoMine: 2})
		node := n.Client()
		dropped := submit(t, node, payFunds(1, 9))
		if _, err := n.Reorg(t.Context(), 2, ReorgOptions{Drop: []chain.Hash{dropped}}); err != nil {
			t.Fatal(err)
		}
		child := submit(t, node, passOn(payFunds(1, 9)))
		state := call[int64](t, node, "savestate")
		for range 2 {
			wantHeight(t, node, 3, "a child of the dropped payment")
			other := submit(t, node, payFunds(2, 9))
			got := []int{confirmations(t, node, other), confirmations(t, node, dropped), confirmations(t, node, child)}
			if !slices.Equal(got, []int{2, 0, 0}) {
				t.Errorf("another payment, the dropped one and its child have %v confirmations", got)
			}
			call[any](t, node, "generate", 1)
			if confirmations(t, node, dropped) == 0 { // the child's second block may follow at any moment
				t.Error("a block on request leaves out the dropped payment")
			}
			call[any](t, node, "revertstate", state)
		}
	}
}

func TestBlockTimeMinesAllButDroppedPayments(t *testing.T) {
	n := startWith(t, Config{BlockTime: 10 * time.Millisecond})
	node := n.Client()
	kept, dropped := submit(t, node, payFunds(1, 9)), submit(t, node, payFunds(2, 9))
	eventually(t, "a block confirms the payments", func() bool { return confirmations(t, node, dropped) > 0 })
	eventually(t, "the reorganisation is deep enough", func() bool { // a block may arrive before the call
		depth := call[int](t, node, "getblockcount")
		_, err := n.Reorg(t.Context(), depth, ReorgOptions{Drop: []chain.Hash{dropped}})
		return err == nil || !strings.Contains(err.Error(), "the depth must be at least")
	})
	call[any](t, node, "revertstate", call[int64](t, node, "savestate"))
	call[any](t, node, "waitforblockheight", call[int](t, node, "getblockcount")+3)
	if a, b := confirmations(t, node, kept), confirmations(t, node, dropped); a < 3 || b != 0 {
		t.Errorf("the kept payment has %d confirmations, and the dropped one %d", a, b)
	}
}

func TestStartRefusesBadAutomaticBlocks(t *testing.T) {
	for _, cfg := range []Config{{AutoMine: -1}, {AutoMine: 1001}, {BlockTime: -time.Second}, {BlockTime: 5}} {
		if n, err := Start(cfg); err == nil {
			t.Errorf("%+v starts a node: %v", cfg, n.Close())
		}
	}
}

// A payment that invalidateblock has undone waits for the next block, whether or not the node restarts meanwhile.
func TestAutoMineAddsNoBlocksForUndonePaymentAfterRestart(t *testing.T) {
	for name, restart := range map[string]func(*rpc.Client){
		"a revert":         func(node *rpc.Client) { call[any](t, node, "revertstate", call[int64](t, node, "savestate")) },
		"an earlier clock": func(node *rpc.Client) { call[any](t, node, "setmocktime", time.Now().Add(-time.Minute).Unix()) },
	} {
		node := startWith(t, Config{AutoMine: 6}).Client()
		undone := submit(t, node, payFunds(1, 9))
		call[any](t, node, "invalidateblock", call[chain.Hash](t, node, "getblockhash", 1))
		for range 3 {
			// A refused payment waits for all blocks that are due.
			wantError(t, node, rpc.TxError, "", "sendrawtransaction", rpc.Hex(passOn(payFunds(3, 9)).Bytes()))
			wantHeight(t, node, 0, name)
			restart(node)
		}
		submit(t, node, payFunds(2, 9))
		if got := confirmations(t, node, undone); got != 6 {
			t.Errorf("after %s and another payment, the undone one has %d confirmations", name, got)
		}
	}
}

func setClock(t *testing.T, n *Node, to time.Time) {
	t.Helper()
	if err := n.SetClock(to); err != nil {
		t.Fatal(err)
	}
}

// wantClockError checks that Send blames the clock, and returns the payment that its error names.
func wantClockError(t *testing.T, n *Node) chain.Hash {
	t.Helper()
	_, err := n.Send(t.Context(), shop, chain.CRN)
	pool := call[[]chain.Hash](t, n.client, "getrawmempool")
	if err == nil || len(pool) != 1 {
		t.Fatalf("Send returns %v, and the mempool contains %v", err, pool)
	}
	if text := err.Error(); !strings.Contains(text, pool[0].String()+" waits in the mempool") || !strings.Contains(text, "clock") {
		t.Errorf("Send returns %v", err)
	}
	return pool[0]
}

func TestSendFailsIfClockIsBehindTip(t *testing.T) {
	n, later := startWith(t, Config{AutoMine: 2}), time.Now().AddDate(0, 1, 0)
	setClock(t, n, later)
	send(t, n, chain.CRN)
	setClock(t, n, time.Time{})
	waiting := wantClockError(t, n)
	setClock(t, n, later.Add(time.Hour))
	if next := send(t, n, chain.CRN); confirmations(t, n.client, next) < 2 || confirmations(t, n.client, waiting) < 2 {
		t.Error("the payments are not buried once the clock is right")
	}
}

func TestSendFailsIfClockIsFarFromPeers(t *testing.T) {
	n, ann, ben := startWith(t, Config{AutoMine: 2}), start(t), start(t)
	connect(t, ann, ben, n)
	setClock(t, n, time.Now().Add(time.Duration(2*n.params.Ahead)*time.Second))
	eventually(t, "the node notices its clock", func() bool { return n.clockProblem(t.Context()) != "" })
	wantClockError(t, n)
}

func TestSendSucceedsIfPaymentWaitsForAnotherReason(t *testing.T) {
	n := startWith(t, Config{AutoMine: 2})
	// The first payment takes all coins, so that the second has to spend its change.
	dropped := send(t, n, 95_000*chain.CRN)
	if _, err := n.Reorg(t.Context(), 2, ReorgOptions{Drop: []chain.Hash{dropped}}); err != nil {
		t.Fatal(err)
	}
	if child := send(t, n, 1000*chain.CRN); confirmations(t, n.client, child) != 0 {
		t.Error("the child of a dropped payment is confirmed")
	}

	n = start(t)
	setClock(t, n, time.Now().AddDate(0, 1, 0))
	call[any](t, n.client, "generate", 1)
	setClock(t, n, time.Time{})
	send(t, n, chain.CRN) // without AutoMine, no block is promised
}
