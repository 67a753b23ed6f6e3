package regtest

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
)

func TestReorgKeepsDropsAndDoubleSpendsPayments(t *testing.T) {
	n, peer := start(t), start(t)
	node := n.Client()
	kept, dropped, spent := submit(t, node, payFunds(1, 9)), submit(t, node, payFunds(2, 9)), submit(t, node, payFunds(3, 9))
	child := submit(t, node, chaintest.Pay(n.params, chaintest.Outs(payFunds(3, 9), 1)[0], chaintest.Key(9), 1000))
	call[any](t, node, "generate", 6)
	connect(t, n, peer)
	result, err := n.Reorg(t.Context(), 6, ReorgOptions{Drop: []chain.Hash{dropped}, DoubleSpend: []chain.Hash{spent}})
	if err != nil {
		t.Fatal(err)
	}
	reasons := map[chain.Hash]string{}
	for _, o := range result.Omitted {
		reasons[o.ID] = o.Reason
	}
	if want := (map[chain.Hash]string{dropped: "dropped", spent: "double-spent", child: "missing coin"}); !reflect.DeepEqual(reasons, want) {
		t.Errorf("omitted %v, want %v", reasons, want)
	}
	for _, node := range []*rpc.Client{node, peer.Client()} {
		call[any](t, node, "waitforblock", result.Blocks[6])
		for id, want := range map[chain.Hash]int64{kept: 7, dropped: 0, spent: -1, child: -1} {
			if got := call[struct{ Confirmations int64 }](t, node, "getrawtransaction", id, 1); got.Confirmations != want {
				t.Errorf("%v has %d confirmations, want %d", id, got.Confirmations, want)
			}
		}
	}
	if pool := call[[]chain.Hash](t, node, "getrawmempool"); !slices.Equal(pool, []chain.Hash{dropped}) {
		t.Errorf("the mempool contains %v", pool)
	}
}

func TestReorgRefusesBadArgumentsWithoutMining(t *testing.T) {
	node := start(t).Client()
	paid := submit(t, node, payFunds(1, 9))
	call[any](t, node, "generate", 3)
	forged := payFunds(1, 8)
	forged.Outputs[0].Value--
	wantError(t, node, rpc.InvalidParameter, "between 1 and", "generatereorg", 0)
	wantError(t, node, rpc.InvalidParameter, "height of 3", "generatereorg", 4)
	wantError(t, node, rpc.InvalidParameter, "has 3 confirmations", "generatereorg", 2, []chain.Hash{paid})
	wantError(t, node, rpc.NotFound, "in no block", "generatereorg", 2, []chain.Hash{{1}})
	wantError(t, node, rpc.TxError, "unspent", "generatereorg", 2, nil, []rpc.Hex{payFunds(1, 8).Bytes()})
	wantError(t, node, rpc.TxError, "unspent", "generatereorg", 3, nil, []rpc.Hex{payFunds(1, 8).Bytes(), payFunds(1, 7).Bytes()})
	wantError(t, node, rpc.TxInChain, "already", "generatereorg", 3, nil, []rpc.Hex{payFunds(1, 9).Bytes()})
	wantError(t, node, rpc.TxRejected, "invalid", "generatereorg", 3, nil, []rpc.Hex{forged.Bytes()})
	if tips := call[[]any](t, node, "getchaintips"); len(tips) != 1 {
		t.Errorf("the tips are %v", tips)
	}
}

func TestReorgNamesDoubleSpentPaymentThatIsTooDeep(t *testing.T) {
	n := startWith(t, Config{AutoMine: 6})
	first, second := send(t, n, chain.CRN), send(t, n, chain.CRN)
	_, err := n.Reorg(t.Context(), 6, ReorgOptions{DoubleSpend: []chain.Hash{second, first}})
	if want := first.String() + " has 12 confirmations: the depth must be at least that"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
	wantHeight(t, n.client, 12, "a refused reorganisation")
}

func TestReorgDoubleSpendsPaymentInMempool(t *testing.T) {
	n := start(t)
	call[any](t, n.client, "generate", 1)
	id := send(t, n, chain.CRN)
	if _, err := n.Reorg(t.Context(), 1, ReorgOptions{DoubleSpend: []chain.Hash{id}}); err != nil {
		t.Fatal(err)
	}
	if pool := call[[]chain.Hash](t, n.client, "getrawmempool"); len(pool) > 0 || len(shopPayments(t, n)) > 0 {
		t.Errorf("the mempool contains %v, and the shop has %v", pool, shopPayments(t, n))
	}
}
