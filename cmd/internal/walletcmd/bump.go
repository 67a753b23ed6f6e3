package walletcmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/rpc"
	"cairn/wallet"
)

func BumpCommand() *cobra.Command {
	return replacementCommand(&cobra.Command{
		Use: "bump TXID", Short: "Raise the fee of an unconfirmed payment",
		Long: "Replaces an unconfirmed payment with one that pays a higher fee, taken from its change.\n" +
			"Only one of the two can ever be confirmed. Only the sender's wallet can do this, not\n" +
			"the recipient's.",
		Example: "  cairn bump 3f2a… --fee-rate 20000",
		RunE:    cmdutil.RunE(func(env *cmdutil.Env, args []string) error { return runReplacement(env, args[0], false) }),
	})
}

// replacementCommand adds the arguments and flags that `cairn bump` and `cairn cancel` have in common.
func replacementCommand(cmd *cobra.Command) *cobra.Command {
	cmd.Args = cmdutil.ExactArgs("TXID")
	cmdutil.WithNodeFlags(WithWalletFlag(cmd))
	passphraseFlag(cmd)
	feeRateFlags(cmd)
	cmd.Flags().Bool("dry-run", false, "show the payment without sending it")
	cmd.Flags().Bool("yes", false, "send without asking for confirmation")
	return cmd
}

// replacementResult is the result of `cairn bump` and `cairn cancel`.
type replacementResult struct {
	ID       *chain.Hash `json:"txid,omitempty"` // id of the new payment; nil if it was not sent
	Replaces chain.Hash  `json:"replaces"`
	Canceled bool        `json:"canceled"`
	Amount   rpc.Amount  `json:"amount"` // amount paid to other wallets
	Fee      rpc.Amount  `json:"fee"`
	Before   rpc.Amount  `json:"fee_before"`
	Change   rpc.Amount  `json:"change"`   // amount returned to this wallet
	FeeRate  uint64      `json:"fee_rate"` // fee rate in grains per 1000 bytes
	Inputs   int         `json:"inputs"`
	Size     int         `json:"size"` // size of the new transaction in bytes
	Network  string      `json:"network"`
	DryRun   bool        `json:"dry_run,omitempty"`

	next string // command line that waits until the new payment is confirmed
}

func runReplacement(env *cmdutil.Env, word string, cancel bool) error {
	id, err := env.ResolveID(word)
	if err != nil {
		return err
	}
	var result *replacementResult
	err = withWalletLocked(env, func(h *walletView) (err error) {
		result, err = h.replace(env, id, cancel)
		return err
	})
	if err != nil {
		return err
	}
	if result.ID == nil {
		return env.Show(result, result.say)
	}
	return env.ShowDone(result, result.say)
}

func (v *walletView) replace(env *cmdutil.Env, id chain.Hash, cancel bool) (*replacementResult, error) {
	ctx := env.Context()
	old, leaving, err := v.replaceable(ctx, id)
	if err != nil {
		return nil, err
	}
	r, err := v.replacement(env, old, leaving)
	if err != nil {
		return nil, err
	}
	r.Cancel = cancel
	tx, sum, err := wallet.Replace(r)
	if err != nil {
		return nil, v.shortfall(err, nil, &id)
	}
	s := &replacementResult{
		Replaces: id, Canceled: cancel, Amount: rpc.Amount(sum.Sent), Fee: rpc.Amount(sum.Fee), Before: rpc.Amount(feeOf(old)),
		Change: rpc.Amount(sum.Change), Inputs: sum.Inputs, Size: sum.Size, Network: v.params.Name,
		FeeRate: query.PerKilobyte(rpc.Amount(sum.Fee), sum.Size),
	}
	moved := s.Amount
	if moved == 0 {
		moved = s.Change // a cancellation returns the payment's value to this wallet as change, so compare the fee with the change
	}
	if err := checkFee(s.Fee, moved, cmdutil.BoolFlag(env, "allow-high-fee")); err != nil {
		return nil, err
	}
	if cmdutil.BoolFlag(env, "dry-run") {
		s.DryRun = true
		return s, nil
	}
	sent, err := v.signAndSend(env, tx, &id, s.question())
	s.ID, s.next = &sent, new(query.WaitOptions).CommandLine(env, sent)
	return s, err
}

// replaceable returns the payment with the given id, and the total fee of the transactions that a replacement would
// remove from the mempool. If the payment can no longer be replaced, replaceable returns an error.
func (v *walletView) replaceable(ctx context.Context, id chain.Hash) (tx *chain.Tx, leaving chain.Amount, err error) {
	told, err := cmdutil.Call[rpc.Tx](ctx, v.node, "getrawtransaction", id, 1)
	if cmdutil.IsNotFound(err) {
		return v.forgotten(id)
	}
	if err != nil {
		return nil, 0, err
	}
	if c := told.Confirmations; c != nil && *c > 0 {
		return nil, 0, fmt.Errorf("%v already has %d confirmations and cannot be replaced", id, *c)
	}
	if tx, err = chain.DecodeTx(told.Hex); err != nil {
		return nil, 0, fmt.Errorf("%v is not a payment: %w", id, err)
	}
	if err := v.checkOwner(tx); err != nil {
		return nil, 0, err
	}
	entry, err := cmdutil.Call[rpc.PoolEntry](ctx, v.node, "getmempoolentry", id)
	if cmdutil.IsNotFound(err) {
		return nil, 0, v.whyNotWaiting(ctx, id)
	}
	return tx, chain.Amount(entry.Fees.Descendant), err
}

