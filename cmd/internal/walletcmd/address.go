package walletcmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/target"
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
		Long: "Shows the newest of the wallet's addresses, all of which stay valid. It may also get the\n" +
			"wallet's mining rewards. An address from --new never does, so give those to customers.",
		RunE: cmdutil.RunE(o.run),
	})
	o.AddFlag(cmd)
	cmd.Flags().BoolVar(&o.fresh, "new", false, "hand out a new address")
	return cmd
}

func (o *addressOptions) run(env *cmdutil.Env, _ []string) error {
	result, err := o.receiveAddress(env, o.fresh)
	if err != nil {
		return err
	}
	if err := env.ShowDone(result, func(out io.Writer) { fmt.Fprintln(out, result.Address) }); err != nil {
		return err
	}
	if !o.fresh && !env.JSON && result.Address != result.first && cmdutil.IsTerminal(env.Out) {
		fmt.Fprintf(env.Err, "That is the wallet's newest address. A payment by name goes to its first one:\n  %s\n", result.first)
	}
	return nil
}

// shownAddress is the result of `cairn wallet address`.
type shownAddress struct {
	Address  string `json:"address"`
	Repeated bool   `json:"repeated,omitempty"` // whether the wallet has run out of new addresses
	first    string // the wallet's first address
}

// receiveAddress opens the wallet, and returns the result of newestAddress as text.
func (s *Selection) receiveAddress(env *cmdutil.Env, fresh bool) (shownAddress, error) {
	w, err := s.Open(env)
	if err != nil {
		return shownAddress{}, err
	}
	p, err := Params(env, w)
	if err != nil {
		return shownAddress{}, err
	}
	first, err := w.Address(wallet.Receive, 0)
	if err != nil {
		return shownAddress{}, err
	}
	sayWhereAddressBelongs(env, p)
	a, repeated, err := newestAddress(env, w, fresh)
	return shownAddress{p.FormatAddress(a), repeated, p.FormatAddress(first)}, err
}

// sayWhereAddressBelongs names the wallet's network if the user may have meant another, whose addresses look the same.
// That network would accept the address, and its wallet would not see the coins.
func sayWhereAddressBelongs(env *cmdutil.Env, p *chain.Params) {
	t := env.Target()
	own, err := t.Node()
	others := t.Lookalikes(p)
	if err != nil || len(others) == 0 {
		return
	}
	own.Params = p
	fmt.Fprintf(env.Err, "This address is for %s only. You have nodes on other networks too:\n", cmdutil.Printable(target.Describe(own)))
	for _, n := range others {
		fmt.Fprintln(env.Err, cmdutil.Printable(fmt.Sprintf("  for %s, add%s", target.Describe(n), t.FlagsFor(n))))
	}
}

// newestAddress returns the wallet's newest receiving address. If fresh is set, or if there is none yet, it creates a
// new address, after all those that the node knows to be paid. It never returns an address that a restored wallet might
// not find. When it runs out of others, it repeats an address and says so.
func newestAddress(env *cmdutil.Env, w *wallet.Wallet, fresh bool) (a chain.Address, repeated bool, err error) {
	create := fresh || w.Next(wallet.Receive) == 0
	safe := func() bool {
		next := w.Next(wallet.Receive)
		return next < w.ReceiveLimit() || !create && next == w.ReceiveLimit()
	}
	if create || !safe() {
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
		a, err = w.Address(wallet.Receive, w.ReceiveLimit()-1)
		return a, true, err
	case fresh:
		a, err = customerAddress(w)
	case create:
		a, err = w.NextRewardAddress()
	default:
		a, err = w.Address(wallet.Receive, w.Next(wallet.Receive)-1)
	}
	return a, false, err
}

// customerAddress hands out a new address. That is never the first one, which gets rewards and payments by name.
func customerAddress(w *wallet.Wallet) (chain.Address, error) {
	if err := w.Advance(wallet.Usage{Receive: 1}); err != nil {
		return chain.Address{}, err
	}
	return w.NextAddress(wallet.Receive)
}

// GeneratedRewardAddress returns the address for the rewards of blocks on request. It is the one that
// `cairn wallet address` shows, unless a customer may have got that one.
func GeneratedRewardAddress(env *cmdutil.Env, w *wallet.Wallet) (chain.Address, error) {
	next, prefunded := w.Next(wallet.Receive), chain.Prefunded()
	if next == 0 {
		if _, _, err := newestAddress(env, w, false); err != nil {
			return chain.Address{}, err
		}
		return w.RewardAddress()
	}
	// A search leaves the prefunded wallet at the last address that the genesis block pays, which is no customer's.
	if newest, err := w.Address(wallet.Receive, next-1); err != nil || newest == prefunded[len(prefunded)-1] {
		return newest, err
	}
	return w.RewardAddress()
}

// skipPaidAddresses advances the wallet's counters past the addresses that the node knows to be used. The file may be
// an old copy, or have been restored without a node.
func skipPaidAddresses(env *cmdutil.Env, w *wallet.Wallet) error {
	if _, err := miningInfo(env); err != nil && !cmdutil.IsRefusal(err) { // unlike the search, this call has a time limit
		return err
	}
	_, err := loadView(env, w, walletview.Options{})
	return err
}
