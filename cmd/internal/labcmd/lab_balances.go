package labcmd

import (
	"context"
	"sync"
	"time"

	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/walletview"
	"cairn/wallet"
)

// balanceTimeout limits the time for reading all balances. If a node needs longer, its balance is unknown.
const balanceTimeout = 10 * time.Second

// addBalances sets the balance of each node that answers and has a wallet, as that node sees it. The nodes must be the
// result of Poll.
func (v *labView) addBalances(ctx context.Context, nodes []labview.Node) {
	p, err := v.Lab.Params()
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, balanceTimeout)
	defer cancel()
	var all sync.WaitGroup
	for i := range nodes {
		all.Go(func() {
			w, err := wallet.Open(nodes[i].Wallet)
			if err != nil || nodes[i].Trouble != "" || w.For(p.Name) != nil {
				return
			}
			t := walletview.Tracker{Node: v.Clients[i], Params: p, NoCopies: true}
			if r, err := t.ReadParties(ctx, []walletview.Party{{Wallet: w}}, nil); err == nil && r.Wallets[0].Balance != nil {
				nodes[i].Balance = &r.Wallets[0].Balance.Total
			}
		})
	}
	all.Wait()
}
