package walletcmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
	"cairn/wallet"
)

type addressOptions struct {
	Selection
	fresh bool
}

func walletAddressCommand() *cobra.Command {
	var o addressOptions
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "address", Short: "Show an address for receiving payments", Args: cmdutil.ExactArgs(),
		RunE: cmdutil.RunE(o.run),
	})
	o.AddFlag(cmd)
	cmd.Flags().BoolVar(&o.fresh, "new", false, "show a new address")
	return cmd
}

func (o *addressOptions) run(env *cmdutil.Env, _ []string) error {
	address, err := o.receiveAddress(env, o.fresh)
	if err != nil {
		return err
	}
	result := struct {
		Address string `json:"address"`
	}{address}
	return env.ShowDone(result, func(out io.Writer) { fmt.Fprintln(out, result.Address) })
}

// receiveAddress opens the wallet, and returns the result of ReceiveAddress as text.
func (s *Selection) receiveAddress(env *cmdutil.Env, fresh bool) (string, error) {
	w, err := s.Open(env)
	if err != nil {
		return "", err
	}
	p, err := Params(env, w)
	if err != nil {
		return "", err
	}
	a, err := ReceiveAddress(env, w, fresh)
	return p.FormatAddress(a), err
}

// ReceiveAddress returns the wallet's newest receiving address. If fresh is set, or if there is none yet, it creates
// a new address, after all those that the node knows to be paid. It never returns an address that a restored wallet
// might not find. When it runs out of others, it repeats an address and says so.
func ReceiveAddress(env *cmdutil.Env, w *wallet.Wallet, fresh bool) (chain.Address, error) {
	fresh = fresh || w.Next(wallet.Receive) == 0
	safe := func() bool {
		next := w.Next(wallet.Receive)
		return next < w.ReceiveLimit() || !fresh && next == w.ReceiveLimit()
	}
	if fresh || !safe() {
		err := skipPaidAddresses(env, w)
		offline := errors.Is(err, rpc.ErrNoNode) && safe() // a wallet needs no node for a new address
		if err != nil && !offline {
			fmt.Fprintf(env.Err, "could not ask the node which addresses have been paid: %v\n", err)
		}
	}
	switch {
	case !safe():
		fmt.Fprintf(env.Err, "warning: this address was shown before: the words might not restore coins at a newer one, "+
			"until one of the last %d addresses has a payment that is 100 blocks deep\n", wallet.RestoreGap)
		return w.Address(wallet.Receive, w.ReceiveLimit()-1)
	case fresh:
		return w.NextAddress(wallet.Receive)
	}
	return w.Address(wallet.Receive, w.Next(wallet.Receive)-1)
}

// skipPaidAddresses advances the wallet's counters past the addresses that the node knows to be used. The file may be
// an old copy, or have been restored without a node.
func skipPaidAddresses(env *cmdutil.Env, w *wallet.Wallet) error {
	if _, err := miningInfo(env); err != nil && !cmdutil.IsRefusal(err) { // unlike the search, this call has a time limit
		return err
	}
	_, err := loadView(env, w, 0)
	return err
}

// MiningAddress returns a new address for the rewards of a node's miner. Starts without a block leave such addresses
// unused, so it returns the wallet's first address instead once its spare addresses are low. No payment request
// contains that address.
func MiningAddress(w *wallet.Wallet) (chain.Address, error) {
	if walletview.LowOnAddresses(w) {
		return w.Address(wallet.Receive, 0)
	}
	return w.NextAddress(wallet.Receive)
}
