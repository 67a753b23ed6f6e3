package walletcmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
	"cairn/wallet"
)

type addressOptions struct {
	fresh bool
}

func walletAddressCommand() *cobra.Command {
	var o addressOptions
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "address", Short: "Show an address for receiving payments", Args: cmdutil.ExactArgs(),
		Long: "Shows the wallet's own address, which may also get its mining rewards. Give customers an\n" +
			"address from --new, which is shown only once, and gets no rewards. All addresses stay valid.",
		RunE: cmdutil.RunE(o.run),
	})
	localwallet.AddFlag(cmd)
	cmd.Flags().BoolVar(&o.fresh, "new", false, "hand out a new address")
	return cmd
}

func (o *addressOptions) run(env *cmdutil.Env, _ []string) error {
	result, err := receiveAddress(env, o.fresh)
	if err != nil {
		return err
	}
	if err := env.ShowDone(result, func(out io.Writer) { fmt.Fprintln(out, result.Address) }); err != nil {
		return err
	}
	if !o.fresh && !env.JSON && result.Address != result.first && terminal.IsTerminal(env.Out) {
		fmt.Fprintf(env.Err, "A payment by name goes to another address, the wallet's first one:\n  %s\n", result.first)
	}
	return nil
}

// shownAddress is the result of `cairn wallet address`.
type shownAddress struct {
	Address string `json:"address"`
	first   string // the wallet's first address
}

// receiveAddress opens the wallet, and returns its own address or, if fresh is set, a new one for a customer.
func receiveAddress(env *cmdutil.Env, fresh bool) (shownAddress, error) {
	w, err := localwallet.Open(env)
	if err != nil {
		return shownAddress{}, err
	}
	p, err := localwallet.Params(env, w)
	if err != nil {
		return shownAddress{}, err
	}
	first, err := w.Address(wallet.Receive, 0)
	if err != nil {
		return shownAddress{}, err
	}
	sayWhereAddressBelongs(env, p)
	var a chain.Address
	if fresh {
		a, err = customerAddress(env, w, p)
	} else {
		a, err = localwallet.OwnAddress(env, w)
	}
	return shownAddress{p.FormatAddress(a), p.FormatAddress(first)}, err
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
	fmt.Fprintf(env.Err, "This address is for %s only. You have nodes on other networks too:\n", terminal.Printable(target.Describe(own)))
	for _, n := range others {
		fmt.Fprintln(env.Err, terminal.Printable(fmt.Sprintf("  for %s, add%s", target.Describe(n), t.FlagsFor(n))))
	}
}

// customerAddress hands out a new address, or says how to get further ones.
func customerAddress(env *cmdutil.Env, w *wallet.Wallet, p *chain.Params) (chain.Address, error) {
	localwallet.PrepareNewAddress(env, w)
	a, err := w.NextCustomerAddress()
	switch limit, ok := errors.AsType[*wallet.LimitError](err); {
	case !ok:
		return a, err
	case limit.Own == nil:
		return a, fmt.Errorf("%w: try again once a payment to one of them is %d blocks deep, or use another wallet",
			err, wallet.BuriedDepth)
	default:
		return a, fmt.Errorf("%w: pay any amount to the wallet's own address %s, and try again once that payment is %d blocks deep",
			err, p.FormatAddress(*limit.Own), wallet.BuriedDepth)
	}
}
