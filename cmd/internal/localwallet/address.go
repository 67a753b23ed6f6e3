package localwallet

import (
	"errors"
	"fmt"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
	"cairn/wallet"
)

// OwnAddress returns the wallet's address that no customer gets. `cairn wallet address` shows it, and blocks on request
// pay their rewards to it.
func OwnAddress(env *cmdutil.Env, w *wallet.Wallet) (chain.Address, error) {
	if w.Next(wallet.Receive) > 0 {
		return w.RewardAddress()
	}
	PrepareNewAddress(env, w)
	if w.LowOnAddresses() {
		return w.RewardAddress()
	}
	return w.NextRewardAddress()
}

// PrepareNewAddress calls skipPaidAddresses, and warns if that fails. Until it is low on addresses, a wallet needs no
// node for a new one.
func PrepareNewAddress(env *cmdutil.Env, w *wallet.Wallet) {
	err := skipPaidAddresses(env, w)
	if err != nil && (!errors.Is(err, rpc.ErrNoNode) || w.LowOnAddresses()) {
		fmt.Fprintf(env.Err, "could not ask the node which addresses have been paid: %v\n", err)
	}
}

// skipPaidAddresses advances the wallet's counters past the addresses that the node knows to be used. The file may be
// an old copy, or have been restored without a node.
func skipPaidAddresses(env *cmdutil.Env, w *wallet.Wallet) error {
	if _, err := nodeclient.FetchMiningInfo(env); err != nil && !nodeclient.IsRefusal(err) { // unlike the search, this call has a time limit
		return err
	}
	_, err := LoadView(env, w, walletview.Options{})
	return err
}
