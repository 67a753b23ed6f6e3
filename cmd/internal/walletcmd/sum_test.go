package walletcmd

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
	"cairn/test/testenv"
)

// sumSince returns the wallet's sum as the screens get it.
func (n *network) sumSince(t *walletview.Tracker, height uint64) *rpc.BalanceSum {
	n.Helper()
	result, err := t.ReadParties(n.Context(), []walletview.Party{{Wallet: n.openWallet()}}, &height)
	n.must(err)
	return result.Wallets[0].Sum
}

func TestSumIsSameWhilePaymentWaitsAndInItsBlock(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	const crn = rpc.Amount(chain.CRN)
	for range 3 {
		n.mine(n.address())
	}
	tx, tracker := n.pay(deliver, "9"), n.newTracker()
	fee := *rpc.Describe(n.p, tx).Fee
	want := rpc.BalanceSum{Since: 1, Start: 50 * crn, Paid: 9 * crn, Fees: fee, Mined: 100 * crn, Total: 141*crn - fee}
	waiting := n.sumSince(tracker, 1)
	n.mine(chaintest.Address(stranger), tx)
	for _, got := range []*rpc.BalanceSum{waiting, n.sumSince(tracker, 1)} {
		if got == nil || *got != want {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
	n.generate(500, chaintest.Address(stranger))
	for height, hasSum := range map[uint64]bool{3: false, 4: true, 504: true, 505: false} {
		if got := n.sumSince(tracker, height); (got != nil) != hasSum {
			t.Errorf("since %d of 504 blocks: %+v", height, got)
		}
	}
}
