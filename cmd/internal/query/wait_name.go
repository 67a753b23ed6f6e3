package query

import (
	"context"
	"fmt"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/invoice"
	"cairn/wallet"
)

// isPayeeName reports whether an argument of `cairn wait` is a name that `cairn send` can pay. A word that can begin an
// id is an id.
func isPayeeName(env *cmdutil.Env, arg string) bool {
	return !cmdutil.IsID(arg) && env.Target().Nodes().HasPayee(cmdutil.Sanitize(arg))
}

// readName parses the arguments NAME and AMOUNT. The result counts the payments to all receiving addresses of the name.
func readName(env *cmdutil.Env, args []string) (r recipient, err error) {
	if len(args) > 2 {
		return r, cmdutil.Usagef("give one name, and at most an AMOUNT after it")
	}
	if r.Request, err = invoice.FromArgs(args); err != nil {
		return r, err
	}
	node, err := env.Target().Dial()
	if err != nil {
		return r, cmdutil.Unknown(err)
	}
	ctx, cancel := context.WithTimeout(env.Context(), cmdutil.NodeTimeout)
	defer cancel()
	p, err := node.Network(ctx)
	if err != nil {
		return r, cmdutil.Unknown(err)
	}
	nodes := env.Target().Nodes()
	first, err := cmdutil.PayeeAddress(nodes, p, r.Address)
	if err != nil {
		return r, cmdutil.Usagef("%w", err)
	}
	r.name, r.Address = r.Address, p.FormatAddress(first)
	r.isChecked = true
	r.addresses = onlyAddress(r.Address)
	if path := nodes.WalletOf(p, r.name); path != "" {
		r.addresses = (&receivingAddresses{params: p, path: path}).list
	}
	return r, nil
}

func onlyAddress(address string) func() ([]string, error) {
	return func() ([]string, error) { return []string{address}, nil }
}

// receivingAddresses follows the addresses that a wallet hands out.
type receivingAddresses struct {
	params  *chain.Params
	path    string
	account string   // of the wallet that was last read; another one may replace its file
	derived []string // by index
}

// list returns the addresses that the wallet has handed out, and the further ones at which it expects payments.
func (r *receivingAddresses) list() ([]string, error) {
	w, err := wallet.Open(r.path)
	if err != nil {
		return nil, err
	}
	if account := w.Account().String(); account != r.account {
		r.account, r.derived = account, nil
	}
	for i := uint32(len(r.derived)); i < w.Next(wallet.Receive)+w.Gap(); i++ {
		a, err := w.Address(wallet.Receive, i)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", r.path, err)
		}
		r.derived = append(r.derived, r.params.FormatAddress(a))
	}
	return r.derived, nil
}