// forgotten returns a payment that the node no longer knows, but that is in the wallet's journal. The returned fees
// are 0, because the replacement removes no transaction from the mempool.
func (v *walletView) forgotten(id chain.Hash) (*chain.Tx, chain.Amount, error) {
	list, err := v.wallet.Records()
	if err != nil {
		return nil, 0, err
	}
	for _, r := range list {
		if r.Tx.ID() == id && r.Made {
			return r.Tx, 0, v.checkSpendable(r.Tx)
		}
	}
	return nil, 0, fmt.Errorf("neither the node nor this wallet's journal has transaction %v: `cairn wallet history` lists the known payments", id)
}

// checkSpendable returns an error if another payment has already spent one of the coins that tx spends.
func (v *walletView) checkSpendable(tx *chain.Tx) error {
	there := map[chain.OutPoint]*chain.Hash{}
	for _, c := range v.coins {
		there[chain.OutPoint{Tx: c.Tx, Index: c.Index}] = c.SpentBy
	}
	for _, in := range tx.Inputs {
		by, known := there[in.Prev]
		if !known {
			return fmt.Errorf("%v can no longer be confirmed, because a coin that it spends is already spent: `cairn wallet history` shows the payment that replaced it", tx.ID())
		}
		if by != nil {
			return fmt.Errorf("%v was already replaced by %v, which is unconfirmed: use that id", tx.ID(), by)
		}
	}
	return nil
}

// checkOwner returns an error if a transaction spends coins that do not belong to this wallet.
func (v *walletView) checkOwner(tx *chain.Tx) error {
	for _, in := range tx.Inputs {
		if !v.addresses[in.Owner] {
			return fmt.Errorf("%v spends coins of %s, which is not an address of this wallet: only the sender can replace a payment", tx.ID(), v.params.FormatAddress(in.Owner))
		}
	}
	return nil
}

// whyNotWaiting explains why a transaction is not in the mempool, although the node knows it and it is unconfirmed.
func (v *walletView) whyNotWaiting(ctx context.Context, id chain.Hash) error {
	a, err := cmdutil.Call[rpc.Agreement](ctx, v.node, "getconvergence", id)
	switch {
	case err != nil:
		return err
	case a.Conflict != nil:
		return fmt.Errorf("%v can no longer be confirmed, because the confirmed transaction %v spends the same coin", id, a.Conflict)
	}
	return fmt.Errorf("%v is not in the node's mempool: %s", id, rpc.Clean(a.Reason))
}

// replacement returns the parameters with which wallet.Replace replaces a payment.
func (v *walletView) replacement(env *cmdutil.Env, old *chain.Tx, leaving chain.Amount) (wallet.Replacement, error) {
	rate, err := v.feeRate(env)
	if err != nil {
		return wallet.Replacement{}, err
	}
	info, err := cmdutil.Call[rpc.PoolInfo](env.Context(), v.node, "getmempoolinfo")
	if err != nil {
		return wallet.Replacement{}, err
	}
	request, err := v.request(env.Context(), rate)
	if err != nil {
		return wallet.Replacement{}, err
	}
	back, err := v.changeIndex(old)
	return wallet.Replacement{
		Tx: old, Back: back, Leaving: leaving, Step: chain.Amount(max(info.Increment, info.RelayFee)), FeeRate: rate,
		Coins: request.Coins, Height: request.Height, Params: request.Params, Change: request.Change, Draw: request.Draw,
	}, err
}

// changeIndex returns the index of the output that pays the change to this wallet, or −1 if there is none.
func (v *walletView) changeIndex(tx *chain.Tx) (int, error) {
	for index := range v.wallet.Next(wallet.Change) + wallet.Gap {
		a, err := v.wallet.Address(wallet.Change, index)
		if err != nil {
			return -1, err
		}
		for i, o := range tx.Outputs {
			if o.To == a {
				return i, nil
			}
		}
	}
	return -1, nil
}

func feeOf(tx *chain.Tx) (fee chain.Amount) {
	for _, in := range tx.Inputs {
		fee += in.Value
	}
	for _, o := range tx.Outputs {
		fee -= o.Value
	}
	return fee
}

func (s *replacementResult) question() string {
	if s.Canceled {
		return fmt.Sprintf("Cancel %v for a fee of %v CRN?", s.Replaces, s.Fee)
	}
	return fmt.Sprintf("Raise the fee from %v to %v CRN?", s.Before, s.Fee)
}

func (s *replacementResult) say(out io.Writer) {
	action := "bumped"
	if s.Canceled {
		action = "canceled"
	}
	if s.DryRun {
		fmt.Fprintf(out, "would replace %v (--dry-run)\n", s.Replaces)
	} else {
		fmt.Fprintf(out, "%s %v\n  by %v\n", action, s.Replaces, s.ID)
	}
	var t cmdutil.Table
	t.Row("amount", s.Amount, "CRN to others")
	t.Row("fee", s.Fee, fmt.Sprintf("CRN, before %v; %d bytes at %d grains per 1000", s.Before, s.Size, s.FeeRate))
	t.Row("change", s.Change, "CRN back to this wallet")
	t.Print(out, "  ")
	if !s.DryRun {
		fmt.Fprintf(out, "To wait for confirmations: %s\n", s.next)
	}
}

func CancelCommand() *cobra.Command {
	return replacementCommand(&cobra.Command{
		Use: "cancel TXID", Short: "Cancel an unconfirmed payment",
		Long: "Replaces an unconfirmed payment with one that returns the coins to this wallet, at a\n" +
			"higher fee. Until the replacement is confirmed, a miner that has only received the\n" +
			"original may still confirm it; `cairn wait` shows which of the two was confirmed.",
		Example: "  cairn cancel 3f2a…",
		RunE:    cmdutil.RunE(func(env *cmdutil.Env, args []string) error { return runReplacement(env, args[0], true) }),
	})
}
