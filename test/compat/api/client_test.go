package api_test

import (
	"encoding/hex"
	"errors"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/node"
	"cairn/regtest"
	"cairn/rpc"
	"cairn/store"
	"cairn/wallet"
)

// This program was written for version 0.2.0, and uses what that version added. It makes a payment on its own regtest
// server, and follows that chain with a node in memory.
func TestProgramWrittenForVersion020StillWorks(t *testing.T) {
	server, err := regtest.Start(regtest.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	genesis, err := server.Save()
	if err != nil {
		t.Fatal(err)
	}
	params := chain.Regtest()
	tx := payAllToSecond(t, params)
	follower := followerInMemory(t, params)
	if outcome, err := follower.Tx(now(), node.Self, tx); err != nil || outcome.Verdict != node.Accept {
		t.Fatal(outcome.Why, err)
	}
	if waiting := follower.Mempool().ByAddress(chain.Prefunded()[1]); len(waiting) != 1 || follower.Mempool().NextDue() <= now() {
		t.Errorf("%d payments to the second address wait", len(waiting))
	}
	for _, raw := range confirm(t, server.Client(), params, tx) {
		follow(t, follower, params, raw)
	}
	if _, confirmed := follower.Mempool().RecallTx(tx.ID()); !confirmed || follower.Best().Height != 2 {
		t.Errorf("the payment is not confirmed at height %d", follower.Best().Height)
	}
	height := -1
	if err := errors.Join(server.Revert(genesis), server.Client().Call(t.Context(), "getblockcount", &height)); err != nil || height != 0 {
		t.Errorf("height %d after the server went back: %v", height, err)
	}
	if !converge.OfTrials(0.5, 100).Within(0.5) || converge.OddsOfMore(3, 3, 1, 2) != 8 {
		t.Error("a fair coin is not fair")
	}
}

func now() chain.Time { return chain.Time(time.Now().UnixMilli()) }

// payAllToSecond pays the whole balance of the first prefunded address to the second.
func payAllToSecond(t *testing.T, params *chain.Params) chain.CheckedTx {
	t.Helper()
	coins := params.GenesisCoins().Created[:1]
	payments, err := wallet.BuildAll(wallet.Request{
		Coins: coins, Height: 1, All: true, To: []chain.Output{{To: chain.Prefunded()[1]}}, FeeRate: 2000,
	})
	if err != nil || len(payments) != 1 || wallet.DustIn(coins, 2000).Coins != 0 {
		t.Fatal(payments, err)
	}
	keys, err := wallet.Derive(wallet.PrefundedMnemonic, params.Name)
	if err != nil {
		t.Fatal(err)
	}
	if err := keys.Sign(payments[0].Tx, params.GenesisID()); err != nil {
		t.Fatal(err)
	}
	checked, err := chain.CheckTx(params, payments[0].Tx)
	if err != nil {
		t.Fatal(err)
	}
	return checked
}

func followerInMemory(t *testing.T, params *chain.Params) *node.Node {
	t.Helper()
	disk := store.NewMemory(params)
	if err := disk.WriteFile(store.MempoolFile, []byte("payments")); err != nil {
		t.Fatal(err)
	}
	if text, err := disk.ReadFile(store.MempoolFile); err != nil || string(text) != "payments" {
		t.Fatalf("%q, %v", text, err)
	}
	follower, err := node.New(now(), node.Config{Params: params, Store: disk, Sights: 100, PoolEvery: -1})
	if err != nil {
		t.Fatal(err)
	}
	return follower
}

// confirm sends a payment in one batch with other calls, and returns the two blocks that confirm it.
func confirm(t *testing.T, client *rpc.Client, params *chain.Params, tx chain.CheckedTx) (blocks []string) {
	t.Helper()
	var decoded rpc.Tx
	var ids []chain.Hash
	raw := hex.EncodeToString(tx.Tx().Bytes())
	batch := []rpc.BatchCall{
		{Method: "decoderawtransaction", Params: []any{raw}, Out: &decoded},
		{Method: "sendrawtransaction", Params: []any{raw}},
		{Method: "generatetoaddress", Params: []any{2, params.FormatAddress(chain.Prefunded()[2])}, Out: &ids},
	}
	if err := errors.Join(client.CallBatch(t.Context(), batch), batch[0].Err, batch[1].Err, batch[2].Err); err != nil {
		t.Fatal(err)
	}
	if described := rpc.Describe(params, tx.Tx()); described.ID != decoded.ID || described.Outputs[0].Value != decoded.Outputs[0].Value {
		t.Errorf("the server reads %+v, we read %+v", decoded, described)
	}
	for _, id := range ids {
		var block string
		if err := client.Call(t.Context(), "getblock", &block, id, 0); err != nil {
			t.Fatal(err)
		}
		blocks = append(blocks, block)
	}
	return blocks
}

// follow adds one of the server's blocks to the follower's chain.
func follow(t *testing.T, follower *node.Node, params *chain.Params, text string) {
	t.Helper()
	raw, err := hex.DecodeString(text)
	if err != nil {
		t.Fatal(err)
	}
	block, err := chain.DecodeBlock(raw)
	if err != nil {
		t.Fatal(err)
	}
	compact, err := chain.DecodeCompactBlock(block.Announce().Brief(0).Bytes())
	if err := errors.Join(err, chain.CheckCompactBlock(params, compact)); err != nil {
		t.Fatal(err)
	}
	var txs []chain.CheckedTx
	for _, tx := range block.Txs {
		checked, err := chain.CheckTx(params, tx)
		if err != nil {
			t.Fatal(err)
		}
		txs = append(txs, checked)
	}
	checked, err := chain.CheckBlock(params, block.Header, block.Coinbase, txs)
	if err != nil {
		t.Fatal(err)
	}
	before := follower.Best()
	if outcome, err := follower.Block(now(), node.Self, checked); err != nil || outcome.Verdict != node.Accept {
		t.Fatal(outcome.Why, err)
	}
	if !follower.Best().Beats(before) || !follower.Holds(checked.ID()) {
		t.Errorf("the follower stays at %v", before.ID)
	}
}
