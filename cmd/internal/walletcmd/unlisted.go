package walletcmd

import (
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/walletview"
	"cairn/wallet"
)

// The numbers of old rewards among which coins are selected. To stay fast, the wallet caches only the total of the
// rewards that are over 100 blocks deep. So send fetches someRewards of them, or allRewards if it needs more.
const (
	someRewards = 1000    // more than one transaction can spend
	allRewards  = 200_000 // more than a mempool has room for by default
)

// listRewards returns a function for walletview.Options.Use that lists up to n old rewards.
func listRewards(env *cmdutil.Env, n int) func(*walletview.View) error {
	return func(v *walletview.View) error { return v.ListRewards(env.Context(), n) }
}

// mayPayWithUnlistedRewards reports whether a request that lacks coins is worth repeating with all rewards, although
// listing them is slow. The node lists rewards in no particular order, so after a halving it can omit the largest.
func (s *spender) mayPayWithUnlistedRewards(r wallet.Request) bool {
	unlisted := s.UnlistedRewards()
	least := chain.Amount(unlisted.Least)
	switch {
	case unlisted.Count == 0, r.All:
		return false
	case localwallet.IsDust(least, r.FeeRate): // the listed ones may not even fill a payment
		return true
	}
	// No listed reward is smaller than the least. So the others add the most if one of them has all their surplus.
	largest := chain.Amount(unlisted.Total) - chain.Amount(unlisted.Count-1)*least
	r.Coins = append(slices.Clip(r.Coins), chain.Coin{Value: largest})
	_, err := s.buildUnsigned(r)
	return err == nil
}
