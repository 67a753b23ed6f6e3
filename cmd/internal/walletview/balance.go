package walletview

import (
	"context"
	"errors"

	"cairn/chain"
	"cairn/rpc"
	"cairn/wallet"
)

// Balance is the value of a View's coins. It is the only definition of a balance, for all commands and screens.
type Balance struct {
	rpc.Balance
	Final     rpc.Amount   // value of those confirmed coins that are final
	Coins     int          // number of coins that no unconfirmed payment spends
	Spendable []chain.Coin // the confirmed coins, without the unlisted rewards
}

// Balance adds up the wallet's coins.
func (v *View) Balance() (b Balance) {
	old := v.UnlistedRewards()
	b.Confirmed, b.Coins = old.Total, old.Count
	if v.Vouches(old.Height) {
		b.Final = old.Total
	}
	for _, c := range v.Coins {
		switch {
		case c.SpentBy != nil:
			continue
		case !c.Confirmed:
			b.Unconfirmed += rpc.Amount(c.Value)
		case !v.Mature(c):
			b.Immature += rpc.Amount(c.Value)
		default:
			b.Confirmed += rpc.Amount(c.Value)
			b.Spendable = append(b.Spendable, c.Coin)
			if v.Vouches(c.Height) {
				b.Final += rpc.Amount(c.Value)
			}
		}
		b.Coins++
	}
	b.Total = b.Confirmed + b.Immature + b.Unconfirmed
	return b
}

// ChainValue returns the value of the coins that some of a wallet's addresses have on a node's best chain, and the
// height that it describes. Unlike a Balance, it ignores unconfirmed payments. It neither reads nor writes the cache.
func ChainValue(ctx context.Context, node *rpc.Client, w *wallet.Wallet, of []chain.Address) (total rpc.Amount, height uint64, _ error) {
	v, err := Load(ctx, node, w, Options{Gap: w.Gap(), Writes: NeverWrite, ignoresHeld: true})
	if err != nil {
		return 0, 0, err
	}
	if v.isInconsistent() {
		return 0, 0, errors.New(string(v.inconsistency))
	}
	values := map[chain.Address]rpc.Amount{}
	for a, rewards := range v.unlistedByAddress() {
		values[a] = rewards.Total
	}
	for _, c := range v.Coins {
		if c.Confirmed {
			values[c.Owner] += rpc.Amount(c.Value)
		}
	}
	for _, a := range of {
		total += values[a]
	}
	return total, v.Height, nil
}

// Unreadable says in a few words why a wallet has no balance, given the error of opening it for a network.
func Unreadable(err error) string {
	switch {
	case errors.Is(err, wallet.ErrMissing):
		return "no wallet"
	case errors.Is(err, wallet.ErrNetwork):
		return "wallet of another network"
	}
	return "wallet cannot be read"
}
