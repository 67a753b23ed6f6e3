package walletcmd

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/node/mempool"
	"cairn/rpc"
	"cairn/wallet"
)

// Each of two coins starts a chain of unconfirmed payments. The wallet fails only once both chains are full.
func TestSendFillsEveryChainOfChange(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	n := newNetwork(t)
	n.mine(n.address())
	n.mine(n.address())
	for range n.p.Maturity {
		n.mine(chaintest.Address(stranger))
	}
	to := n.p.FormatAddress(chaintest.Address(stranger))
	n.use("send", to, "40").Expect(t, cmdutil.ExitOK) // makes one chain poorer, so that the largest coin is in the other
	for range 2*mempool.DefaultMaxAncestors - 1 {
		n.use("send", to, "0.01").Expect(t, cmdutil.ExitOK)
	}
	r, tx := n.spend(deliver, "send", to, "0.01")
	r.Expect(t, cmdutil.ExitFailure, "can be spent once they are in a block", string(mempool.LongChain))
	if tx != nil {
		t.Error("the wallet sent a payment that the node must refuse")
	}
}

// One payment has room for 75 of the rewards.
func TestSendSpendsPendingChangeIfConfirmedCoinsAreTooMany(t *testing.T) {
	n := newNetworkWithRules(t, func(p *chain.Params) {
		smallBlocks(p)
		p.InitialSubsidy = chain.CRN
	})
	n.generate(100, n.address())
	gift := chain.Output{Value: 1000 * chain.CRN, To: n.address()}
	n.submit(chaintest.Pay(n.p, chaintest.Funds(n.p, 0), chaintest.Key(0), 1000, gift))
	n.generate(1, other)
	n.send("200.5")
	if got := n.send("90.5"); got.Inputs != 1 {
		t.Errorf("%+v", got)
	}
	n.use("send", n.p.FormatAddress(other), "800").Expect(t, cmdutil.ExitFailure, "too many coins", "at most 782.99")
}

// addChain adds a chain of unconfirmed payments of the given size, and returns the change of the last one.
func (p poolEntries) addChain(length, size int, value chain.Amount) chain.Coin {
	var parents []chain.Hash
	for i := range length {
		id := cmdtest.ID(fmt.Sprint(len(p)))
		p[id] = rpc.PoolEntry{Size: size, DescendantCount: length - i, DescendantSize: (length - i) * size, Depends: parents}
		parents = []chain.Hash{id}
	}
	return chain.Coin{OutPoint: chain.OutPoint{Tx: parents[0]}, Value: value * chain.CRN}
}

// requestFor returns a request without coins.
func requestFor(amount, rate chain.Amount) wallet.Request {
	return wallet.Request{Params: chain.Regtest(), To: []chain.Output{{Value: amount, To: other}}, Change: chaintest.Address(0), FeeRate: rate}
}

func TestChangeSearchFindsCoinsThatFitTogether(t *testing.T) {
	pool := poolEntries{}
	change := []chain.Coin{
		pool.addChain(1, 100_900, 90), // too many bytes
		pool.addChain(25, 200, 80),    // too many payments
		pool.addChain(20, 200, 10),    // fits only alone
		pool.addChain(12, 200, 8),
		pool.addChain(12, 200, 7),
	}
	for amount, want := range map[chain.Amount][]chain.Amount{9: {10}, 14: {8, 7}, 16: nil} {
		s := changeSelector{pool: pool, change: change, request: requestFor(amount*chain.CRN, 1000)}
		d, _, err := s.build()
		var spent []chain.Amount
		for _, p := range d.payments {
			for _, in := range p.Tx.Inputs {
				spent = append(spent, in.Value/chain.CRN)
			}
		}
		if !slices.Equal(spent, want) || errors.Is(err, wallet.ErrNotEnough) != (want == nil) {
			t.Errorf("a payment of %d CRN spends %d, want %d: %v", amount, spent, want, err)
		}
	}
}
