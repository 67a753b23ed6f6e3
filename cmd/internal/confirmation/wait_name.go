package confirmation

import (
	"context"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/invoice"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
	"cairn/wallet"
)

// isPayeeName reports whether an argument of `cairn wait` is a name that `cairn send` can pay. A word that can begin an
// id is an id.
func isPayeeName(env *cmdutil.Env, arg string) bool {
	return !nodeclient.IsID(arg) && nodeclient.IsPayeeName(env, valuetext.Sanitize(arg))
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
	ctx, cancel := context.WithTimeout(env.Context(), nodeclient.NodeTimeout)
	defer cancel()
	p, err := node.Network(ctx)
	if err != nil {
		return r, cmdutil.Unknown(err)
	}
	first, err := nodeclient.AddressOfName(ctx, env, node, p, r.Address)
	if err != nil {
		return r, err
	}
	r.name, r.Address = r.Address, p.FormatAddress(first)
	r.isChecked = true
	r.payee = singleAddress(r.Address)
	if paths := env.Target().Nodes().WalletsOf(p, r.name); len(paths) > 0 {
		r.payee = &walletPayee{params: p, path: paths[0]}
	}
	return r, nil
}

// walletPayee follows the addresses that a wallet hands out.
type walletPayee struct {
	params *chain.Params
	path   string
	known  walletKnowledge
}

// walletKnowledge is what a walletPayee knows about one wallet. Another one may replace its file.
type walletKnowledge struct {
	account   string
	derived   map[wallet.Branch]uint32 // number of addresses
	branchOf  map[chain.Address]wallet.Branch
	receiving []string
	own       map[chain.Hash]ownAmounts // of the payments of the last query
}

// ownAmounts are the parts of a transaction that the histories of the receiving addresses may not show.
type ownAmounts struct {
	spent  rpc.Amount // inputs from any of the wallet's addresses
	change rpc.Amount // outputs to its change addresses
}

// addresses returns the addresses that the wallet has handed out, and the further ones at which it expects payments.
func (p *walletPayee) addresses() ([]string, error) {
	w, err := wallet.Open(p.path)
	if err != nil {
		return nil, err
	}
	k := &p.known
	if account := w.Account().String(); account != k.account {
		*k = walletKnowledge{account: account, derived: map[wallet.Branch]uint32{}, branchOf: map[chain.Address]wallet.Branch{}}
	}
	for _, b := range []wallet.Branch{wallet.Receive, wallet.Change} {
		for ; k.derived[b] < w.Next(b)+w.Gap(); k.derived[b]++ {
			a, err := w.Address(b, k.derived[b])
			if err != nil {
				return nil, fmt.Errorf("%s: %w", p.path, err)
			}
			k.branchOf[a] = b
			if b == wallet.Receive {
				k.receiving = append(k.receiving, p.params.FormatAddress(a))
			}
		}
	}
	return k.receiving, nil
}

// complete gives each payment the amounts of the whole wallet. It omits those that the node has dropped since it listed
// them.
func (p *walletPayee) complete(ctx context.Context, node *rpc.Client, payments []rpc.Account) (list []rpc.Account, err error) {
	if err := p.known.readNew(ctx, node, payments); err != nil {
		return nil, err
	}
	for _, payment := range payments {
		if own, found := p.known.own[payment.Tx]; found {
			payment.Received += own.change
			payment.Spent = own.spent
			list = append(list, payment)
		}
	}
	return list, nil
}

// txBatch is the number of transactions that are requested at once. Each can be almost as large as a block.
const txBatch = 16

// readNew makes k.own describe the given payments. It requests only those that are new since the previous call.
func (k *walletKnowledge) readNew(ctx context.Context, node *rpc.Client, payments []rpc.Account) error {
	kept := map[chain.Hash]ownAmounts{}
	var missing []chain.Hash
	for _, p := range payments {
		if own, found := k.own[p.Tx]; found {
			kept[p.Tx] = own
		} else {
			missing = append(missing, p.Tx)
		}
	}
	k.own = kept
	for ids := range slices.Chunk(missing, txBatch) {
		if err := k.read(ctx, node, ids); err != nil {
			return err
		}
	}
	return nil
}

func (k *walletKnowledge) read(ctx context.Context, node *rpc.Client, ids []chain.Hash) error {
	raw := make([]rpc.Hex, len(ids))
	calls := make([]rpc.BatchCall, len(ids))
	for i, id := range ids {
		calls[i] = rpc.BatchCall{Method: "getrawtransaction", Params: []any{id}, Out: &raw[i]}
	}
	if err := node.CallBatch(ctx, calls); err != nil {
		return err
	}
	for i, c := range calls {
		if nodeclient.IsNotFound(c.Err) {
			continue
		}
		if c.Err != nil {
			return c.Err
		}
		tx, err := chain.DecodeTx(raw[i])
		if err != nil {
			return fmt.Errorf("the node's transaction %v: %w", ids[i], err)
		}
		k.own[ids[i]] = k.amountsOf(tx)
	}
	return nil
}

func (k *walletKnowledge) amountsOf(tx *chain.Tx) (own ownAmounts) {
	for _, in := range tx.Inputs {
		if _, isOwn := k.branchOf[in.Owner]; isOwn {
			own.spent += rpc.Amount(in.Value)
		}
	}
	for _, out := range tx.Outputs {
		if b, isOwn := k.branchOf[out.To]; isOwn && b == wallet.Change {
			own.change += rpc.Amount(out.Value)
		}
	}
	return own
}
