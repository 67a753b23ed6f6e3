package tui

import (
	"path/filepath"
	"testing"
	"time"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/walletview"
	"cairn/internal/datadir"
	"cairn/rpc"
)

func TestBalanceFeedBridgesAnswersThatKeepChanging(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	client := rpc.Dial(f.Addr, rpc.Cookie(filepath.Join(f.Dir, datadir.Cookie)))
	known := rpc.WalletBalance{Balance: &rpc.Balance{Total: 5}}
	changing := rpc.WalletBalance{Unknown: walletview.KeepsChanging}
	var last balanceAnswer
	for _, step := range []struct {
		second uint64 // also the height of the answer
		row    rpc.WalletBalance
		shown  uint64
	}{
		{1, known, 1},
		{60, changing, 1},
		{69, changing, 1},
		{70, changing, 70},
		{71, known, 71},
		{72, changing, 71},
		{73, rpc.WalletBalance{Unknown: "no wallet"}, 73},
	} {
		f.Answer("getwalletbalances", rpc.WalletBalances{Height: step.second, Wallets: []rpc.WalletBalance{step.row}})
		status := &rpc.Status{Pool: rpc.StatusPool{Changes: step.second}}
		last = last.renew(t.Context(), contact{client, status}, balanceQuery{now: time.Unix(int64(step.second), 0)})
		if last.balances.Height != step.shown {
			t.Errorf("after %d s, the screen shows height %d, want %d", step.second, last.balances.Height, step.shown)
		}
	}
}
