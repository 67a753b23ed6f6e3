package wallet_test

import (
	"errors"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/node/mempool"
	"cairn/wallet"
)

// BuildAll spends every coin exactly once, however many there are.
func TestBuildAllSpendsEveryCoinOnceAcrossTransactions(t *testing.T) {
	const each = 50 * chain.CRN
	for _, n := range []int{1, 713, 714, 1426, 1427, 10_000} {
		many := equalCoins(n, each)
		list, err := wallet.BuildAll(wallet.Request{Params: params, Coins: many, To: pay(0), FeeRate: 1000})
		if err != nil {
			t.Fatal(n, err)
		}
		var paid chain.Amount
		spent := map[chain.OutPoint]bool{}
		for _, p := range list {
			if p.Tx.Size() > wallet.MaxSize || len(p.Tx.Outputs) != 1 || p.Size != p.Tx.Size() {
				t.Errorf("%d coins: a payment of %d bytes: %+v", n, p.Tx.Size(), p.Summary)
			}
			for _, in := range p.Tx.Inputs {
				spent[in.Prev] = true
			}
			paid += p.Sent + p.Fee
		}
		if want := (n + 712) / 713; len(list) != want || len(spent) != n || paid != chain.Amount(n)*each {
			t.Errorf("%d coins: %d payments, want %d; they spend %d coins and %v CRN", n, len(list), want, len(spent), paid)
		}
	}
}

func TestBuildAndBuildAllKeepToTheBlocksOfTheNetwork(t *testing.T) {
	p := chain.Dev()
	p.MaxBlock = 20_000
	r := wallet.Request{Params: p, Coins: equalCoins(180, chain.CRN), To: pay(170 * chain.CRN), Change: change, FeeRate: 1000}
	if _, _, err := wallet.Build(r); !errors.Is(err, wallet.ErrTooManyCoins) {
		t.Errorf("170 coins: %v", err)
	}
	r.To = pay(180*chain.CRN - 1)
	if _, _, err := wallet.Build(r); !errors.Is(err, wallet.ErrNotEnough) {
		t.Errorf("all coins, without their fees: %v", err)
	}
	r.To = pay(0)
	list, err := wallet.BuildAll(r)
	if err != nil || len(list) != 2 || list[0].Size > mempool.BlockRoom(p) || list[0].Inputs+list[1].Inputs != 180 {
		t.Errorf("all coins: %v, %d payments", err, len(list))
	}
}

// BuildAll does not spend coins whose value does not cover another transaction, and returns them as dust.
func TestBuildAllLeavesDustUnspentAndReportsIt(t *testing.T) {
	many := equalCoins(713, chain.CRN)
	many = append(many, coin(713, 150), coin(714, 100)) // worth more than their fee of 140, and less
	list, err := wallet.BuildAll(wallet.Request{Params: params, Coins: many, To: pay(0), FeeRate: 1000})
	if want := (wallet.Dust{Coins: 2, Value: 250}); err != nil || len(list) != 1 || list[0].Dust != want {
		t.Errorf("%v, %+v", err, list)
	}
	dust := wallet.Request{Params: params, Coins: coins(150), To: pay(0), FeeRate: 1000}
	if _, err := wallet.BuildAll(dust); !errors.Is(err, wallet.ErrNotEnough) {
		t.Error(err)
	}
}

func TestBuildAllPaysAncestorFeeOnce(t *testing.T) {
	r := wallet.Request{Params: params, Coins: equalCoins(714, chain.CRN), To: pay(0), FeeRate: 1000, AncestorFee: 5000}
	list, err := wallet.BuildAll(r)
	if err != nil || len(list) != 2 || list[0].Fee != fee(1000, list[0].Size)+5000 || list[1].Fee != fee(1000, list[1].Size) {
		t.Errorf("%v, %+v", err, list)
	}
	r.Coins = coins(fee(1000, chain.TxSize(1, 1, 0)) + 5000)
	if _, err := wallet.BuildAll(r); !errors.Is(err, wallet.ErrNotEnough) {
		t.Errorf("a coin that pays only the fees: %v", err)
	}
}

func TestBuildAllRefusesMemoThatLeavesNoRoomForCoins(t *testing.T) {
	_, err := wallet.BuildAll(wallet.Request{Params: params, Coins: coins(chain.CRN), To: pay(0), Memo: make([]byte, wallet.MaxSize)})
	if err == nil || !strings.Contains(err.Error(), "is too long") {
		t.Error(err)
	}
}
