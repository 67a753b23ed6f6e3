package nodecmd

import (
	"context"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
	"cairn/wallet"
)

const balanceTimeout = time.Minute

// A balanceReader lets a running node answer getwalletbalances. It queries that node's RPC server, so that its results
// are those of `cairn wallet balance`. It does nothing until the first call.
type balanceReader struct {
	node    localnode.Node
	busy    chan struct{} // contains a token while a call uses the tracker
	tracker walletview.Tracker
}

func newBalanceReader(s noderun.Setup) *balanceReader {
	return &balanceReader{node: s.Node(), busy: make(chan struct{}, 1), tracker: walletview.Tracker{Params: s.Params, NoCopies: s.InLab}}
}

// read implements noderun.Host.ReadBalances.
func (b *balanceReader) read(ctx context.Context, wallets []noderun.NodeWallet) (_ *rpc.WalletBalances, err error) {
	select {
	case b.busy <- struct{}{}:
		defer func() { <-b.busy }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if b.tracker.Node == nil {
		if b.tracker.Node, _, err = target.DialNode(b.node); err != nil {
			return nil, err
		}
	}
	// The first search takes longest. It continues if its caller gives up, so that the next caller need not start
	// again.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), balanceTimeout)
	defer cancel()
	var usable []*wallet.Wallet
	for _, w := range wallets {
		if w.Err == nil {
			usable = append(usable, w.Wallet)
		}
	}
	reading, err := b.tracker.Read(ctx, usable)
	if err != nil {
		return nil, err
	}
	return describeBalances(wallets, reading), nil
}

// describeBalances returns a row for each wallet. The reading has the balances of the usable ones.
func describeBalances(wallets []noderun.NodeWallet, r walletview.Reading) *rpc.WalletBalances {
	result := &rpc.WalletBalances{Tip: r.Tip, Height: r.Height, Wallets: []rpc.WalletBalance{}}
	for _, w := range wallets {
		row := rpc.WalletBalance{Name: rpc.Clean(w.Owner)}
		if w.Err != nil {
			row.Unknown = walletview.Unreadable(w.Err)
		} else {
			row.Balance, r.Balances = &r.Balances[0], r.Balances[1:]
		}
		result.Wallets = append(result.Wallets, row)
	}
	return result
}
