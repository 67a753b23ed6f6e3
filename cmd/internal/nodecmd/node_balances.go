package nodecmd

import (
	"context"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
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
func (b *balanceReader) read(ctx context.Context, wallets []noderun.NodeWallet, since *uint64) (_ *rpc.WalletBalances, err error) {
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
	var usable []walletview.Party
	for _, w := range wallets {
		if w.Err == nil {
			usable = append(usable, walletview.Party{Wallet: w.Wallet, Purse: w.Purse})
		}
	}
	result, err := b.tracker.ReadParties(ctx, usable, since)
	if err != nil {
		return nil, err
	}
	result.Wallets = namedRows(wallets, result.Wallets)
	return result, nil
}

// namedRows returns a row for each wallet, given those of the usable ones.
func namedRows(wallets []noderun.NodeWallet, usable []rpc.WalletBalance) []rpc.WalletBalance {
	rows := make([]rpc.WalletBalance, len(wallets))
	for i, w := range wallets {
		if w.Err != nil {
			rows[i].Unknown = walletview.Unreadable(w.Err)
		} else {
			rows[i], usable = usable[0], usable[1:]
		}
		rows[i].Name = rpc.Clean(w.Owner)
	}
	return rows
}
